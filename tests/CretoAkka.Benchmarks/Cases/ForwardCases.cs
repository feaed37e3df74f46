using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares a message through a circuit to a local actor with a message through a forwarding actor.</summary>
internal sealed class ForwardCases
{
    // Large enough to keep all actors on a route busy.
    private const int Chunk = 5_000;

    // Each round uses different actors. With a single route, the ratio differs by a third from one process to the next.
    private const int Routes = 21;

    private static readonly object Message = new();

    private readonly ArrivalCounter _ours = new(Chunk);
    private readonly ArrivalCounter _theirs = new(Chunk);
    private readonly PeerCircuits _circuits;
    private readonly PeerId[] _peers = new PeerId[Routes];
    private readonly IActorRef[] _forwarders = new IActorRef[Routes];
    private int _ourRounds;
    private int _theirRounds;

    public ForwardCases(MeasuredNode node)
    {
        _circuits = node.Circuits;
        for (var i = 0; i < Routes; i++)
        {
            _circuits.AddPeer(_peers[i] = $"local-{i}", node.System.ActorOf(_ours.Receiver()));
            var target = node.System.ActorOf(_theirs.Receiver());
            _forwarders[i] = node.System.ActorOf(Props.Create(() => new Forwarder(target)));
        }
    }

    public IEnumerable<Comparison> All()
    {
        yield return new Comparison(
            "local-message/forward", "message through a circuit to a local target",
            Workload.Processor("PeerCircuits.Send", times => Send(times, _peers[_ourRounds++ % Routes])),
            Workload.Processor("a forwarding actor", times => Tell(times, _forwarders[_theirRounds++ % Routes])), 1.19)
        {
            BytesBound = 0,
        };
    }

    private Task Send(int times, PeerId peer) => _ours.SendAll(times, _ => _circuits.Send(peer, Message));

    private Task Tell(int times, IActorRef forwarder) => _theirs.SendAll(times, _ => forwarder.Tell(Message));

    private sealed class Forwarder(IActorRef target) : UntypedActor
    {
        protected override void OnReceive(object message) => target.Forward(message);
    }
}
