using System.Collections.Concurrent;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Targets;

/// <summary>With <c>ack = processed</c>, a target that confirms slowly, partly, or not before it stops.</summary>
[Trait("Rule", "confirmations")]
[Trait("Category", "CpuBound")]
public sealed class SlowConfirmationTests : TwoNodes
{
    private readonly ConcurrentQueue<(long Number, IActorRef Circuit)> _got = [];
    private IActorRef _worker;

    public SlowConfirmationTests()
    {
        Start("creto.session.ack = processed");
        _worker = CreateWorker();
        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-worker");
    }

    [Fact]
    public void A_steady_target_loses_nothing_and_opens_no_circuit_however_long_its_backlog_takes()
    {
        Send(0, 2000);

        for (var i = 0; i < 2000; i++)
        {
            Pass(0.04);
            Confirm(1, static _ => true);
        }
        Drain(1);

        Assert.Equal(2000, Stats.Ledger.Delivered);
        Assert.Empty(A.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void Deliveries_end_when_their_target_stops_and_its_successor_gets_the_next()
    {
        Send(0, 2100);
        Pass(0.1);
        var lost = Confirm(10, static _ => true) + Confirm(int.MaxValue, static _ => false) - 10;
        B.System.Stop(_worker);
        Network.Settle();
        _worker = CreateWorker();

        Pass(2, () => Confirm(int.MaxValue, static _ => true));

        Assert.Equal((2100 - lost, lost), (Stats.Ledger.Delivered, Stats.Ledger.Exhausted));
        Assert.InRange(lost, 1000, 2090);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_share_of_unconfirmed_deliveries_does_not_slow_the_rest_and_each_gets_its_true_outcome()
    {
        var got = 0;
        for (var i = 0; i < 1000; i++)
        {
            Send(i * 40, 40);
            Pass(0.04, () => got += Confirm(int.MaxValue, static number => number % 10 != 0));
        }
        Assert.InRange(got, 39_900, 40_000);

        Pass(35, () => Confirm(int.MaxValue, static number => number % 10 != 0));

        Assert.Equal((36_000, 4000), (Stats.Ledger.Delivered, Stats.Ledger.Exhausted));
        Assert.Empty(A.EventsOf<CircuitOpened>());
    }

    [Theory]
    [InlineData(2)]
    [InlineData(100)]
    [Trait("Category", "Long")]
    public void A_slow_worker_beside_a_quick_one_still_slows_the_sender_and_loses_nothing(int quickEvery)
    {
        var (slow, maxBacklog) = (new Queue<(long Number, IActorRef Circuit)>(), 0);
        Send(0, 30_000);

        Pass(90, () =>
        {
            while (_got.TryDequeue(out var next))
            {
                if (next.Number % quickEvery == 0)
                    next.Circuit.Tell(new Processed("a", next.Number));
                else
                    slow.Enqueue(next);
            }
            maxBacklog = Math.Max(maxBacklog, slow.Count);
            if (Network.Now.Milliseconds % 20 == 0 && slow.TryDequeue(out var done))
                done.Circuit.Tell(new Processed("a", done.Number));
        });

        Assert.InRange(maxBacklog, 1000, 3 * 2048);
        Assert.Equal(0, Stats.Ledger.Exhausted);
        Assert.InRange(Stats.Ledger.Delivered, 4000, 30_000);
    }

    [Theory]
    [InlineData(2, 10_000, 20)]
    [InlineData(5, 4000, 100)]
    [InlineData(2, 10_000, 2000)]
    [Trait("Category", "Long")]
    public void Failed_jobs_do_not_slow_a_pool_that_confirms_the_others_out_of_order(
        int perStep, int bytes, int maxMilliseconds)
    {
        var (random, running, got) =
            (new Random(1), new PriorityQueue<(long Number, IActorRef Circuit), TimeSpan>(), 0);

        Pass(20, () =>
        {
            while (running.TryPeek(out var done, out var at) && at <= Network.Now)
                running.Dequeue().Circuit.Tell(new Processed("a", done.Number));
            for (; _got.TryDequeue(out var next); got++)
            {
                if (random.Next(10) > 0)
                    running.Enqueue(
                        next,
                        Network.Now + TimeSpan.FromMilliseconds(
                            random.Next(4) == 0 ? random.Next(maxMilliseconds) : 0));
            }
            for (var i = 0; i < perStep; i++)
                A.Circuits.Send("b", new byte[bytes]);
        });

        Assert.InRange(got, perStep * 1980, perStep * 2000);
    }

    [Fact]
    public void A_large_message_arrives_at_once_behind_an_unconfirmed_delivery()
    {
        A.Circuits.Send("b", "fails");
        A.Circuits.Send("b", Block(400_000));

        Pass(0.2);

        Assert.Equal(2, _got.Count);
    }

    [Theory]
    [InlineData(0.1, 0.5)]
    [InlineData(1, 1.5)]
    [InlineData(10, 11)]
    public void Messages_flow_again_soon_after_a_target_has_lost_a_whole_window_without_stopping(
        double outage, double within)
    {
        Send(0, 3000);
        Pass(outage); // The target loses messages meanwhile, like a supervisor whose child has stopped.
        var lost = Confirm(int.MaxValue, static _ => false);

        Network.PassUntil(
            () => Stats.Ledger.Delivered == 3000 - lost,
            Seconds(within),
            () => Confirm(int.MaxValue, static _ => true));

        Assert.InRange(lost, 1536, 2048 + 6); // The last quarter of a window may stay free.
    }

    [Fact]
    public void Probes_do_not_make_the_backlog_of_a_slow_target_grow()
    {
        Send(0, 3000);

        for (var job = 0; job < 40; job++)
        {
            Pass(0.7);
            Confirm(1, static _ => true);
        }

        Assert.InRange(_got.Count, 2000, 2048 + 3);
    }

    [Fact]
    public void One_failed_request_does_not_keep_the_circuit_open_for_a_program_that_only_asks()
    {
        Send(0, 1);
        Network.PassUntil(() => A.EventsOf<CircuitOpened>().Count == 2, Seconds(5));
        Confirm(1, static _ => false);

        var asks = Enumerable.Range(1, 2)
            .Select(request => A.Circuits.GetActor("b").Ask(request, TimeSpan.FromHours(1)))
            .ToList();
        Pass(3, () => Confirm(1, static _ => true));

        Assert.Equal((CircuitState.Closed, 1), (State, Stats.Ledger.Delivered));
        Assert.Equal([false, true], asks.Select(ask => ask.IsFaulted));
    }

    [Theory]
    [InlineData(false, 0.9)]
    [InlineData(false, 3)]
    [InlineData(true, 0.9)]
    [InlineData(true, 3)]
    [InlineData(true, 20)]
    public void One_failed_delivery_does_not_hold_back_bulk_or_substitutable_messages(
        bool isSubstitutable, double pause)
    {
        Send(0, 1);
        Pass(pause);
        Confirm(1, static _ => false);
        Assert.NotEqual(CircuitState.Closed, State);

        Send(1, 5, isSubstitutable ? new() { Substitutable = true } : Bulk);

        Network.PassUntil(() => Stats.Ledger.Delivered == 5, Seconds(3), () => Confirm(5, static _ => true));
    }

    [Fact]
    public void A_substitutable_message_that_is_sent_during_an_open_period_leaves_as_a_probe_at_once()
    {
        Send(0, 1);
        Network.PassUntil(() => A.EventsOf<CircuitOpened>().Count == 2, Seconds(5));

        Send(1, 1, new() { Substitutable = true });
        Pass(0.05);

        Assert.Equal(2, _got.Count);
    }

    [Fact]
    public void A_held_message_probes_its_peer_although_an_older_message_waits_for_another_peer()
    {
        A.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        A.Circuits.ForceOpen("c");
        Send(0, 1);
        Pass(3);
        Confirm(1, static _ => false);
        A.Circuits.Send("c", 1, new() { Substitutable = true });
        Network.Settle();

        Send(1, 5, new() { Substitutable = true });

        Network.PassUntil(() => Stats.Ledger.Delivered >= 5, Seconds(3), () => Confirm(5, static _ => true));
    }

    [Fact]
    public void A_silent_target_is_probed_with_a_vote_that_no_peer_can_relay()
    {
        Send(0, 1);
        Pass(3);

        A.Circuits.Relay("b", 1);
        Pass(10);

        Assert.Equal((2, 0), (_got.Count, A.Circuits.GetHeldMessages().Queued));
    }

    [Fact]
    public void A_message_that_is_already_held_leaves_as_a_probe_when_the_circuit_opens_again()
    {
        Send(0, 1);
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(5));
        Send(1, 1, new() { Substitutable = true });
        Assert.Equal(1, A.Circuits.GetHeldMessages().Queued);

        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
        Pass(0.05);

        Assert.Equal(2, _got.Count);
    }

    [Fact]
    public void A_substitutable_message_probes_its_peer_in_the_second_outage_too()
    {
        for (var outage = 1; outage <= 2; outage++)
        {
            Send(0, 1);
            Network.PassUntil(() => State == CircuitState.Open, Seconds(10));
            Confirm(1, static _ => false);

            Send(1, 5, new() { Substitutable = true });

            var expected = 5 * outage;
            Network.PassUntil(() => Stats.Ledger.Delivered == expected, Seconds(5), () => Confirm(5, static _ => true));
        }
    }

    [Fact]
    public void A_silent_target_is_not_probed_with_a_message_for_another_peer()
    {
        A.Circuits.AddPeer("c", VirtualNode.AddressOf("c"));
        A.Circuits.ForceOpen("c");
        Send(0, 1);
        Pass(3);

        A.Circuits.Send("c", 1, new() { Substitutable = true });
        Pass(10);

        Assert.Single(_got);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Bulk_and_substitutable_messages_leave_only_as_probes_while_nothing_is_confirmed(
        bool isSubstitutable, bool isCut)
    {
        Send(0, 1);
        Pass(0.1);
        Cut(isCut);
        Pass(3);

        Send(1, 100, isSubstitutable ? new() { Substitutable = true } : Bulk);
        Pass(20);

        Assert.InRange(
            Stats.Outstanding + Stats.Ledger.Delivered - 1,
            isCut ? 0 : 1,
            isCut ? 0 : isSubstitutable ? 2 : A.EventsOf<CircuitOpened>().Count);
    }

    [Fact]
    public void Deliveries_end_when_their_target_stops_although_no_further_frame_arrives()
    {
        Send(0, 10);
        Pass(3);
        Cut();
        B.System.Stop(_worker);

        Pass(5);

        Assert.Equal(10, Stats.Ledger.Exhausted);
    }

    [Theory]
    [InlineData(0.05)]
    [InlineData(1)]
    public void A_lost_frame_is_sent_again_although_the_deliveries_before_it_are_never_confirmed(double cut)
    {
        Send(0, 40);
        Pass(0.05);
        Confirm(40, static _ => false);
        Cut();
        Send(40, 10);
        Pass(cut);
        Cut(false);

        Network.PassUntil(() => Stats.Ledger.Delivered == 10, Seconds(2), () => Confirm(10, static _ => true));
    }

    private IActorRef CreateWorker() => B.System.ActorOf(Props.Create(() => new Worker(_got)), "replica-worker");

    private int Confirm(int max, Func<long, bool> confirms)
    {
        var taken = 0;
        for (; taken < max && _got.TryDequeue(out var next); taken++)
        {
            if (confirms(next.Number))
                next.Circuit.Tell(new Processed("a", next.Number));
        }
        return taken;
    }

    private sealed class Worker(ConcurrentQueue<(long Number, IActorRef Circuit)> got) : UntypedActor
    {
        protected override void OnReceive(object message) =>
            got.Enqueue((((Circuits.CircuitProtocol.Delivery)message).Number, Sender));
    }
}
