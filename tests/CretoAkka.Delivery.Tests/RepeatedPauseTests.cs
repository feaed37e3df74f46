using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests;

/// <summary>A healthy peer pauses now and then, and answers all waiting markers together.</summary>
[Trait("Decision", "D18")]
public sealed class RepeatedPauseTests : TwoNodes
{
    private int _confirmed;

    [Theory]
    [InlineData("handed-over", 10, 5)]
    [InlineData("processed", 10, 5)]
    [InlineData("processed", 0, 5)]
    [InlineData("processed", 0, 0)]
    public void The_timeout_adapts_after_two_pauses(string ack, int idleSeconds, int busySeconds)
    {
        Start($"creto.session.ack = {ack}");

        for (var pause = 0; pause < 8; pause++)
        {
            Pass(idleSeconds);
            Work(busySeconds, confirms: true);
            Network.Freeze("b", ack == "handed-over");
            Work(1, confirms: false);
            Network.Freeze("b", false);
            Work(1, confirms: true);
        }

        Assert.InRange(A.Circuits.GetStats("b").Trips, 0, 2);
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
