using CretoAkka.Core.Circuits;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests;

/// <summary>A healthy peer pauses now and then, and answers all waiting markers together.</summary>
[Trait("Decision", "D18")]
public sealed class RepeatedPauseTests : TwoNodes
{
    private int _confirmed;

    private long Trips => A.Circuits.GetStats("b").Trips;

    [Fact]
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

    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 8)]
    [InlineData(2, 2)]
    [InlineData(6, 2)]
    public void Only_the_first_slow_message_opens_the_circuit_and_a_hang_is_noticed_as_fast(int slow, int fast)
    {
        Start("creto.session.ack = processed");
        Work(slow, confirms: false);
        Work(10, confirms: true);
        var tripsOfFirst = Trips;

        for (var pause = 0; pause < 4; pause++)
        {
            Work(slow, confirms: false);
            Work(fast, confirms: true);
        }
        Assert.Equal(tripsOfFirst, Trips);

        Network.Freeze("b");
        Work(1.1, confirms: false);

        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void A_delivery_that_times_out_does_not_count_as_a_slow_message()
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
    public void A_slow_message_is_forgotten_after_two_minutes()
    {
        Start("creto.session.ack = processed");
        Work(2, confirms: false);
        Work(1, confirms: true);
        Pass(121);
        Assert.Equal(CircuitState.Closed, State);

        Work(1.1, confirms: false);

        Assert.NotEqual(CircuitState.Closed, State);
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
            {
                if (got[_confirmed] is Circuits.CircuitProtocol.Delivery delivery)
                    B.Circuits.GetActor("a").Tell(new Processed("a", delivery.Number), Akka.Actor.ActorRefs.NoSender);
            }
        }
    }
}
