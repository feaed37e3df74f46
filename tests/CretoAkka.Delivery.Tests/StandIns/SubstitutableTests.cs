using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public sealed class SubstitutableTests : TwoNodes
{
    private const string SmallWindow = "creto.session.window.max-bytes = 128KiB";

    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    private IEnumerable<int> AtStandIn => Network.Nodes["c"].Received.Messages.OfType<int>().Order();

    [Fact]
    public void Messages_get_the_grace_period_of_their_peer_while_no_peer_is_healthy()
    {
        Start();
        CutUntilOpen();
        Send(0, 3000, AnyPeer);
        Pass(119);
        Assert.Equal(3000, A.Circuits.GetHeldMessages().Queued);

        Pass(2.1);
        Assert.Equal(1000, A.Circuits.GetHeldMessages().Queued);
    }

    [Fact]
    public void A_burst_reaches_a_healthy_stand_in_whole()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 200; i++)
            Send(i * 100, 100, AnyPeer);
        Pass(5);

        Assert.Equal(Enumerable.Range(0, 20_000), AtStandIn);
    }

    [Fact]
    public void A_backlog_reaches_the_stand_in_whole_even_if_its_circuit_opens_without_grace()
    {
        Start(nodes: "abc");
        Network.Freeze("b");
        Send(0, 10_000, AnyPeer);
        var sent = Stats.Outstanding;
        A.Circuits.ForceOpen("b");
        A.Circuits.Send("b", "not substitutable");
        Pass(3);

        Assert.Equal(Enumerable.Range(sent, 10_000 - sent), AtStandIn);
    }

    [Fact]
    public void A_short_trip_of_the_stand_in_loses_nothing()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        Network.Freeze("c");
        for (var i = 0; i < 100; i++)
            Send(i * 100, 100, AnyPeer);
        Pass(4);
        Network.Freeze("c", false);
        Pass(8);

        Assert.Equal(Enumerable.Range(0, 10_000), AtStandIn);
    }

    [Fact]
    public void SendAsync_waits_at_the_limit_in_bytes_while_no_peer_is_healthy()
    {
        Start();
        A.Circuits.ForceOpen("b");
        var part = new byte[4_000_000];
        for (var i = 0; i < 30; i++)
        {
            _ = A.Circuits.SendAsync("b", part, AnyPeer).AsTask();
            Network.Settle();
        }

        Assert.Equal(16, A.Circuits.GetHeldMessages().Queued);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Long")]
    public void Held_messages_return_to_their_peer_although_its_queue_never_empties(bool areRelayed)
    {
        Start(SmallWindow, roundTrip: 0.2);
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 600; i++)
            Offer(i, areRelayed);
        KeepBusy("b", waitsForRoom: true);

        A.Circuits.Reset("b");
        Pass(4);

        Assert.Equal(Enumerable.Range(0, 600), Numbers);
        Assert.InRange(Stats.Queued, 500, 1000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_bulk_transfer_does_not_keep_a_peer_from_standing_in(bool waitsForRoom)
    {
        StartWithDistantStandIn();
        KeepBusy("c", waitsForRoom);

        Send(0, 600, AnyPeer);
        Pass(2);

        Assert.Equal(Enumerable.Range(0, 600), AtStandIn);
        Assert.True(A.Circuits.GetMessages("c").Queued > 500);
    }

    [Theory]
    [InlineData(MessageClass.Normal, 10, false)]
    [InlineData(MessageClass.Normal, 10, true)]
    [InlineData(MessageClass.Bulk, 35, false)]
    [Trait("Category", "Long")]
    public void A_message_waits_for_its_own_peer_rather_than_behind_a_backlog(
        MessageClass of, int seconds, bool isRelayed)
    {
        StartWithDistantStandIn("creto.session.window.messages = 10");
        KeepBusy("c", waitsForRoom: true, MessageClass.Normal);
        Offer(1, isRelayed, of);
        Pass(seconds);
        Assert.Equal(1, A.Circuits.GetHeldMessages().Queued);

        A.Circuits.Reset("b");
        Pass(0.1);

        Assert.Equal([1], Numbers);
    }

    [Fact]
    public void A_message_joins_a_backlog_when_half_of_its_expiry_has_passed()
    {
        StartWithDistantStandIn();
        KeepBusy("c", waitsForRoom: true, MessageClass.Normal);

        Send(0, 1, AnyPeer with { Expiry = Seconds(6) });
        Pass(6);

        Assert.Equal([0], AtStandIn);
    }

    [Fact]
    public void Held_messages_return_in_batches_because_each_must_be_read_again()
    {
        Start();
        CutUntilOpen();
        Send(0, 5000, AnyPeer);

        Cut(false);
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(10));

        Assert.InRange(A.Circuits.GetHeldMessages().Queued, 4000, 4750);
    }

    [Fact]
    public void Votes_return_promptly_to_a_peer_that_recovers_while_another_stays_cut_off()
    {
        Start(nodes: "abc");
        Network.Wire("a", "c").IsCut = true;
        CutUntilOpen();
        Network.PassUntil(() => A.Circuits.GetState("c") == CircuitState.Open, Seconds(5));
        for (var i = 0; i < 5000; i++)
        {
            A.Circuits.Relay("c", "vote");
            A.Circuits.Relay("b", i);
        }
        Network.Settle();

        Cut(false);
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(10));
        Pass(1);

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(5000, false)]
    [Trait("Category", "Long")]
    public void A_relaying_peer_that_reaches_the_addressee_passes_on_all_votes(int votes, bool isBusy)
    {
        StartWithDistantStandIn();
        Network.Wire("c", "b").Latency = Seconds(0.1);
        Pass(3);
        if (isBusy)
            KeepBusy("b", waitsForRoom: true, from: "c");

        for (var i = 0; i < votes; i++)
        {
            A.Circuits.Relay("b", i);
            if (i % 100 == 99)
                Pass(0.01);
        }

        Network.PassUntil(() => Numbers.Count() == votes, Seconds(30));
    }

    [Fact]
    public void A_vote_is_relayed_by_a_peer_whose_queue_never_empties()
    {
        StartWithDistantStandIn();
        KeepBusy("c", waitsForRoom: true);

        A.Circuits.Relay("b", 1, Critical);
        Pass(1);

        Assert.Equal([1], Numbers);
    }

    [Fact]
    public void A_stand_in_with_a_backlog_gets_its_share_of_the_messages_that_have_waited_for_30_seconds()
    {
        StartWithDistantStandIn("creto.session.window.messages = 10");
        KeepBusy("c", waitsForRoom: true, MessageClass.Normal);

        Send(0, 900, AnyPeer);
        Pass(29);
        Assert.Equal(900, A.Circuits.GetHeldMessages().Queued);
        Pass(2);

        Assert.Equal(650, A.Circuits.GetHeldMessages().Queued);
    }

    [Fact]
    public void A_stand_in_with_a_short_queue_is_preferred_to_a_busy_one()
    {
        Start(SmallWindow, "abcd");
        Network.Wire("a", "d").Latency = Seconds(0.03);
        Pass(5);
        A.Circuits.ForceOpen("b");
        KeepBusy("c", waitsForRoom: true);

        Send(0, 10, AnyPeer);
        Pass(0.1);

        Assert.Equal(Enumerable.Range(0, 10), Network.Nodes["d"].Received.Messages.OfType<int>());
    }

    [Fact]
    public void Redirected_messages_displace_nothing_from_a_queue_that_the_user_has_limited()
    {
        StartWithDistantStandIn("creto.circuit-breaker.fallback.max-queue-bytes = 1MiB");
        for (var i = 0; i < 400; i++)
        {
            while (A.Circuits.GetMessages("c").QueuedBytes < 1_000_000)
            {
                A.Circuits.Send("c", new byte[10_000]);
                Network.Settle();
            }
            A.Circuits.Send("b", new byte[2000], AnyPeer);
            Network.Settle();
        }

        Assert.Equal(0, A.Circuits.GetMessages("c").Ledger.Overflowed);
    }

    [Fact]
    public void A_waiting_message_keeps_no_delivered_message_of_another_class_in_memory()
    {
        Start(SmallWindow, roundTrip: 0.2);
        for (var i = 0; i < 200; i++)
            A.Circuits.Send("b", new byte[4000], Bulk);
        Send(0, 1, AnyPeer with { Class = MessageClass.Bulk });
        var jobs = Enumerable.Range(0, 100).Select(_ => SendJob()).ToList();
        Pass(0.7);

        GC.Collect();

        Assert.Equal((100, true), (Stats.Normal.Ledger.Delivered, Stats.Bulk.Waiting > 0));
        Assert.InRange(jobs.Count(job => job.IsAlive), 0, 10);

        WeakReference SendJob()
        {
            var job = new string('x', 100);
            A.Circuits.Send("b", job, AnyPeer);
            return new(job);
        }
    }

    [Fact]
    public void A_waiting_message_keeps_no_superseded_message_in_memory()
    {
        Start(SmallWindow, roundTrip: 0.2);
        for (var i = 0; i < 200; i++)
            A.Circuits.Send("b", new byte[4000]);
        Send(0, 1, AnyPeer);

        var jobs = Enumerable.Range(1, 3000).Select(SendVersion).ToList();
        Pass(0.01);
        GC.Collect();

        Assert.InRange(jobs.Count(job => job.IsAlive), 0, 30);

        WeakReference SendVersion(int version)
        {
            var job = new string('x', 10);
            A.Circuits.Send("b", job, AnyPeer with { SupersedeKey = "job", Version = version });
            return new(job);
        }
    }

    private void StartWithDistantStandIn(string hocon = "")
    {
        Start($"{SmallWindow}\n{hocon}", "abc");
        Network.Wire("a", "c").Latency = Seconds(0.05);
        Pass(3);
        A.Circuits.ForceOpen("b");
    }

    private void Offer(int number, bool isRelayed, MessageClass of = MessageClass.Normal)
    {
        if (isRelayed)
            A.Circuits.Relay("b", number, new() { Class = of });
        else
            A.Circuits.Send("b", number, AnyPeer with { Class = of });
    }

    // Begins a transfer that takes longer than any of these tests.
    private void KeepBusy(string peer, bool waitsForRoom, MessageClass of = MessageClass.Bulk, string from = "a")
    {
        var (part, traits, circuits) = (new byte[4000], new MessageTraits { Class = of }, Network.Nodes[from].Circuits);
        for (var i = 0; i < 10_000; i++)
        {
            if (waitsForRoom)
                _ = circuits.SendAsync(peer, part, traits).AsTask();
            else
                circuits.Send(peer, part, traits);
        }
        Network.Settle();
    }
}
