using System.Collections.Immutable;

namespace CretoAkka.Experiments.Workers;

/// <summary>A worker's first line of output, which reports its port.</summary>
internal sealed record WorkerReady(int Port);

/// <summary>The sender's state for one peer.</summary>
/// <param name="Timeout">The effective timeout, or null if there is none.</param>
/// <param name="Outstanding">Messages that were sent and not acknowledged.</param>
/// <param name="Queued">Messages waiting to be sent.</param>
internal sealed record PeerView(TimeSpan? Timeout, int Outstanding, int Queued)
{
    /// <summary>The value for a sender that keeps no state per peer.</summary>
    public static readonly PeerView Nothing = new(null, 0, 0);
}

/// <summary>A sender's memory at one moment.</summary>
/// <param name="At">The time of the sample.</param>
/// <param name="Heap">The size of the managed heap, in bytes.</param>
/// <param name="WorkingSet">The working set of the process, in bytes.</param>
internal sealed record MemorySample(TimeSpan At, long Heap, long WorkingSet);

/// <summary>A sender's state after a forced garbage collection.</summary>
/// <param name="Memory">The memory still in use.</param>
/// <param name="Peers">The state for each peer.</param>
/// <param name="Counts">The message counts for each peer.</param>
internal sealed record SenderSample(
    MemorySample Memory, ImmutableDictionary<string, PeerView> Peers, ImmutableDictionary<string, PeerCount> Counts);

/// <summary>A circuit of the sender changed.</summary>
/// <param name="At">The time of the change.</param>
/// <param name="Peer">The circuit's peer.</param>
/// <param name="Event">The name of the event type.</param>
internal sealed record CircuitChange(TimeSpan At, string Peer, string Event);

/// <summary>A sender's message counts for one peer.</summary>
/// <param name="Sent">Messages that were sent or accepted for sending.</param>
/// <param name="Refused">Messages that were refused.</param>
/// <param name="CriticalRefused">Refused messages that were critical.</param>
internal sealed record PeerCount(long Sent, long Refused, long CriticalRefused)
{
    public static readonly PeerCount Nothing = new(0, 0, 0);
}

/// <summary>A sender's final report.</summary>
/// <param name="Peers">The message counts for each peer.</param>
/// <param name="Changes">The circuit events, in order.</param>
/// <param name="Memory">Its memory over time, without forced collections.</param>
internal sealed record SenderReport(
    ImmutableDictionary<string, PeerCount> Peers,
    ImmutableArray<CircuitChange> Changes,
    ImmutableArray<MemorySample> Memory);

/// <summary>Confirms that a receiver has written its arrival log.</summary>
/// <param name="Arrivals">The number of entries.</param>
internal sealed record ReceiverReport(long Arrivals);

/// <summary>A replica's final report.</summary>
/// <param name="Sent">The number of requests sent.</param>
/// <param name="GivenUp">The number of requests that timed out without agreement.</param>
/// <param name="RoundTrips">
/// Round trips that bypass the circuits. The primary measures them to the healthy backup.
/// </param>
internal sealed record ReplicaReport(long Sent, long GivenUp, ImmutableArray<RoundTrip> RoundTrips)
{
    /// <summary>When its circuit to the first primary opened, or would have.</summary>
    public ImmutableArray<TimeSpan> Trips { get; init; } = [];

    /// <summary>When its circuits advised that the first primary had failed.</summary>
    public ImmutableArray<TimeSpan> Advice { get; init; } = [];

    /// <summary>The replica's view changes.</summary>
    public ImmutableArray<ViewChangeNote> Views { get; init; } = [];
}

/// <summary>The view that a replica is in or has moved to.</summary>
internal sealed record ViewReport(long View);

/// <summary>A round-trip time sample.</summary>
/// <param name="At">The time at which the ping was sent.</param>
/// <param name="Length">The time until the reply arrived.</param>
internal readonly record struct RoundTrip(TimeSpan At, TimeSpan Length);

/// <summary>A replica has changed its view.</summary>
/// <param name="At">The time of the change.</param>
/// <param name="View">The new view.</param>
/// <param name="HasBegun">True if the view has begun, false if the replica has only voted for it.</param>
internal readonly record struct ViewChangeNote(TimeSpan At, long View, bool HasBegun);
