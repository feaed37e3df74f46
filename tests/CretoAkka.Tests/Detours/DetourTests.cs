using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Quorums;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Detours;

/// <summary>The two ends of a detour.</summary>
[Trait("Rule", "detours")]
public sealed class DetourTests : DetourNetworkTest
{
    [Theory]
    [InlineData(true, true, false)]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(true, false, true)]
    [InlineData(false, true, false)]
    [InlineData(false, true, true)]
    [Trait("Category", "Long")]
    public void A_cut_link_delays_messages_for_less_than_a_second_and_opens_no_circuit(
        bool there, bool back, bool withKeys)
    {
        Start(withKeys: withKeys);
        Stream(1);
        (Network.Wire("a", "b").IsCut, Network.Wire("b", "a").IsCut) = (there, back);

        Assert.InRange(Stream(10), TimeSpan.Zero, Seconds(0.8));

        AssertAllArrived();
        Assert.Equal("c", Via);
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.EventsOf<CircuitOpened>()));
    }

    [Fact]
    public void Without_detours_a_cut_link_stops_the_messages()
    {
        Start(hocon: "creto.session.detours = off");
        Cut();

        Assert.InRange(Stream(5), Seconds(4.9), Seconds(5));
        Assert.DoesNotContain(Network.Log, entry => entry.What is Detoured);
    }

    [Fact]
    public void A_healthy_group_sends_nothing_for_detours()
    {
        Start();
        Stream(5);

        Assert.DoesNotContain(Network.Log, entry => entry.What is Detoured or Hello { Ping: < 0 });
    }

    [Theory]
    [InlineData(0.55)]
    [InlineData(0.7)]
    [InlineData(4)]
    [Trait("Category", "Long")]
    public void A_pause_of_either_end_causes_no_detour(double seconds)
    {
        Start();
        foreach (var node in new[] { B, A })
        {
            Stream(1);
            node.IsPaused = true;
            Stream(seconds);
            node.IsPaused = false;
            Stream(4);
        }

        AssertAllArrived();
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.EventsOf<DetourStarted>()));
    }

    [Theory]
    [InlineData(0.01)]
    [InlineData(0.1)]
    public void A_long_stall_does_not_delay_the_next_search(double untilCut)
    {
        Start();
        Stream(1);
        Network.Wire("b", "a").IsFrozen = Network.Wire("b", "c").IsFrozen = true;
        Stream(7);
        Network.Wire("b", "a").IsFrozen = Network.Wire("b", "c").IsFrozen = false;
        Stream(untilCut);
        Cut();

        Network.PassUntil(() => Via is not null, Seconds(2));
    }

    [Fact]
    public void Answers_that_wait_behind_the_large_frames_of_a_slow_link_cause_no_detour()
    {
        Start();
        var freeAt = TimeSpan.Zero;
        Network.Wire("b", "a").Delay = message =>
        {
            var bytes = (message as Frame)?.Payloads.Sum(payload => payload.Bytes) ?? 0;
            freeAt = (freeAt > Network.Now ? freeAt : Network.Now) + Seconds(bytes / 125_000.0); // 1 Mbit/s
            return freeAt - Network.Now;
        };
        for (var i = 0; i < 30; i++)
            B.Circuits.Send("a", new byte[30_000]);

        Stream(9);

        Assert.Contains(Network.Log, entry => entry is { Node: "a", What: Detoured });
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.EventsOf<DetourStarted>()));
    }

    [Fact]
    public void The_circuit_of_a_hung_member_opens_as_fast_as_without_detours_and_the_search_backs_off()
    {
        TimeSpan Detect(string hocon)
        {
            Start(hocon: hocon);
            var start = Network.Now;
            B.IsPaused = true;
            A.Circuits.Send("b", "hello");
            Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
            return Network.Now - start;
        }
        var without = Detect("creto.session.detours = off");
        Assert.Equal(without, Detect(""));

        Network.Pass(Seconds(10));
        var before = Network.LogOf<Detoured>("a").Count;
        Network.Pass(Seconds(40));
        Assert.InRange(Network.LogOf<Detoured>("a").Count - before, 9, 11);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public async Task Replies_senders_and_large_messages_work_as_on_the_direct_link(bool withKeys)
    {
        Start(withKeys: withKeys);
        Detour();
        var large = new byte[3_000_000];
        new Random(1).NextBytes(large);

        var ask = A.Circuits.GetActor("b").Ask(large, TimeSpan.FromHours(1));
        Network.PassUntil(() => B.Received.Messages.OfType<byte[]>().Any(), Seconds(3));
        var sender = B.Received.Senders[^1];
        sender.Tell("thanks", ActorRefs.NoSender);
        Network.Pass(Seconds(0.1));

        Assert.Equal(large, B.Received.Messages[^1]);
        Assert.Equal(
            ((PeerId?)"a", withKeys ? "a" : null),
            (PeerCircuits.PeerOf(sender), PeerCircuits.ProvenSender(sender)?.Value));
        Assert.Equal("thanks", await ask);
    }

    [Fact]
    public void A_window_holds_at_most_128_KiB_on_a_detour()
    {
        Start();
        for (var i = 0; i < 3000; i++)
            A.Circuits.Send("b", new byte[10_000]);
        Network.PassUntil(() => A.Circuits.GetMessages("b").Outstanding > 30, Seconds(1));
        Cut();
        Network.PassUntil(() => Via is not null, Seconds(1));
        var before = Network.Log.Count;
        Network.Wire("c", "b").IsFrozen = true;

        Network.Pass(Seconds(0.4));

        var passed = Network.Log.Skip(before)
            .Where(entry => entry is { Node: "c", To: "b" })
            .Sum(entry => (entry.What as Detoured)?.Data.Length);
        Assert.InRange(passed!.Value, 64 * 1024, 132 * 1024);
    }

    [Fact]
    public void A_loss_on_a_detour_uses_up_no_retry()
    {
        Start(hocon: "creto.circuit-breaker.fallback.max-retries = 1");
        Detour();
        Lie("c", "b", hop => hop.Data.Length > 1000 ? [] : [hop]);
        A.Circuits.Send("b", new byte[2000]);
        Network.Pass(Seconds(3));

        Lie("c", "b", hop => [hop]);

        Network.PassUntil(() => B.Received.Messages.OfType<byte[]>().Any(), Seconds(5));
    }

    [Fact]
    public void The_end_of_the_direct_connection_begins_the_search_and_is_no_failure()
    {
        Start();
        Cut();
        A.System.ActorSelection("/user/creto/circuit-b-*")
            .Tell(new ChannelProtocol.AssociationChanged(IsConnected: false));

        Assert.InRange(Stream(2), TimeSpan.Zero, Seconds(0.2));

        A.System.ActorSelection("/user/creto/circuit-b-*")
            .Tell(new ChannelProtocol.AssociationChanged(IsConnected: false));
        Stream(1);
        Assert.Equal(0, A.Circuits.GetStats("b").Failures);
    }

    [Fact]
    public void An_answer_by_detour_ends_the_open_period()
    {
        Start("abcde");
        Array.ForEach(["a", "c", "d", "e"], other => Cut(other, "b"));
        Stream(12);
        Assert.Equal(CircuitState.Open, State);

        Cut("e", "b", isCut: false);
        Network.PassUntil(() => A.EventsOf<DetourStarted>().Count == 1, Seconds(15));
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(0.5));

        AssertAllArrived();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_session_opens_by_detour_and_follows_a_restart_there(bool withKeys)
    {
        Start(withKeys: withKeys, beforeMeeting: () => Cut());
        Stream(1);
        AssertAllArrived();

        StartNode("b");
        Network.Introduce();
        A.Circuits.Send("b", "again");

        Network.PassUntil(() => B.Received.Messages.Contains("again"), Seconds(4));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restart_is_noticed_although_the_circuit_cannot_open_and_a_hello_reaches_the_new_process_first(
        bool isOfSession)
    {
        Start(withKeys: true);
        var hello = Network.Log.First(entry => entry is { Node: "a", To: "b", What: Hello }).What;
        A.Circuits.ForceClose("b");
        Network.Wire("a", "b").Loses = message => message is Frame;
        StartNode("b");
        if (isOfSession)
            Network.Tell("b", hello);
        Network.Introduce();
        A.Circuits.Send("b", "again");
        Network.Pass(Seconds(1));

        Network.Wire("a", "b").Loses = static _ => false;

        Network.PassUntil(() => B.Received.Messages.Contains("again"), Seconds(2));
    }

    [Fact]
    public void Frames_return_to_a_link_whose_round_trip_exceeds_the_minimum_timeout()
    {
        Start(hocon: "creto.session.min-timeout = 200ms", beforeMeeting: () =>
        {
            Cut();
            Network.Wire("a", "b").Latency = Seconds(0.25);
            Network.Wire("a", "c").Latency = Seconds(0.15);
        });
        Assert.Equal("c", Via);
        Cut(isCut: false);

        Stream(20);

        Assert.Equal(
            [new DetourStarted("b", "c"), new DetourEnded("b")],
            A.Events.Messages.Where(e => e is DetourStarted or DetourEnded));
    }

    [Fact]
    public void A_node_that_could_not_reply_takes_no_detoured_messages_until_it_expects_a_connection()
    {
        Start();
        B.Circuits.RemovePeer("a");
        Cut();
        Stream(3);
        Assert.Equal(0, Arrived);
        Assert.Single(B.Warnings, warning => warning.Contains("could not reply", StringComparison.Ordinal));

        B.Circuits.ExpectConnection("a", "/user/replica");
        B.Circuits.Send("a", "hello");
        Stream(3);

        AssertAllArrived();
        Assert.Equal(["hello"], A.Received.Messages);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Frames_return_after_five_good_seconds_and_each_relapse_doubles_that_up_to_a_minute()
    {
        Start();
        List<double> waits = [];
        for (var i = 0; i < 6; i++)
        {
            Cut();
            Network.PassUntil(() => Via is not null, Seconds(2));
            Cut(isCut: false);
            var start = Network.Now;
            Network.PassUntil(() => Via is null, Seconds(70));
            waits.Add(Math.Floor((Network.Now - start).TotalSeconds));
        }

        Assert.Equal([5, 10, 20, 40, 60, 60], waits);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_the_return_nothing_is_lost_and_nothing_goes_through_the_carrier(bool withKeys)
    {
        Start(withKeys: withKeys);
        Detour();
        Network.Wire("a", "c").Latency = Seconds(0.15); // The first direct frames overtake the last on the detour.
        Cut(isCut: false);
        Assert.InRange(Stream(15), TimeSpan.Zero, Seconds(0.3));
        var before = Network.Log.Count;

        Stream(2);

        AssertAllArrived();
        Assert.DoesNotContain(Network.Log.Skip(before), entry => entry.What is Detoured);
    }

    [Theory]
    [InlineData(5_000)]
    [InlineData(20_000)]
    [Trait("Category", "Long")]
    public void A_busy_link_that_stalls_again_and_again_builds_no_backlog(int bytesPerStep)
    {
        Start(beforeMeeting: () =>
        {
            foreach (var (from, to) in Network.Nodes.Keys.SelectMany(_ => Network.Nodes.Keys, (from, to) => (from, to)))
                Network.Wire(from, to).Latency = Seconds(0.04);
        });
        void Load() => A.Circuits.Send("b", new byte[bytesPerStep]);
        void Freeze(bool isFrozen) => Network.Wire("a", "b").IsFrozen = Network.Wire("b", "a").IsFrozen = isFrozen;
        Network.Pass(Seconds(3), Load);

        for (var i = 0; i < 20; i++)
        {
            Freeze(true);
            Network.Pass(Seconds(1.2), Load);
            Freeze(false);
            Network.Pass(Seconds(0.3), Load);
        }

        Assert.InRange(A.Circuits.GetMessages("b").Queued, 0, 300);
        Assert.InRange(A.EventsOf<DetourStarted>().Count, 1, 3);
    }

    [Theory]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    [InlineData(MessageClass.Bulk, 50)]
    [InlineData(MessageClass.Normal, 5)]
    public void Frames_return_early_from_a_detour_that_cannot_carry_the_load(
        MessageClass of, int maxQueued = int.MaxValue)
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.15);
        Cut();
        void Load() // 2 MB/s
        {
            if (A.Circuits.GetMessages("b").Queued < maxQueued)
                A.Circuits.Send("b", new byte[20_000], new() { Class = of });
        }
        Network.PassUntil(() => Via is not null, Seconds(2), Load);

        Cut(isCut: false);

        Network.PassUntil(() => A.EventsOf<DetourEnded>().Count == 1, Seconds(3), Load);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public void Large_messages_overload_a_detour_only_if_they_keep_it_busy(bool isBusy)
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.08);
        Detour();
        var (sent, due) = (0, Network.Now);
        void Load()
        {
            if (B.Received.Messages.OfType<byte[]>().Count() < sent || (!isBusy && Network.Now < due))
                return;
            A.Circuits.Send("b", new byte[1_000_000]);
            (sent, due) = (sent + 1, Network.Now + Seconds(4));
        }
        Network.Pass(Seconds(8), Load);

        Cut(isCut: false);
        Network.Pass(Seconds(4.5), Load);

        Assert.Equal(isBusy ? 1 : 0, A.EventsOf<DetourEnded>().Count);
    }

    [Fact]
    public void Frames_return_from_an_overloaded_detour_also_to_a_much_longer_route()
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.1);
        Cut();
        void Load() => A.Circuits.Send("b", new byte[20_000]);
        Network.PassUntil(() => Via is not null, Seconds(2), Load);

        Network.Wire("a", "b").Latency = Seconds(0.7);
        Cut(isCut: false);
        Network.Pass(Seconds(20), Load);

        Assert.Equal((null, CircuitState.Closed), (Via, State));
    }

    [Theory]
    [InlineData(9)]
    [InlineData(11)]
    public void An_overloaded_detour_notices_soon_that_a_long_cut_has_ended(double seconds)
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.15);
        Cut();
        void Load() => A.Circuits.Send("b", new byte[20_000]);
        Network.Pass(Seconds(seconds), Load);
        Assert.NotNull(Via);

        Cut(isCut: false);

        Network.PassUntil(() => Via is null, Seconds(1), Load);
    }

    [Fact]
    public void A_relapse_does_not_lengthen_a_detour_whose_window_holds_messages_up()
    {
        Start();
        Detour();
        Cut(isCut: false);
        Network.PassUntil(() => Via is null, Seconds(8));
        Detour();
        void Load()
        {
            if (Network.Now.Milliseconds == 0)
                A.Circuits.Send("b", new byte[250_000]);
        }

        Cut(isCut: false);

        Network.PassUntil(() => Via is null, Seconds(8), Load);
    }

    [Fact]
    public void An_outage_during_a_detour_is_no_overload_that_delays_the_next_one()
    {
        Start();
        Detour();
        B.IsPaused = true;
        Stream(15);
        B.IsPaused = false;
        Cut(isCut: false);
        Stream(10);
        Assert.Equal((null, CircuitState.Closed), (Via, State));

        Cut();

        Assert.InRange(Stream(3), TimeSpan.Zero, Seconds(1.2));
    }

    [Fact]
    public void A_detour_is_overloaded_also_if_calls_have_opened_the_circuit()
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.15);
        Detour();
        void Load()
        {
            A.Circuits.Send("b", new byte[20_000]);
            Call(fails: true);
        }
        Network.Pass(Seconds(6), Load);
        Assert.NotEqual(CircuitState.Closed, State);

        Cut(isCut: false);

        Network.PassUntil(() => Via is null && A.EventsOf<DetourEnded>().Count == 1, Seconds(2), Load);
    }

    [Fact]
    public void Calls_that_need_the_direct_link_are_admitted_as_soon_as_it_answers_again()
    {
        Start();
        Detour();
        Network.Pass(Seconds(40), () => Call(fails: true));

        Cut(isCut: false);

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(4.5), () => Call(fails: false));
    }

    [Fact]
    public void Calls_are_admitted_as_soon_after_a_second_cut_during_the_same_detour()
    {
        Start();
        Detour();
        Network.Pass(Seconds(10), () => Call(fails: true));
        Cut(isCut: false);
        Network.Pass(Seconds(4), () => Call(fails: false));
        Cut();
        Network.Pass(Seconds(40), () => Call(fails: true));
        Assert.Empty(A.EventsOf<DetourEnded>());

        Cut(isCut: false);

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(4.5), () => Call(fails: false));
    }

    [Fact]
    public void A_working_detour_loses_no_message_however_long_calls_keep_the_circuit_open()
    {
        Start();
        Detour();
        for (var second = 0; second < 130; second++, Network.Pass(Seconds(1)))
            Call(fails: true);
        Assert.NotEqual(CircuitState.Closed, State);

        for (var i = 0; i < 5000; i++)
            A.Circuits.Send("b", new byte[200]);

        Network.PassUntil(() => B.Received.Messages.OfType<byte[]>().Count() == 5000, Seconds(20));
    }

    [Fact]
    public void With_a_drain_rate_calls_to_a_hung_peer_give_no_grace_during_the_search()
    {
        Start(hocon: "creto.circuit-breaker.fallback.drain-rate = 200");
        B.IsPaused = true;
        Stream(0.62);
        for (var i = 0; i < 5; i++)
            Call(fails: true);

        for (var i = 0; i < 5000; i++)
            A.Circuits.Send("b", new byte[200]);
        Network.Pass(Seconds(0.2));

        Assert.Equal(5000 - 1000, A.Circuits.GetMessages("b").Ledger.Overflowed);
    }

    [Fact]
    public void The_session_closes_a_circuit_that_calls_opened_during_the_cut()
    {
        Start(hocon: "creto.circuit-breaker.fallback.drain-rate = 200");
        Detour();
        Network.Pass(Seconds(1), () => Call(fails: true));
        Assert.NotEqual(CircuitState.Closed, State);

        Cut(isCut: false);

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(4.5));
    }

    [Fact]
    public void A_half_open_circuit_closes_at_once_when_the_link_heals_although_calls_have_lengthened_its_timeout()
    {
        Start();
        Detour();
        void Hang() => _ = A.Circuits.TryExecuteAsync(
            "b", token => new ValueTask<int>(new TaskCompletionSource<int>().Task.WaitAsync(token))).AsTask();
        Network.Pass(Seconds(25), Hang);
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(35), Hang);

        Cut(isCut: false);

        Network.PassUntil(() => A.EventsOf<CircuitClosed>().Count > 0, Seconds(4.5), Hang);
    }

    [Fact]
    public void With_a_drain_rate_calls_that_open_the_circuit_on_a_detour_keep_the_queued_messages()
    {
        Start(hocon: "creto.circuit-breaker.fallback.drain-rate = 1000");
        Detour();
        for (var i = 0; i < 3000; i++)
            A.Circuits.Send("b", new byte[1000]);
        Network.Pass(Seconds(0.02));

        for (var i = 0; i < 5; i++)
            Call(fails: true);

        Network.PassUntil(() => B.Received.Messages.OfType<byte[]>().Count() == 3000, Seconds(20));
    }

    [Fact]
    public void Trips_by_calls_on_a_detour_do_not_lengthen_the_next_open_period()
    {
        Start();
        Detour();
        for (var trip = 0; trip < 12; trip++)
        {
            Network.PassUntil(() => State == CircuitState.Open, Seconds(1), () => Call(fails: true));
            Network.Pass(Seconds(1));
            Network.PassUntil(() => State == CircuitState.Closed, Seconds(35), () => Call(fails: false));
            Network.Pass(Seconds(0.1));
        }
        Cut(isCut: false);
        Network.PassUntil(() => Via is null, Seconds(10));
        B.IsPaused = true;
        Stream(3);
        Assert.NotEqual(CircuitState.Closed, State);

        B.IsPaused = false;

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(1.5));
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_trip_by_calls_on_a_detour_does_not_bring_back_flapping_that_is_long_over()
    {
        Start();
        for (var flap = 0; flap < 10; flap++)
        {
            PauseAndClose(35);
            Stream(0.1);
        }
        Network.Pass(Seconds(150));
        Detour();
        Network.PassUntil(() => State == CircuitState.Open, Seconds(1), () => Call(fails: true));
        Cut(isCut: false);
        Network.PassUntil(() => State == CircuitState.Closed && Via is null, Seconds(10));

        PauseAndClose(1.5);

        void PauseAndClose(double within)
        {
            B.IsPaused = true;
            Stream(3);
            Assert.NotEqual(CircuitState.Closed, State);
            B.IsPaused = false;
            Network.PassUntil(() => State == CircuitState.Closed, Seconds(within));
        }
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_probe_call_that_began_during_the_cut_does_not_keep_the_circuit_open_after_it()
    {
        Start();
        Detour();
        Network.Pass(Seconds(40), () => Call(fails: true));
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(35));
        var hanging = new TaskCompletionSource<int>();
        _ = A.Circuits.TryExecuteAsync("b", _ => new ValueTask<int>(hanging.Task)).AsTask();
        Network.Pass(Seconds(1));

        Cut(isCut: false);
        Network.PassUntil(() => Via is null && A.EventsOf<DetourEnded>().Count == 1, Seconds(8.5));
        Network.Pass(Seconds(5));

        Network.PassUntil(() => State == CircuitState.Closed, Seconds(1), () => Call(fails: false));
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(0.62, false)]
    public void Calls_that_fail_on_the_cut_link_cost_no_message(double afterSeconds, bool areReported)
    {
        Start();
        Cut();
        Stream(afterSeconds);
        for (var i = 0; i < 5; i++)
        {
            if (areReported)
                A.Circuits.RecordFailure("b");
            else
                Call(fails: true);
        }
        Assert.Equal(CircuitState.Open, State);

        for (var i = 0; i < 5000; i++)
            A.Circuits.Send("b", new byte[200]);

        Network.PassUntil(() => B.Received.Messages.OfType<byte[]>().Count() == 5000, Seconds(20));
    }

    [Fact]
    public void A_detour_that_follows_an_overloaded_one_gets_no_time_to_catch_up()
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.15);
        void Load() => A.Circuits.Send("b", new byte[20_000]);

        foreach (var limit in new[] { 3, 1 })
        {
            Cut();
            Network.PassUntil(() => Via is not null, Seconds(5), Load);
            Cut(isCut: false);
            var ended = A.EventsOf<DetourEnded>().Count;
            Network.PassUntil(() => A.EventsOf<DetourEnded>().Count > ended, Seconds(limit), Load);
        }
    }

    [Fact]
    public void A_link_that_heals_during_the_longer_wait_after_an_overload_gets_no_detour()
    {
        Start();
        Network.Wire("a", "c").Latency = Seconds(0.15);
        Cut();
        void Load() => A.Circuits.Send("b", new byte[20_000]);
        Network.PassUntil(() => Via is not null, Seconds(2), Load);
        Cut(isCut: false);
        Network.PassUntil(() => Via is null, Seconds(3), Load);
        A.Circuits.ForceOpen("b");
        Network.Pass(Seconds(0.5));

        Cut();
        Network.Pass(Seconds(1.2));
        Cut(isCut: false);
        Network.Pass(Seconds(2));

        Assert.Single(A.EventsOf<DetourStarted>());
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_link_that_fails_every_few_seconds_is_not_used_again()
    {
        Start();
        Detour();
        for (var i = 0; i < 10; i++)
        {
            Cut(isCut: false);
            Stream(4);
            Cut();
            Stream(1);
        }

        Assert.Empty(A.EventsOf<DetourEnded>());
    }

    [Fact]
    public void An_episode_is_shown_once_while_the_member_counts_as_reached_and_is_no_suspected_primary()
    {
        Start("abcd", withKeys: true);
        foreach (var node in Network.Nodes.Values)
            node.Circuits.SetPrimary("b", view: 1);
        Cut("d", "b");
        Assert.Equal("c", Detour());
        Stream(5);

        Assert.Empty(A.Circuits.GetQuorum().Missing);
        Assert.DoesNotContain(Network.Log, entry => entry.What is PrimaryReport or QuorumProtocol.PrimarySuspected);
        Cut(isCut: false);
        Stream(10);
        Assert.Equal(
            ["The direct link to b has failed, so its messages go via c. Check the network between the two nodes"],
            A.Warnings);
        Assert.Equal(
            [new DetourStarted("b", "c"), new DetourEnded("b")],
            A.Events.Messages.Where(e => e is DetourStarted or DetourEnded));
    }

    [Fact]
    public async Task A_metric_names_the_cut_link_while_the_detour_works()
    {
        Start();
        using var scrape = new Observation.Scrape(A.Circuits);
        Detour();
        Assert.Equal((1, 0), (await scrape.Of("b", "detour"), await scrape.Of("c", "detour")));

        B.IsPaused = true;
        Stream(3);

        Assert.Equal(0, await scrape.Of("b", "detour"));
    }

    [Fact]
    public void Byzantine_faults_without_keys_are_refused_at_the_start()
    {
        var refusal =
            Assert.Throws<CretoConfigurationException>(() => Network.Start("a", hocon: "creto.session.detours = on"));

        Assert.Equal("creto.session.detours", Assert.Single(refusal.Problems).Key);
    }

    [Fact]
    public void A_node_without_members_says_why_it_tries_no_detour()
    {
        Array.ForEach(["a", "b", "c"], name => Network.Start(name, hocon: On));
        Network.Introduce();
        Network.Pass(Seconds(3));
        Cut();
        Stream(5);

        Assert.Single(A.Warnings, warning => warning.Contains("creto.quorum.members", StringComparison.Ordinal));
        Assert.Null(Via);
    }

    private void Call(bool fails) =>
        _ = A.Circuits.TryExecuteAsync("b", _ => fails ? ValueTask.FromException<int>(new IOException()) : new(0))
            .AsTask();
}
