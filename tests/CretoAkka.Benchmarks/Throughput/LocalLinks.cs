using Akka.Actor;
using CretoAkka.Quorums;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Benchmarks.Throughput;

/// <summary>Delivers a replica's serialized messages to the other replicas in this process.</summary>
internal sealed class LocalLinks : IPeerLinks
{
    private Dictionary<string, IActorRef> _replicas = [];
    private IActorRef _clients = ActorRefs.Nobody;
    private long _sent;

    /// <summary>The number of messages sent to other replicas.</summary>
    public long Sent => Interlocked.Read(ref _sent);

    /// <summary>Sets the recipients. Call it before any replica sends.</summary>
    public void Join(IEnumerable<(string Name, IActorRef Replica)> others, IActorRef clients) =>
        (_replicas, _clients) = (others.ToDictionary(o => o.Name, o => o.Replica), clients);

    /// <inheritdoc/>
    public void Send(string replica, ProtocolFrame frame, MessageTraits traits)
    {
        if (!_replicas.TryGetValue(replica, out var to))
        {
            _clients.Tell(frame);
            return;
        }
        Interlocked.Increment(ref _sent);
        to.Tell(frame);
    }

    /// <inheritdoc/>
    public void Broadcast(ProtocolFrame frame, MessageTraits traits)
    {
        Interlocked.Add(ref _sent, _replicas.Count);
        foreach (var replica in _replicas.Values)
            replica.Tell(frame);
    }

    /// <inheritdoc/>
    public void RecordEvidence(string replica, EvidenceKind kind, object proof) =>
        throw new InvalidOperationException($"{replica} is charged with {kind}: {proof}");

    /// <inheritdoc/>
    public string? ProvenSender(IActorRef? sender) => null;

    /// <inheritdoc/>
    public void AdvanceWatermark(string lane, long instance)
    {
    }
}
