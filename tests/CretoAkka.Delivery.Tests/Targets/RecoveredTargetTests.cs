using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Targets;

[Trait("Rule", "confirmations")]
public sealed class RecoveredTargetTests : TwoNodes
{
    private const string Confirming = "creto.session.ack = processed";

    private readonly List<int> _handled = [];
    private readonly List<TimeSpan> _discardedAt = [];
    private bool _works = true;
    private int _sent;

    [Theory]
    [InlineData(false, 80)]
    [InlineData(true, 80)]
    [InlineData(false, 20)]
    [InlineData(true, 20)]
    public void Held_messages_probe_a_failing_target_every_ten_seconds_and_flow_when_it_works(bool relays, int traffic)
    {
        Network.Start("a", hocon: Confirming);
        Network.Start("b", hocon: Confirming, replica: _ => Props.Create(() => new Target(this)));
        Network.Introduce();
        SendFor(10, relays);
        _works = false;
        SendFor(traffic, relays);
        Pass(80 - traffic);
        Assert.Empty(A.EventsOf<CircuitClosed>());
        var gaps = _discardedAt.Zip(_discardedAt.Skip(1).Append(Network.Now), (before, after) => after - before);
        Assert.InRange(gaps.Max(), Seconds(10), Seconds(11));

        _works = true;
        Network.PassUntil(() => State == CircuitState.Closed, Seconds(35));
        Pass(1);

        Assert.Equal(_sent, _handled.Count + _discardedAt.Count);
    }

    private void SendFor(int seconds, bool relays)
    {
        for (var i = 0; i < 4 * seconds; i++, Pass(0.25))
        {
            if (relays)
                A.Circuits.Relay("b", _sent++);
            else
                A.Circuits.Send("b", _sent++, new() { Substitutable = true });
        }
    }

    private sealed class Target : ReceiveActor
    {
        public Target(RecoveredTargetTests test)
        {
            Receive<Circuits.CircuitProtocol.Delivery>(
                _ => !test._works, _ => test._discardedAt.Add(test.Network.Now));
            Receive<Circuits.CircuitProtocol.Delivery>(delivery =>
            {
                test._handled.Add((int)delivery.Payload);
                Sender.Tell(new Processed(delivery.Peer, delivery.Number));
            });
        }
    }
}
