using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class QueueLimitTests : TwoNodes
{
    [Fact]
    [Trait("Category", "Long")]
    public void A_broadcast_burst_of_100000_messages_arrives_whole_at_three_peers()
    {
        Start(nodes: "abcd");
        var message = new byte[200];
        for (var i = 0; i < 100_000; i++)
            A.Circuits.Broadcast(message);
        Drain();
        Pass(1);

        Assert.All("bcd", name => Assert.Equal(100_000, Network.Nodes[$"{name}"].Received.Messages.Count));
        Assert.Empty(A.Warnings);
    }

    [Fact]
    public void The_payload_of_a_broadcast_counts_once_towards_the_total()
    {
        Start("creto.circuit-breaker.fallback.max-total-bytes = 2MiB", nodes: "abcd");
        foreach (var name in "bcd")
            A.Circuits.ForceOpen($"{name}");
        for (var i = 0; i < 19; i++)
            A.Circuits.Broadcast(new byte[100_000], Bulk);
        Pass(0.1);

        Assert.All("bcd", name => Assert.Equal(19, A.Circuits.GetMessages($"{name}").Queued));
    }

    [Fact]
    public void Messages_leave_while_a_burst_is_still_being_queued()
    {
        Start("creto.circuit-breaker.fallback.max-queue-bytes = 200KiB");
        var sentBeforeTheLast = 0;
        A.Circuits.DeclareTraits<string>(_ =>
        {
            sentBeforeTheLast = Stats.Outstanding;
            return MessageTraits.Default;
        });
        A.Circuits.Send("b", "first");
        for (var i = 0; i < 300; i++)
            A.Circuits.Send("b", new byte[1000]);
        A.Circuits.Send("b", "last");
        Drain();

        Assert.InRange(sentBeforeTheLast, 100, 300);
        Assert.Equal(302, B.Received.Messages.Count);
    }

    [Fact]
    public void A_burst_beyond_the_default_of_a_queue_reaches_a_closed_peer_whole()
    {
        Start(Total(200));
        Network.Freeze("b");
        SendMegabytes("b", 100);
        Network.Freeze("b", false);
        Drain();

        Assert.Equal((100, 0), (B.Received.Messages.Count, Stats.Ledger.Overflowed));
    }

    [Fact]
    public void The_default_total_is_a_quarter_of_the_memory() => Assert.Equal(
        Math.Max(64 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4),
        CretoConfiguration.Reference.ToSettings().Fallback.MaxTotalBytes);

    [Fact]
    public void The_default_of_a_queue_applies_when_the_peer_has_been_cut_off_for_five_seconds()
    {
        Start(Total(200));
        CutUntilOpen();
        SendMegabytes("b", 100, Bulk);

        Pass(4.9);
        Assert.Equal(0, Stats.Ledger.Overflowed);
        Pass(0.2);
        Assert.Equal((67, 33), (Stats.Queued, Stats.Ledger.Overflowed));
    }

    [Fact]
    public void The_default_of_a_queue_applies_at_once_without_a_grace_period()
    {
        Start(Total(200));
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        SendMegabytes("b", 100, Bulk);

        Assert.Equal((67, 33), (Stats.Queued, Stats.Ledger.Overflowed));
    }

    [Fact]
    public void A_chosen_size_of_a_queue_bounds_a_closed_peer_and_counts_no_overhead()
    {
        Start("creto.circuit-breaker.fallback.max-queue-bytes = 100kB");
        Network.Freeze("b");
        for (var i = 0; i < 10_000; i++)
            A.Circuits.Send("b", new byte[20]);
        Network.Settle();

        Assert.Equal((CircuitState.Closed, 5000), (State, Stats.Queued));
    }

    [Fact]
    public void The_total_counts_an_overhead_for_each_message()
    {
        Start("creto.circuit-breaker.fallback.max-total-bytes = 128KiB");
        Network.Freeze("b");
        for (var i = 0; i < 10_000; i++)
            A.Circuits.Send("b", Array.Empty<byte>());
        Network.Settle();

        Assert.Equal((CircuitState.Closed, 1025), (State, Stats.Queued));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void A_peer_that_is_cut_off_gives_way_to_closed_peers(bool isBroadcast)
    {
        Start(Total(20), nodes: "abcd");
        CutUntilOpen();
        SendMegabytes("b", 19, Bulk);
        A.Circuits.ForceClose("c");
        A.Circuits.ForceClose("d");
        Network.Freeze("c");
        Network.Freeze("d");
        for (var i = 0; i < 18 && isBroadcast; i++)
            A.Circuits.Broadcast(new byte[1_000_000]);
        SendMegabytes("c", isBroadcast ? 0 : 18);
        Pass(1.1);
        Assert.InRange(Stats.Bulk.Waiting, isBroadcast ? 1 : 4, 5); // A quarter stays, in case this is a flood.
        Pass(5);

        Assert.All("cd", name => Assert.Equal(0, A.Circuits.GetMessages($"{name}").Ledger.Overflowed));
        Assert.InRange(Stats.Bulk.Waiting, 1, 3);
    }

    [Fact]
    public void Closed_peers_that_alone_exceed_the_total_keep_equal_shares()
    {
        Start(Total(20), nodes: "abc");
        Network.Freeze("b");
        Network.Freeze("c");
        SendMegabytes("c", 8);
        SendMegabytes("b", 30);

        Assert.Equal(0, A.Circuits.GetMessages("c").Ledger.Overflowed);
        Assert.InRange(Stats.Queued, 12, 13);
    }

    [Theory]
    [InlineData("max-total-bytes")]
    [InlineData("max-queue-bytes")]
    public void Messages_accepted_by_SendAsync_displace_no_other_message(string key)
    {
        Start($"creto.circuit-breaker.fallback.{key} = 10MB");
        A.Circuits.ForceClose("b");
        Network.Freeze("b");
        for (var i = 0; i < 20; i++)
            _ = A.Circuits.SendAsync("b", new byte[1_000_000]).AsTask();
        SendMegabytes("b", 9);

        Assert.Equal((18, 0), (Stats.Queued, Stats.Ledger.Overflowed));
    }

    [Fact]
    public void A_smaller_total_lowers_the_default_of_a_queue_but_not_a_chosen_size()
    {
        var layers =
            CretoConfiguration.Reference.WithText("creto.circuit-breaker.fallback.max-total-bytes = 1MiB", "a");
        Start(settings: layers.ToSettings());
        A.Circuits.Send("b", new byte[2_000_000]);
        Network.Settle();

        Assert.Contains("fallback.max-total-bytes", Assert.Single(A.Warnings), StringComparison.Ordinal);
        Assert.Throws<CretoConfigurationException>(
            layers.WithText("creto.circuit-breaker.fallback.max-queue-bytes = 2MiB", "b").ToSettings);
    }

    [Fact]
    public void The_number_of_messages_is_limited_two_minutes_after_a_session_has_opened_the_circuit()
    {
        Start();
        CutUntilOpen();
        Send(0, 3000, Bulk);
        Pass(119.9);
        Assert.Equal(3000, Stats.Queued);

        Pass(0.2);
        Assert.Equal((1000, 2000), (Stats.Queued, Stats.Ledger.Overflowed));
    }

    [Theory]
    [InlineData("", 2, 3000)]
    [InlineData("", 6, 3000)]
    [InlineData("creto.circuit-breaker.fallback.grace-period = 5s", 6, 1000)]
    [InlineData("creto.circuit-breaker.fallback.grace-period = 1m", 6, 3000)]
    [InlineData("creto.circuit-breaker.fallback.grace-period = 2m", 6, 3000)]
    public void The_grace_period_goes_on_if_another_process_answers(string hocon, int away, int arriving)
    {
        Start(hocon);
        CutUntilOpen();
        Send(0, 3000, Bulk);
        Pass(away);
        Network.Start("b", null, hocon).Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Cut(false);
        Drain();

        Assert.Equal(Enumerable.Range(3000 - arriving, arriving), Numbers);
    }

    [Theory]
    [InlineData(true, 10)]
    [InlineData(true, 6)]
    [InlineData(false, 150)]
    [InlineData(true, 6, "creto.session.keep-alive = 5s")]
    [Trait("Category", "Long")]
    public void A_peer_that_is_back_gets_all_that_it_asks_for_before_its_circuit_has_closed(
        bool restarts, int away, string hocon = "")
    {
        Start(hocon, roundTrip: 0.2);
        Network.Freeze("b");
        Network.PassUntil(() => State == CircuitState.Open, Seconds(10));
        Send(-3000, 3000);
        Pass(away);
        if (restarts)
            Network.Start("b", null, hocon).Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Network.Freeze("b", false);
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(10));
        Assert.NotEqual(CircuitState.Closed, State);

        Send(0, 5000);
        Drain();

        Assert.Equal(Enumerable.Range(0, 5000), Numbers.Where(number => number >= 0));
    }

    [Theory]
    [InlineData(2, 4)]
    [InlineData(2, 6)]
    [InlineData(6, 6)]
    [Trait("Category", "Long")]
    public void A_peer_that_stays_up_after_a_crash_loop_gets_all_that_it_asks_for(int away, int restarts)
    {
        Start(roundTrip: 0.04);
        for (var i = 0; i < restarts; i++)
        {
            Network.PassUntil(() => State == CircuitState.Closed, Seconds(60));
            Pass(1);
            B.Dispose();
            Pass(away);
            Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        }
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(10));

        Send(0, 5000, Bulk);
        Drain(60);

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(10)]
    [InlineData(15)]
    [Trait("Category", "Long")]
    public void A_restarted_peer_with_keys_gets_all_that_it_asks_for(int away)
    {
        var keys = "ab".ToDictionary(name => $"{name}", _ => Ed25519PeerAuthenticator.CreateKeyPair());
        Network.Authenticators = name => new Ed25519PeerAuthenticator(
            keys[name].PrivateKey, keys.ToDictionary(key => (PeerId)key.Key, key => key.Value.PublicKey));
        Start(roundTrip: 0.04);
        B.Circuits.Send("a", "hello");
        Pass(1);
        B.Dispose();
        Pass(away, () => A.Circuits.Send("b", "heartbeat", new MessageTraits { SupersedeKey = "heartbeat" }));
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(10));

        Send(0, 5000, Bulk);
        Drain(60);

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Theory]
    [InlineData("success-threshold = 5")]
    [InlineData("half-open-max-calls = 1")]
    public void Asks_that_wait_behind_the_backlog_do_not_keep_the_session_from_closing_the_circuit(string setting)
    {
        Start(
            $"creto.circuit-breaker.{setting}\ncreto.circuit-breaker.adaptive-timeout.min-timeout = 2s",
            roundTrip: 0.08);
        Network.Freeze("b");
        Network.PassUntil(() => State == CircuitState.Open, Seconds(10));
        SendMegabytes("b", 10);
        Network.Freeze("b", false);
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));
        var never = new TaskCompletionSource<int>();

        Network.PassUntil(
            () => State == CircuitState.Closed,
            Seconds(3),
            () => _ = A.Circuits.TryExecuteAsync("b", _ => new ValueTask<int>(never.Task)).AsTask());
    }

    [Theory]
    [InlineData("auto", true)]
    [InlineData("0s", false)]
    [Trait("Category", "Long")]
    public void A_peer_that_calls_have_cut_off_gets_a_burst_that_it_asks_for_unless_there_is_no_grace(
        string grace, bool isWhole)
    {
        Start($"creto.circuit-breaker.fallback.grace-period = {grace}", roundTrip: 0.04);
        B.Circuits.Send("a", "hello");
        Pass(1);
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure("b");
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(1));
        Assert.Equal(CircuitState.Open, State);

        Send(0, 20_000);
        Drain(60);

        Assert.Equal(isWhole, Numbers.SequenceEqual(Enumerable.Range(0, 20_000)));
    }

    [Fact]
    public void A_peer_that_is_back_may_pause_again_without_losing_what_it_has_asked_for()
    {
        Start(roundTrip: 0.2);
        B.Dispose();
        Pass(10);
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        B.Circuits.Send("a", "catch me up");
        Network.PassUntil(() => A.Received.Messages.Contains("catch me up"), Seconds(10));
        Send(0, 5000, Bulk);

        B.IsPaused = true;
        Pass(4);
        B.IsPaused = false;
        Drain();

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Fact]
    public void A_peer_that_was_back_for_a_moment_has_the_limits_again_after_another_grace_period()
    {
        Start();
        Network.Freeze("b");
        Pass(130);
        Cut();
        Network.Freeze("b", false);
        Pass(1);
        Send(0, 5000, Bulk);
        Assert.Equal(5000, Stats.Queued);

        Pass(120);

        Assert.Equal(1000, Stats.Queued);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pause_loses_no_message_if_calls_time_out_before_the_session_notices_it(bool thenProbeThrows)
    {
        Start();
        B.IsPaused = true;
        OpenByCallTimeouts();
        Send(0, 5000, Bulk);
        if (thenProbeThrows)
        {
            Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(35));
            Assert.InRange(Stats.Queued, 1001, 5000);
            A.Circuits.RecordFailure("b", cause: FailureCause.Exception);
        }
        Pass(4);

        B.IsPaused = false;
        Drain(60);

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Fact]
    public void With_a_drain_rate_the_default_grace_ends_after_five_seconds()
    {
        Start("creto.circuit-breaker.fallback.drain-rate = 500");
        CutUntilOpen();
        Send(0, 3000, Bulk);

        Pass(5.1);

        Assert.Equal(1000, Stats.Queued);
    }

    [Fact]
    public void A_drain_rate_keeps_the_limits_of_a_circuit_that_timed_out_calls_have_opened()
    {
        Start("creto.circuit-breaker.fallback.drain-rate = 200");
        OpenByCallTimeouts();

        for (var i = 0; i < 3000; i++)
            A.Circuits.Send("b", new byte[1000]);
        Pass(0.2);

        Assert.InRange(Stats.Ledger.Delivered, 1, 500);
        Assert.InRange(Stats.Queued, 500, 1000);
    }

    [Fact]
    public void A_circuit_that_calls_have_opened_sends_at_the_drain_rate()
    {
        Start("creto.circuit-breaker.fallback.drain-rate = 200\ncreto.session.probe-interval = 20s");
        OpenByCallTimeouts();

        for (var i = 0; i < 900; i++)
            A.Circuits.Send("b", new byte[10_000]);
        Pass(2);

        Assert.Equal(CircuitState.Open, State);
        Assert.InRange(Stats.Ledger.Delivered, 400, 500);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_backlog_builds_up_in_front_of_the_probes_whichever_way_the_calls_have_failed(bool isByOwnTimeout)
    {
        Start();
        for (var i = 0; isByOwnTimeout && i < 5; i++)
            _ = A.Circuits.ExecuteAsync("b", static _ => Task.FromException(new AskTimeoutException("too late")))
                .AsTask();
        if (!isByOwnTimeout)
            OpenByCallTimeouts();

        SendMegabytes("b", 2);
        Pass(0.2);

        Assert.Equal((CircuitState.Open, 2), (State, Stats.Ledger.Delivered));
    }

    // The counts are small: more messages may take so many batches that the next batch must wait for the probe
    // interval, as in the next test.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(1, "creto.circuit-breaker.fallback.drain-rate = 500")]
    public void Messages_that_are_lost_while_calls_keep_the_circuit_open_are_sent_again(int count, string hocon = "")
    {
        Start($"creto.circuit-breaker.timeout = 60s\ncreto.session.probe-interval = 20s\n{hocon}");
        OpenByCallTimeouts();
        Pass(0.5);
        Network.Wire("a", "b").IsCut = true;
        for (var i = 0; i < count; i++)
            A.Circuits.Send("b", i);
        Pass(0.1);
        Network.Wire("a", "b").IsCut = false;

        Pass(18);

        Assert.Equal((CircuitState.Open, count), (State, Stats.Ledger.Delivered));
    }

    [Fact]
    public void Many_batches_that_are_lost_while_calls_keep_failing_are_sent_again_after_a_probe_interval()
    {
        Start();
        void Call() => _ = A.Circuits.ExecuteAsync("b", static _ => Task.FromException(new IOException())).AsTask();
        OpenByCallTimeouts();
        Pass(0.5, Call);
        Cut();
        for (var from = 0; from < 900; from += 100)
            Send(from, 100);
        Pass(0.1, Call);
        Cut(false);

        Pass(2, Call);

        Assert.NotEqual(CircuitState.Closed, State);
        Assert.Equal(900, Stats.Ledger.Delivered);
    }

    [Fact]
    public void A_lost_marker_is_repeated_before_its_deadline_while_calls_keep_the_circuit_open()
    {
        Start("creto.circuit-breaker.adaptive-timeout.min-timeout = 10s", roundTrip: 0.1);
        void Call() => _ = A.Circuits.ExecuteAsync("b", static _ => Task.FromException(new IOException())).AsTask();
        Pass(0.2, Call);
        Network.Wire("a", "b").IsCut = true;
        A.Circuits.Send("b", "lost once");
        Pass(0.1, Call);
        Network.Wire("a", "b").IsCut = false;

        Pass(3, Call);

        Assert.Equal(["lost once"], B.Received.Messages);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Each_permit_that_probes_takes_one_substitutable_message_along_from_any_flow(int permits)
    {
        Start();
        A.Circuits.DeclareTraits<int>(_ => new() { Substitutable = true });
        OpenByCallTimeouts();
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));
        Pass(0.1);

        var granted = 0;
        for (var i = 0; i < permits; i++)
            Join(new Thread(() => granted += A.Circuits.TryAcquire("b", out _) ? 1 : 0));
        Assert.Equal(permits, granted);
        for (var i = 0; i < 5; i++)
            _ = A.Circuits.GetActor("b").Ask(i, TimeSpan.FromHours(1));
        Pass(0.05);

        Assert.Equal(Enumerable.Range(0, permits), B.Received.Messages.OfType<int>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_substitutable_messages_of_a_probe_leave_but_not_those_that_its_caller_sends_next(bool isCommand)
    {
        Start();
        A.Circuits.DeclareTraits<string>(_ => new() { Substitutable = true });
        OpenByCallTimeouts();
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));
        var peer = A.Circuits.GetActor("b");

        _ = A.Circuits.ExecuteAsync("b", token =>
        {
            peer.Tell(isCommand ? new Circuits.CircuitProtocol.Send("b", "first") : "first");
            peer.Tell("second");
            return peer.Ask("third", TimeSpan.FromHours(1), token);
        }).AsTask();
        peer.Tell("other");
        Pass(0.05);

        Assert.Equal(["first", "second", "third"], B.Received.Messages);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(false, "creto.circuit-breaker.fallback.drain-rate = 500")]
    [InlineData(true)]
    public void The_Ask_of_a_probe_call_leaves_although_it_is_bulk_or_substitutable(
        bool isSubstitutable, string hocon = "")
    {
        Start(hocon);
        A.Circuits.DeclareTraits<string>(_ => isSubstitutable ? new() { Substitutable = true } : Bulk);
        OpenByCallTimeouts();
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));

        var peer = A.Circuits.GetActor("b");
        _ = A.Circuits.ExecuteAsync("b", token =>
        {
            using (ExecutionContext.SuppressFlow())
                Join(new Thread(() => _ = peer.Ask("other", TimeSpan.FromHours(1), CancellationToken.None)));
            return peer.Ask("probe", TimeSpan.FromHours(1), token);
        }).AsTask();
        Pass(0.05);

        Assert.Equal(CircuitState.HalfOpen, State);
        Assert.Equal(isSubstitutable ? ["probe"] : ["other", "probe"], B.Received.Messages);
    }

    [Theory]
    [InlineData("an operator", 3000)]
    [InlineData("an operator, after the session", 3000)]
    [InlineData("evidence", 1000)]
    public void An_operator_gives_a_peer_the_grace_period_and_evidence_does_not(string opener, int kept)
    {
        Start();
        if (opener.EndsWith("session", StringComparison.Ordinal))
            CutUntilOpen();
        if (opener.StartsWith("an operator", StringComparison.Ordinal))
            A.Circuits.ForceOpen("b");
        if (opener == "evidence")
            A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        Send(0, 3000, Bulk);

        Assert.Equal(kept, Stats.Queued);
        Cut(true);
        Pass(122);
        Assert.Equal(1000, Stats.Queued);
    }

    [Theory]
    [InlineData("", 0, 0.5)]
    [InlineData("creto.circuit-breaker.fallback.drain-rate = 500", 1.9, 2.5)]
    public void A_backlog_drains_as_fast_as_the_peer_acknowledges_unless_a_rate_is_set(
        string hocon, double min, double max)
    {
        Start(hocon);
        CutUntilOpen();
        Send(0, 1000, Bulk);
        Cut(false);
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(5));
        var closedAt = Network.Now;
        Drain();

        Assert.InRange(Network.Now - closedAt, Seconds(min), Seconds(max));
        Assert.Equal(Enumerable.Range(0, 1000), Numbers);
    }

    [Fact]
    public void Substitutable_messages_that_were_queued_before_the_trip_go_to_another_peer()
    {
        Start(nodes: "abc");
        B.Dispose();
        for (var i = 0; i < 2000; i++)
            A.Circuits.Send("b", new byte[1000], new() { Substitutable = true });
        Pass(4);

        Assert.Equal((0, 0), (Stats.Queued, Stats.Ledger.Overflowed));
        Assert.Equal(2000 - Stats.Outstanding, Network.Nodes["c"].Received.Messages.Count);
    }

    [Fact]
    public void Substitutable_messages_keep_their_positions_if_no_other_peer_is_healthy()
    {
        Start();
        Network.Freeze("b");
        for (var i = 0; i < 4000; i++)
            A.Circuits.Send("b", i, new() { Substitutable = i % 2 == 0 });
        Pass(2);
        Network.Freeze("b", false);
        Drain();

        Assert.Equal(Enumerable.Range(0, 4000), Numbers);
    }

    [Fact]
    public void A_window_above_the_maximum_of_the_profile_wan_is_accepted_and_used()
    {
        Start(
            settings: CretoConfiguration.Reference.WithProfile("wan")
                .WithValue("creto.session.window.bytes", "32MiB")
                .ToSettings());
        Network.Freeze("b");
        SendMegabytes("b", 30);

        Assert.Equal((0, 30), (Stats.Queued, Stats.Outstanding));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SendAsync_has_serialized_a_message_for_a_peer_without_a_session_when_it_returns(bool isOpen)
    {
        Start("creto.session.enabled = off");
        if (isOpen)
            A.Circuits.ForceOpen("b");
        var message = new ObservedMessage();

        var send = A.Circuits.SendAsync("b", message).AsTask();
        Network.Settle();

        Assert.Equal((true, true), (send.IsCompletedSuccessfully, message.Reads > 0));
    }

    private static string Total(int megabytes) =>
        FormattableString.Invariant($"creto.circuit-breaker.fallback.max-total-bytes = {megabytes}MB");

    private static void Join(Thread thread)
    {
        thread.Start();
        thread.Join();
    }

    private void OpenByCallTimeouts()
    {
        var options = new Calls.CallOptions { Timeout = Seconds(0.1) };
        for (var i = 0; i < 5; i++)
            _ = A.Circuits.ExecuteAsync(
                    "b",
                    static token => new ValueTask<int>(new TaskCompletionSource<int>().Task.WaitAsync(token)),
                    options: options)
                .AsTask();
        Network.PassUntil(() => State == CircuitState.Open, Seconds(0.4));
    }

    private void SendMegabytes(string to, int count, MessageTraits? traits = null)
    {
        for (var i = 0; i < count; i++)
            A.Circuits.Send(to, new byte[1_000_000], traits);
        Network.Settle();
    }

    public sealed class ObservedMessage
    {
        public int Number => ++Reads;

        internal int Reads { get; private set; }
    }
}
