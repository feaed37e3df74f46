using Akka.Event;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>Jobs, which any peer may answer, and votes, which any peer may relay, wait for a healthy peer.</summary>
[Trait("Rule", "stand-ins")]
public sealed class HeldMessageTests : TwoNodes
{
    private const string RoomForTenParts = "max-total-bytes = 105000B";

    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };
    private static readonly byte[] Part = Block(10_000);

    private MessageStats Held => A.Circuits.GetHeldMessages();

    [Fact]
    public void A_job_that_is_dropped_on_entry_is_answered_with_Rejected_alone()
    {
        StartOpen(RoomForTenParts);
        Repeat(10, _ => A.Circuits.Send("b", Part, AnyPeer));

        var replies = Offer(Part, AnyPeer with { Class = MessageClass.Bulk });

        Assert.IsType<Rejected>(Assert.Single(replies.Messages));
        Assert.Equal((10, 1), (Held.Queued, Held.Ledger.Overflowed));
    }

    [Fact]
    public void A_job_that_is_superseded_on_entry_is_answered_with_Superseded_and_not_reported_as_dropped()
    {
        StartOpen();
        var dropped = Subscribe<Dropped>();

        var newer = Offer(2, AnyPeer with { SupersedeKey = "job", Version = 2 });
        var older = Offer(1, AnyPeer with { SupersedeKey = "job", Version = 1 });

        Assert.IsType<Queued>(Assert.Single(newer.Messages));
        Assert.IsType<Superseded>(Assert.Single(older.Messages));
        Assert.Empty(dropped.Messages);
    }

    [Fact]
    public void A_job_that_cannot_be_serialized_is_rejected_at_once()
    {
        StartOpen();

        var replies = Offer(new Unwritable(() => { }), AnyPeer);

        Assert.IsType<Rejected>(Assert.Single(replies.Messages));
        Assert.Equal(0, Held.Queued);
    }

    [Fact]
    public void An_expired_job_causes_a_warning_but_no_receipt_that_was_not_asked_for()
    {
        StartOpen();
        var warnings = Subscribe<Warning>();

        var replies = Offer(1, AnyPeer with { Expiry = Seconds(0.5) }, wantsReceipt: false);
        Pass(2.2);

        Assert.Equal(1, Held.Ledger.Expired);
        Assert.Single(warnings.Messages);
        Assert.Empty(replies.Messages);
    }

    [Fact]
    public void A_vote_expires_while_it_is_held()
    {
        StartOpen();

        A.Circuits.Relay("b", 1, new() { Expiry = Seconds(0.5) });
        Pass(1.1);

        Assert.Equal((0, 1), (Held.Queued, Held.Ledger.Expired));
    }

    [Fact]
    public void A_watermark_removes_obsolete_votes_at_once()
    {
        StartOpen();
        Repeat(2, i => A.Circuits.Relay("b", i, new() { Lane = "votes", Instance = i * 10 }));

        A.Circuits.AdvanceWatermark("votes", 5);
        Network.Settle();

        Assert.Equal((1, 1), (Held.Queued, Held.Ledger.Superseded));
    }

    [Fact]
    public void Jobs_and_votes_are_counted_together_and_leave_when_another_peer_recovers()
    {
        StartOpen(nodes: "abc");
        A.Circuits.Relay("b", Part);
        Offer(Part, AnyPeer);
        Assert.Equal((2, false), (Held.Queued, Held.IsEstablished));
        Assert.InRange(Held.QueuedBytes, 20_000, 20_500);

        A.Circuits.Reset("c");
        Pass(0.2);

        Assert.Single(B.Received.Messages);
        Assert.Single(Network.Nodes["c"].Received.Messages);
    }

    [Fact]
    public void A_stopping_node_reports_its_held_votes_in_a_warning()
    {
        Start();
        A.Circuits.ForceOpen("b");
        Repeat(37, i => A.Circuits.Relay("b", i));
        var dropped = Subscribe<Dropped>();

        A.Dispose();

        Assert.Equal(Enumerable.Range(0, 37), dropped.Messages.Cast<Dropped>().Select(drop => (int)drop.Message));
        Assert.Single(A.Warnings, line => line.Contains("37 for b", StringComparison.Ordinal));
    }

    [Fact]
    public void The_number_of_votes_is_limited_only_after_the_grace_period()
    {
        Start(Fallback("max-queue-size = 4, grace-period = 2s"));
        CutUntilOpen();
        Repeat(10, i => A.Circuits.Relay("b", i));
        Pass(1.5);
        Assert.Equal(10, Held.Queued);

        Pass(1.6);

        Assert.Equal(4, Held.Queued);
    }

    [Fact]
    public void Votes_for_a_peer_that_is_forced_open_get_the_grace_period()
    {
        StartOpen("max-queue-size = 4");

        Repeat(10, i => A.Circuits.Relay("b", i));

        Assert.Equal(10, Held.Queued);
        Pass(122);
        Assert.Equal(4, Held.Queued);
    }

    [Fact]
    public void Jobs_that_wait_for_room_at_a_healthy_stand_in_need_no_grace_period()
    {
        Start(Fallback("max-queue-size = 8, grace-period = 0s") + "creto.session.window.messages = 10", "abc");
        A.Circuits.ForceOpen("b");

        Repeat(40, i => A.Circuits.Send("b", i, AnyPeer));
        Assert.InRange(Held.Queued, 9, 40);
        Pass(1.5);

        Assert.Equal(Enumerable.Range(0, 40), Network.Nodes["c"].Received.Messages.Cast<int>().Order());
    }

    [Theory]
    [InlineData(0, 12)]
    [InlineData(6, 6)]
    public void Jobs_and_votes_share_the_total_limit_and_jobs_are_dropped_first(int jobs, int votes)
    {
        StartOpen(RoomForTenParts);
        var (job, dropped) = (Block(Part.Length, seed: 2), Subscribe<Dropped>());

        Repeat(votes, _ => A.Circuits.Relay("b", Part));
        Repeat(jobs, _ => A.Circuits.Send("b", job, AnyPeer with { Class = MessageClass.Bulk }));

        Assert.Equal((10, 2), (Held.Queued, dropped.Messages.Count));
        Assert.All(dropped.Messages.Cast<Dropped>(), drop => Assert.Equal(jobs > 0 ? job : Part, drop.Message));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Held_messages_and_the_queue_of_an_open_circuit_get_equal_shares_of_the_total_limit(bool areVotes)
    {
        StartOpen(RoomForTenParts);

        Repeat(10, _ =>
        {
            if (areVotes)
                A.Circuits.Relay("b", Part);
            else
                A.Circuits.Send("b", Part, AnyPeer);
            A.Circuits.Send("b", Part, Bulk);
        });

        Assert.Equal((5, 5), (Held.Queued, Stats.Queued));
    }

    [Fact]
    public void A_large_job_and_a_large_vote_do_not_exceed_the_total_limit_together()
    {
        StartOpen(RoomForTenParts);

        A.Circuits.Relay("b", Part);
        Offer(Block(100_000), AnyPeer);

        Assert.Equal((1, 1), (Held.Queued, Held.Ledger.Overflowed));
    }

    [Fact]
    public void A_large_job_displaces_as_many_small_jobs_as_the_total_limit_requires()
    {
        StartOpen(RoomForTenParts);
        Repeat(10, _ => A.Circuits.Send("b", Part, AnyPeer with { Class = MessageClass.Bulk }));

        Offer(Block(3 * Part.Length), AnyPeer);

        Assert.Equal((8, 3), (Held.Queued, Held.Ledger.Overflowed));
    }

    [Fact]
    public void Large_votes_return_to_their_peer_promptly_but_not_all_at_once()
    {
        StartOpen("max-queue-bytes = 256KiB");
        Repeat(24, _ => A.Circuits.Relay("b", Part));

        A.Circuits.Reset("b");
        Network.Settle();
        Assert.InRange(Held.Queued, 6, 18);
        Pass(0.3);

        Assert.Equal(24, B.Received.Messages.Count);
    }

    [Fact]
    public void A_redirected_backlog_is_held_with_its_size()
    {
        Start("creto.session.window.max-bytes = 128KiB", "abc");
        Network.Freeze("b");
        Repeat(250, _ => A.Circuits.Send("b", Part, AnyPeer));
        var waiting = (Stats.Queued, Stats.QueuedBytes);

        A.Circuits.ForceOpen("b");
        Send(0, 1);

        Assert.Equal(waiting, (Held.Queued, Held.QueuedBytes));
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2_200_000, 1)]
    public void A_job_that_cannot_be_deserialized_misses_a_local_stand_in_only_behind_a_backlog(int backlog, int lost)
    {
        StartOpen();
        A.Circuits.RegisterMessage<Order>();
        A.Circuits.Send("b", new byte[backlog], Bulk);
        Order.IsValid = true;
        Offer(new Order(1), AnyPeer, wantsReceipt: false);
        Order.IsValid = false;
        var local = new RecordingRef(A.System);

        A.Circuits.AddPeer("local", local);
        Pass(1.1);

        Assert.Equal((1 - lost, lost), (local.Messages.Count, Held.Ledger.Exhausted));
    }

    [Fact]
    public void A_job_that_no_session_can_carry_waits_for_a_stand_in_without_a_session()
    {
        StartOpen();
        var (job, local) = (new Payment(1) { Amount = -1 }, new RecordingRef(A.System));
        A.Circuits.RegisterMessage<Payment>();
        Assert.IsType<Rejected>(Assert.Single(Offer(job, Bulk).Messages));
        Offer(job, AnyPeer);

        A.Circuits.AddPeer("local", local);
        Pass(1.1);

        Assert.Same(job, Assert.Single(local.Messages));
    }

    [Fact]
    public void A_SendAsync_to_a_quiet_local_peer_goes_on_when_the_held_jobs_have_left()
    {
        Network.Start("a", hocon: Fallback("max-queue-size = 4")).Circuits.AddPeer("b", new RecordingRef(A.System));
        A.Circuits.ForceOpen("b");
        Repeat(4, i => A.Circuits.Send("b", i, AnyPeer));
        _ = A.Circuits.SendAsync("b", 4, AnyPeer).AsTask();
        Network.Settle();

        A.Circuits.AddPeer("c", A.Replica);
        Pass(2);

        Assert.Equal(Enumerable.Range(0, 5), A.Received.Messages.Cast<int>().Order());
    }

    [Fact]
    public void A_steady_stream_of_jobs_does_not_keep_a_vote_from_expiring()
    {
        StartOpen();
        A.Circuits.Relay("b", 1, new() { Expiry = Seconds(0.5) });

        for (var i = 0; i < 4; i++, Pass(0.3))
            Send(i, 1, AnyPeer);

        Assert.Equal(1, Held.Ledger.Expired);
    }

    [Fact]
    public void A_backlog_that_joins_held_jobs_reaches_a_new_stand_in_promptly_and_whole()
    {
        Network.Start("a", hocon: Fallback("max-queue-size = 4")).Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Send(0, 4, AnyPeer);
        A.Circuits.ForceOpen("b");
        Send(4, 4, AnyPeer);
        Assert.Equal((4, 4), (Stats.Queued, Held.Queued));

        A.Circuits.AddPeer("c", A.Replica);
        Pass(0.5);

        Assert.Equal(Enumerable.Range(0, 8), A.Received.Messages.Cast<int>().Order());
    }

    [Fact]
    public void A_refused_message_does_not_delay_the_votes_that_return_to_its_peer()
    {
        StartOpen("max-queue-bytes = 256KiB");
        Repeat(24, _ => A.Circuits.Relay("b", Part));
        A.Circuits.Reset("b");
        Network.Settle();

        Repeat(24, _ => A.Circuits.Send("b", new byte[300_000]));
        Pass(0.3);

        Assert.Equal((24, 24), (Stats.Ledger.Refused, B.Received.Messages.Count));
    }

    [Fact]
    public void A_broadcast_job_is_serialized_once_however_many_peers_it_is_held_for()
    {
        StartOpen(nodes: "abc");
        var job = new CountingJob();
        Offer(new CountingJob(), AnyPeer); // The first message of a type is also checked.

        A.Circuits.Broadcast(job, AnyPeer);
        Network.Settle();

        Assert.Equal((3, 1), (Held.Queued, job.Reads));
    }

    private static string Fallback(string limits) => $"creto.circuit-breaker.fallback {{ {limits} }}\n";

    private void StartOpen(string limits = "", string nodes = "ab")
    {
        Start(Fallback(limits), nodes);
        foreach (var peer in nodes[1..])
            A.Circuits.ForceOpen($"{peer}");
        Network.Settle();
    }

    private void Repeat(int count, Action<int> send)
    {
        for (var i = 0; i < count; i++)
        {
            send(i);
            Network.Settle();
        }
    }

    private RecordingRef Offer(object job, MessageTraits traits, bool wantsReceipt = true)
    {
        var replies = new RecordingRef(A.System);
        A.Circuits.GetActor("b").Tell(new Send("b", job, traits, wantsReceipt), replies);
        Network.Settle();
        return replies;
    }

    private RecordingRef Subscribe<T>()
    {
        var events = new RecordingRef(A.System);
        A.System.EventStream.Subscribe(events, typeof(T));
        return events;
    }

    public sealed record Unwritable(Action Work)
    {
        public string Result => throw new InvalidOperationException($"{Work.Method.Name} has not run.");
    }

    public sealed class CountingJob
    {
        public int Number => ++Reads;

        internal int Reads { get; private set; }
    }

    public sealed record Payment(int Amount)
    {
        public int Amount { get; init; } = Amount > 0 ? Amount : throw new ArgumentOutOfRangeException(nameof(Amount));
    }

    public sealed record Order(int Amount)
    {
        public static bool IsValid { get; set; }

        public int Amount { get; init; } = IsValid ? Amount : throw new ArgumentOutOfRangeException(nameof(Amount));
    }
}
