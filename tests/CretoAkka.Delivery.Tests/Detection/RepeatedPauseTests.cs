using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>A healthy peer pauses now and then, and answers all waiting markers together.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "CpuBound")]
public sealed class RepeatedPauseTests : TwoNodes
{
    private int _confirmed;

    private long Trips => A.Circuits.GetStats("b").Trips;

    [Fact]
    [Trait("Category", "Long")]
    public void The_timeout_adapts_after_two_pauses_of_the_process()
    {
        Start();

        for (var pause = 0; pause < 8; pause++)
        {
            Pass(10);
            Work(6, confirms: false);
            Network.Freeze("b");
            Work(1, confirms: false);
            Network.Freeze("b", false);
        }

        Assert.InRange(Trips, 0, 2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_timeout_also_adapts_to_pauses_of_the_process_that_begin_while_the_target_works()
    {
        Start("creto.session.ack = processed");

        for (var pause = 0; pause < 8; pause++)
        {
            Pass(10);
            Work(6, confirms: true);
            Work(0.2, confirms: false);
            Network.Freeze("b");
            Work(1, confirms: false);
            Network.Freeze("b", false);
            Work(1, confirms: true);
        }

        Assert.InRange(Trips, 0, 2);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Slow_messages_that_are_minutes_apart_open_the_circuit_only_twice()
    {
        Start("creto.session.ack = processed");

        for (var pause = 0; pause < 4; pause++)
        {
            Work(1, confirms: false);
            Work(1, confirms: true);
            Pass(130);
        }

        Assert.Equal(2, Trips);
    }

    [Fact]
    public void A_report_that_the_target_is_still_busy_brings_no_probe_forward()
    {
        Start("creto.session.ack = processed");

        Work(1.6, confirms: false);
        Work(1, confirms: true);

        Assert.Equal((1, CircuitState.Closed), (A.EventsOf<CircuitOpened>().Count, State));
    }

    [Fact]
    public void The_timeout_of_calls_includes_the_time_of_a_backlog()
    {
        Start("creto.session.ack = processed");

        for (var i = 0; i < 100; i++)
        {
            Send(i, 1);
            Pass(0.1);
            if (i >= 3)
                Confirm(B.Received.Messages[i - 3]);
        }

        Assert.InRange(A.Circuits.GetTimeout("b"), Seconds(0.6), Seconds(2));
        Assert.Equal(0, Trips);
    }

    [Fact]
    public void A_circuit_that_opens_during_a_long_backlog_closes_when_the_target_goes_on()
    {
        Start("creto.session.ack = processed");
        Send(0, 1000);
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));

        foreach (var delivery in B.Received.Messages.Take(50))
        {
            Confirm(delivery);
            Pass(0.1);
        }

        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void Messages_in_the_backlog_of_a_steady_target_do_not_expire()
    {
        Start("creto.session { ack = processed, delivery-timeout = 2s }");
        Send(0, 100, new() { Expiry = Seconds(1) });
        Pass(0.1);

        foreach (var delivery in B.Received.Messages)
        {
            Confirm(delivery);
            Pass(0.1);
        }

        Assert.Equal((100, 0), (Stats.Ledger.Delivered, Trips));
    }

    [Fact]
    public void Messages_that_the_peer_has_do_not_expire_and_make_room_for_those_that_wait()
    {
        Start("creto.session { ack = processed, delivery-timeout = 2s }");

        Send(0, 500, new() { Expiry = Seconds(1) });
        Send(500, 3000);
        Pass(6);

        Assert.Equal(0, Stats.Ledger.Expired);
    }

    [Fact]
    public void The_circuit_of_an_idle_sender_closes_when_the_backlog_that_the_target_lost_has_expired()
    {
        Start("creto.session.ack = processed");

        Send(0, 1500, new() { Expiry = Seconds(5) });
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
        Pass(35);

        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_target_that_confirms_nothing_stays_cut_off_although_the_chunks_of_its_messages_arrive()
    {
        Start("creto.session.ack = processed");

        for (var i = 0; i < 280; i++)
        {
            A.Circuits.Send("b", new byte[50_000]);
            Pass(1);
        }

        Assert.Empty(A.EventsOf<CircuitClosed>());
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_target_that_confirms_nothing_stays_cut_off_although_its_deliveries_time_out()
    {
        Start("creto.session.ack = processed");

        for (var i = 0; i < 10; i++)
        {
            Send(i, 1);
            Pass(20);
        }

        Assert.Empty(A.EventsOf<CircuitClosed>());
    }

    [Fact]
    public void A_target_that_confirms_nothing_is_cut_off_although_bulk_messages_reach_it()
    {
        Start("creto.session.ack = processed");
        A.Circuits.DeclareTraits<byte[]>(_ => new() { Class = Core.Queues.MessageClass.Bulk });

        // Like any other progress, bulk messages postpone a marker for up to session.max-timeout, which is 30 seconds.
        for (var i = 0; i < 200; i++)
        {
            A.Circuits.Send("b", i % 5 == 0 ? i : new byte[1000]);
            Pass(0.2);
        }

        Assert.NotEqual(0, Trips);
    }

    [Fact]
    public void Stalls_that_are_shorter_than_the_timeout_count_as_latency()
    {
        Start();

        for (var pause = 0; pause < 8; pause++)
        {
            Work(1, confirms: false);
            Network.Wire("a", "b").IsFrozen = true;
            Work(0.3, confirms: false);
            Network.Wire("a", "b").IsFrozen = false;
        }

        Assert.InRange(A.Circuits.GetLatencyStats("b").P99, Seconds(0.2), Seconds(0.35));
    }

    [Fact]
    public void A_flapping_link_is_not_taken_for_a_slow_target_although_markers_wait_after_each_outage()
    {
        Start("creto.session.ack = processed");
        for (var outage = 0; outage < 8; outage++)
        {
            Network.Freeze("b");
            Work(1.5, confirms: false);
            Network.Freeze("b", false);
            Work(0.1, confirms: false);
            Work(1.4, confirms: true);
        }
        for (var i = 0; i < 20 && State != CircuitState.Closed; i++)
            Work(0.5, confirms: true);
        Assert.Equal(CircuitState.Closed, State);

        Network.Freeze("b");
        Work(1.1, confirms: false);

        Assert.Equal(CircuitState.Open, State);
    }

    private void Work(double seconds, bool confirms)
    {
        for (var i = 0; i < seconds * 50; i++)
        {
            A.Circuits.Send("b", i);
            Pass(0.02);
            for (var got = B.Received.Messages; confirms && _confirmed < got.Count; _confirmed++)
                Confirm(got[_confirmed]);
        }
    }

    private void Confirm(object message) => B.Circuits.GetActor("a").Tell(
        new Processed("a", ((Circuits.CircuitProtocol.Delivery)message).Number), Akka.Actor.ActorRefs.NoSender);
}
