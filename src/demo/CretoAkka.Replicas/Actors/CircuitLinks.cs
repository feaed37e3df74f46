using System.Collections.Immutable;
using System.Security.Cryptography;
using Akka.Actor;
using CretoAkka.Quorums;

namespace CretoAkka.Replicas.Actors;

/// <summary>
/// Sends through the library: each message to a peer is numbered, acknowledged and subject to its circuit, and so is
/// each call.
/// </summary>
internal sealed class CircuitLinks(ExtendedActorSystem system, PeerCircuits circuits) : IPeerLinks
{
    private ImmutableDictionary<string, ActorSelection> _replicas = ImmutableDictionary<string, ActorSelection>.Empty;
    private readonly Lock _naming = new();
    private volatile bool _joined;
    private NamedPrimary? _primary;

    /// <summary>
    /// Adds the peers. What was sent before is gone: while the nodes of a process start one after the other, silence
    /// says nothing about a peer, and must not count against it.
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
            static (call, given) => new ValueTask<RequestTaken>(
                PrivateQuestion.AskAsync<RequestTaken>(call.From, call.At, call.What, given)),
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
    public void Charge(string replica, EvidenceKind kind, object proof) =>
        circuits.ReportEvidence(replica, kind, proof);

    /// <inheritdoc/>
    public string? ProvenSender(IActorRef? sender) => PeerCircuits.ProvenSender(sender)?.Value;

    /// <inheritdoc/>
    public void AdvanceWatermark(string lane, long instance) => circuits.AdvanceWatermark(lane, instance);

    /// <inheritdoc/>
    /// <remarks>
    /// Before the peers are added, the circuits know no members, and would warn that no report counts.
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

    private sealed record NamedPrimary(string Replica, long View);
}

/// <summary>Asks an actor, and takes the answer where nobody but who is asked knows of.</summary>
/// <remarks>
/// Akka's own <c>Ask</c> numbers the places where answers come. Other nodes can tell the next number, and answer for a
/// peer, for or against it.
/// </remarks>
internal static class PrivateQuestion
{
    private const int NameBytes = 16;

    /// <summary>Asks, and waits until the answer comes or nobody waits for it any more.</summary>
    /// <param name="system">Who asks.</param>
    /// <param name="asked">Who is asked.</param>
    /// <param name="question">What.</param>
    /// <param name="given">Ends the waiting.</param>
    /// <exception cref="ArgumentException">The answer is none.</exception>
    public static async Task<TAnswer> AskAsync<TAnswer>(
        ExtendedActorSystem system, ICanTell asked, object question, CancellationToken given)
    {
        var answer = new TaskCompletionSource<TAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        var provider = system.Provider;
        var path = provider.TempContainer.Path / Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(NameBytes));
        var place = new FutureActorRef<TAnswer>(answer, path, provider);
        provider.RegisterTempActor(place, path);
        try
        {
            asked.Tell(question, place);
            return await answer.Task.WaitAsync(given);
        }
        finally
        {
            provider.UnregisterTempActor(path);
        }
    }
}
