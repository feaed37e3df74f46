using CretoAkka.Channels;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Core.Latency;
using CretoAkka.Core.Queues;
using CretoAkka.Gates;
using CretoAkka.Sessions;

namespace CretoAkka.StandIns;

/// <summary>Finds the peers that can take over messages of another peer, healthiest first. Thread-safe.</summary>
/// <param name="gates">All peers.</param>
/// <param name="self">This node, which is never an alternative.</param>
/// <param name="clock">The clock of this node.</param>
/// <param name="bounds">The limits of each peer's queue.</param>
/// <param name="isMember">Returns whether a peer is a member.</param>
internal sealed class Alternatives(
    IEnumerable<CircuitGate> gates, PeerId self, NodeClock clock, FallbackSettings bounds, Func<PeerId, bool> isMember)
    : IStandIns
{
    // A message joins a stand-in's backlog after this fraction of max-queue-time, or after half of its expiry.
    private const int WaitDivisor = 10;

    private volatile MessageStats _held = MessageStats.Nothing;

    /// <summary>The router's published status. Only <see cref="HeldMessages"/> sets it.</summary>
    public MessageStats Held { get => _held; set => _held = value; }

    /// <inheritdoc/>
    public long AgedOut { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The maximum number of redirected messages that a peer gets in one batch.</summary>
    public int Room { get; } = RedirectedShare.MessagesOf(bounds);

    /// <summary>The limit in bytes for one batch of redirected messages.</summary>
    public long RoomInBytes { get; } = bounds.Sizes.QueueBytes / RedirectedShare.Divisor;

    /// <summary>Returns a ranking of the healthy peers that accept messages and have room in their queue.</summary>
    public Ranking ForAnswers() => new(gates, clock, MayAnswer, IsBusy);

    /// <summary>Like <see cref="ForAnswers"/>, but only with the members.</summary>
    public Ranking ForMembers() => new(gates, clock, gate => isMember(gate.Peer.Id) && MayAnswer(gate), IsBusy);

    /// <summary>Returns whether only a member may answer for a peer. A learner may not have the data yet.</summary>
    public bool NeedsMember(PeerId addressee) => isMember(addressee);

    /// <summary>Returns a ranking of the healthy peers that can relay a message and have room in their queue.</summary>
    public Ranking ForRelays() => new(gates, clock, gate => gate.Peer.HasSession && MayAnswer(gate), HasBacklog);

    /// <inheritdoc/>
    public bool HasStandIn(PeerId addressee) => StandInsOf(addressee).Any();

    /// <summary>Returns whether any healthy peer can relay messages, even if its queue has no room just now.</summary>
    public bool HasRelayingPeer() => gates.Any(gate => gate.Peer.HasSession && IsStandIn(gate));

    /// <inheritdoc/>
    public bool HasStandInWithRoom(PeerId addressee) => StandInsOf(addressee).Any(gate => !IsBusy(gate));

    /// <summary>
    /// Returns whether to give a message to a stand-in now. That is final, so a message joins a backlog only when its
    /// own peer has stayed away for long, and never one of a more important class, which could pass it for ever.
    /// </summary>
    public bool ShouldTake(CircuitGate standIn, MessageTraits traits, TimeSpan waited)
    {
        if (traits.IsReserved && (standIn.Peer.Channel.OverfilledClasses & (1 << traits.Class.Index)) != 0)
            return false; // A call of SendAsync to the stand-in itself would wait too.
        var mayWait = waited < bounds.MaxQueueTime / WaitDivisor
            && (traits.Expiry is null || waited < traits.Expiry / 2);
        var stats = standIn.Peer.Counters.MessageStats;
        ReadOnlySpan<ClassStats> classes = [stats.Critical, stats.Normal, stats.Bulk];
        var (messages, bytes) = (0, 0L);
        foreach (var ahead in classes[..(traits.Class.Index + (mayWait ? 1 : 0))])
            (messages, bytes) = (messages + ahead.Waiting, bytes + ahead.WaitingBytes);
        return messages < Room && bytes < RoomInBytes;
    }

    /// <summary>Returns the candidates that can replace a peer, healthiest first.</summary>
    /// <remarks>A caller that got only healthy peers would never call the others, and they could not recover.</remarks>
    public IReadOnlyList<PeerId> Among(IEnumerable<CircuitGate> candidates, PeerId failed)
    {
        var others = candidates.Where(gate => gate.Peer.Id != failed && gate.Peer.Id != self).ToList();
        var healthy = Ranked(IsHealthy);
        var returning = Ranked(gate => !gate.IsProvenFaulty && gate.AwaitsCall());
        var suspected = Ranked(gate => healthy.Count == 0 && !gate.IsProvenFaulty && gate.Circuit.IsSuspected);
        return [.. healthy.Union(returning).Union(suspected).Select(gate => gate.Peer.Id)];

        IReadOnlyList<CircuitGate> Ranked(Predicate<CircuitGate> which) =>
            PeerHealth.Rank(others.FindAll(which), clock.Now);
    }

    /// <summary>Returns whether a peer is healthy and accepts messages.</summary>
    public bool IsStandIn(CircuitGate gate) => gate.Peer.TakesMessages && IsHealthy(gate);

    /// <summary>Returns whether a peer is a stand-in, and has room.</summary>
    // The share includes messages in flight. On a long link they alone can fill it, although the queue is empty.
    public bool MayAnswer(CircuitGate gate) =>
        IsStandIn(gate) && !(gate.Peer.Channel.IsShareFull && HasBacklog(gate));

    private IEnumerable<CircuitGate> StandInsOf(PeerId addressee) =>
        gates.Where(gate => IsStandIn(gate) && (isMember(gate.Peer.Id) || !NeedsMember(addressee)));

    private bool IsBusy(CircuitGate gate) => HasBacklog(gate) || gate.Peer.Channel.OverfilledClasses != 0;

    private bool HasBacklog(CircuitGate gate) =>
        gate.Peer.Counters.MessageStats is { Queued: var messages, QueuedBytes: var bytes }
        && (messages >= Room || bytes >= RoomInBytes);

    private bool IsHealthy(CircuitGate gate) =>
        gate.Peer.Id != self && !gate.IsRetired && gate.Circuit is { AdmitsFreely: true, IsSuspected: false };
}

/// <summary>Orders peers by their <see cref="HealthScore"/>, which is based on recent outcomes and latencies.</summary>
internal static class PeerHealth
{
    // Scores are rounded to two decimals. A moving average never forgets a failure completely, so without rounding a
    // peer that failed once long ago would still rank below an otherwise equal peer.
    private const int Digits = 2;

    /// <summary>
    /// Returns the healthiest peer first. Equally healthy peers are ordered by name, so that every node gets the same
    /// order.
    /// </summary>
    public static IReadOnlyList<CircuitGate> Rank(IReadOnlyCollection<CircuitGate> gates, TimeSpan now)
    {
        var reference = AdaptiveTimeout.MedianOf([.. gates.Select(gate => LatencyOf(gate, now)).OfType<TimeSpan>()]);
        return
        [
            .. gates
                .OrderByDescending(gate => Math.Round(Score(gate, reference, now), Digits))
                .ThenBy(gate => gate.Peer.Id.Value, StringComparer.Ordinal),
        ];
    }

    // The fastest kind of call or request counts, because peers may get different shares of the slow kinds. Pings
    // count only if there are no such answers.
    private static TimeSpan? LatencyOf(CircuitGate gate, TimeSpan now)
    {
        LatencyRecorder[] kinds = [gate.Latency, .. gate.Calls.Kinds.All];
        var ofCalls = kinds.Where(kind => kind.Calls.Answers > 0).Min(kind => kind.Typical);
        return Times.Earliest(ofCalls, gate.Peer.FastestAnswer(now)) ?? gate.Latency.Typical;
    }

    private static double Score(CircuitGate gate, TimeSpan reference, TimeSpan now)
    {
        var recent = gate.Average;
        return HealthScore.Of(
            1 - recent.Value,
            recent.Count,
            LatencyOf(gate, now),
            reference,
            gate.Latency.LastAnswer is { } at ? now - at : null);
    }
}
