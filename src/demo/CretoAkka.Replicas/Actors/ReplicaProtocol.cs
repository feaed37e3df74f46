using Akka.Actor;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Replicas.Actors;

/// <summary>The node-local messages and replies of the replica actor.</summary>
/// <remarks>
/// Akka's untrusted mode drops these messages if they come from another node, whichever serializer is used.
/// </remarks>
internal static class ReplicaProtocol
{
    /// <summary>A request of a local client.</summary>
    /// <param name="Request">Signed by the client.</param>
    /// <param name="ToAll">
    /// Whether to send to the backups too, because sending to the primary gave no result in time.
    /// </param>
    public sealed record Submit(SignedMessage Request, bool ToAll) : IPossiblyHarmful;

    /// <summary>A reply from any replica to a local client. Its signature is not verified yet.</summary>
    public sealed record Replied(SignedMessage Reply) : IPossiblyHarmful;

    /// <summary>
    /// Reports that a local client's request can no longer be executed. A request with a later timestamp was executed
    /// during an earlier incarnation of this node, whose clock was ahead.
    /// </summary>
    /// <param name="Request">The request.</param>
    /// <param name="Last">The timestamp of the later request.</param>
    /// <param name="IsNew">True if no replica has received the request. Otherwise it may have been executed.</param>
    public sealed record Overtaken(SignedMessage Request, long Last, bool IsNew) : IPossiblyHarmful;

    /// <summary>Asks for <see cref="ReplicaProgress"/>, which is cheap to compute.</summary>
    public sealed record GetProgress : IPossiblyHarmful
    {
        public static readonly GetProgress Instance = new();
    }

    /// <summary>A replica's mode and execution progress.</summary>
    /// <param name="Mode">Whether it votes.</param>
    /// <param name="Executed">The last sequence number that it executed.</param>
    /// <param name="ExecutedElsewhere">A sequence number that another correct replica has reached.</param>
    public sealed record ReplicaProgress(ReplicaMode Mode, long Executed, long ExecutedElsewhere) : IPossiblyHarmful;

    /// <summary>Asks for <see cref="ReplicaStatus"/>, which requires hashing the whole store.</summary>
    public sealed record GetStatus : IPossiblyHarmful
    {
        public static readonly GetStatus Instance = new();
    }

    /// <summary>A snapshot of a replica's protocol state.</summary>
    /// <param name="Replica">The replica's name.</param>
    /// <param name="Mode">Whether it votes.</param>
    /// <param name="View">Its view.</param>
    /// <param name="Executed">The last sequence number that it executed.</param>
    /// <param name="State">The digest of its state.</param>
    /// <param name="History">The digest of its execution history.</param>
    /// <param name="HasDiverged">Whether its state has ever differed from the quorum's, even if it matches now.</param>
    public sealed record ReplicaStatus(
        string Replica, ReplicaMode Mode, long View, long Executed, Digest State, Digest History,
        bool HasDiverged = false)
        : IPossiblyHarmful
    {
        /// <summary>False while the replica is still changing to the view.</summary>
        public bool InView { get; init; } = true;

        /// <summary>The sequence number of the last stable checkpoint.</summary>
        public long StableCheckpoint { get; init; }
    }
}
