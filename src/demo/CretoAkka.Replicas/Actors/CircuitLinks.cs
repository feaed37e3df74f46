using System.Collections.Immutable;
using System.Security.Cryptography;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;

namespace CretoAkka.Replicas.Actors;

/// <summary>
/// Sends through the library. Messages to a peer are numbered and acknowledged, and both messages and calls pass
/// through the peer's circuit.
/// </summary>
internal sealed class CircuitLinks(ExtendedActorSystem system, PeerCircuits circuits) : IPeerLinks
{
    private ImmutableDictionary<string, ActorSelection> _replicas = ImmutableDictionary<string, ActorSelection>.Empty;
    private readonly Lock _naming = new();
    private volatile bool _joined;
    private NamedPrimary? _primary;

    /// <summary>
    /// Adds the peers. Messages sent before this call are dropped: the nodes of a process start one after the other, so
    /// silence during startup must not count against a peer.
    /// </summary>
    /// <param name="addresses">The path of each peer's replica.</param>
    public void Join(IEnumerable<(string Peer, string Address)> addresses)
    {
        foreach (var (peer, address) in addresses)
        {
            circuits.AddPeer(peer, address);
            _replicas = _replicas.SetItem(peer, system.ActorSelection(address));
        }
        lock (_naming)
        {
            _joined = true;
            if (_primary is { } primary)
                circuits.SetPrimary(primary.Replica, primary.View);
        }
    }

    /// <inheritdoc/>
    public void Send(string replica, ProtocolFrame frame, MessageTraits traits)
    {
        if (_joined)
            circuits.Send(replica, frame, traits);
    }

    /// <inheritdoc/>
    public async Task<bool> CallAsync(string replica, ProtocolFrame request)
    {
        if (!_joined || !_replicas.TryGetValue(replica, out var at))
            return false;
        var result = await circuits.TryExecuteAsync(
            replica,
            static (call, cancellation) => new ValueTask<RequestTaken>(
                PrivateQuestion.AskAsync<RequestTaken>(call.From, call.At, call.What, cancellation)),
            (From: system, At: at, What: new RequestCall(request.Bytes)));
        return result.Succeeded;
    }

    /// <inheritdoc/>
    public void Broadcast(ProtocolFrame frame, MessageTraits traits)
    {
        if (_joined)
            circuits.Broadcast(frame, traits);
    }

    /// <inheritdoc/>
    public void RecordEvidence(string replica, EvidenceKind kind, object proof) =>
        circuits.ReportEvidence(replica, kind, proof);

    /// <inheritdoc/>
    public string? ProvenSender(IActorRef? sender) => PeerCircuits.ProvenSender(sender)?.Value;

    /// <inheritdoc/>
    public void AdvanceWatermark(string lane, long instance) => circuits.AdvanceWatermark(lane, instance);

    /// <inheritdoc/>
    /// <remarks>
    /// Deferred until the peers are added. Before that, the circuits have no members and would warn that no report
    /// counts.
    /// </remarks>
    public void SetPrimary(string replica, long view)
    {
        lock (_naming)
        {
            _primary = new(replica, view);
            if (_joined)
                circuits.SetPrimary(replica, view);
        }
    }

    /// <inheritdoc/>
    public bool FailsOnlyCalls(string replica) => circuits.FindPeer(replica) is
    {
        IsSilent: false,
        Stats: { Mode: not CircuitMode.Quarantined, Outage.Failure: FailureCause.Timeout or FailureCause.Exception },
    };

    private sealed record NamedPrimary(string Replica, long View);
}

/// <summary>Asks an actor and receives the reply at a random path that only that actor learns.</summary>
/// <remarks>
/// Akka's own <c>Ask</c> numbers its temporary reply actors sequentially. Another node could predict the next number
/// and forge a peer's reply, to make the peer look healthy or faulty.
/// </remarks>
internal static class PrivateQuestion
{
    private const int NameBytes = 16;

    /// <summary>Sends a message and waits for the reply or for cancellation.</summary>
    /// <param name="system">The caller's actor system.</param>
    /// <param name="asked">The recipient.</param>
    /// <param name="question">The message to send.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="ArgumentException">The reply has the wrong type.</exception>
    public static async Task<TAnswer> AskAsync<TAnswer>(
        ExtendedActorSystem system, ICanTell asked, object question, CancellationToken cancellation)
    {
        var answer = new TaskCompletionSource<TAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        var provider = system.Provider;
        var path = provider.TempContainer.Path / Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(NameBytes));
        var replyTo = new FutureActorRef<TAnswer>(answer, path, provider);
        provider.RegisterTempActor(replyTo, path);
        try
        {
            asked.Tell(question, replyTo);
            return await answer.Task.WaitAsync(cancellation);
        }
        finally
        {
            provider.UnregisterTempActor(path);
        }
    }
}
