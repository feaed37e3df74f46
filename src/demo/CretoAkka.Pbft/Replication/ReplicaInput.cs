using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Replication;

/// <summary>An input to a replica.</summary>
public closed record ReplicaInput
{
    /// <summary>A frame arrived from an untrusted source.</summary>
    public sealed record ReceiveFrame(ReadOnlyMemory<byte> Frame) : ReplicaInput;

    /// <summary>An already decoded message arrived. Its signature is treated as unverified.</summary>
    public sealed record Receive(SignedMessage Message) : ReplicaInput;

    /// <summary>
    /// A clock tick. Required at least once per <see cref="ReplicaSettings.StatusInterval"/>. More frequent ticks only
    /// make the timers more precise.
    /// </summary>
    public sealed record Tick : ReplicaInput
    {
        /// <summary>The shared instance.</summary>
        public static readonly Tick Instance = new();
    }

    /// <summary>
    /// Another replica is reachable again. It is sent one STATUS and then requests what it is missing, so messages need
    /// not be kept for it during the outage.
    /// </summary>
    public sealed record PeerRecovered(string Replica) : ReplicaInput;

    /// <summary>
    /// Advice from outside the protocol that a view's primary is suspected, or no longer suspected. A replica that is
    /// waiting for a suspected primary starts a view change without waiting for its timer. Wrong advice can cause a
    /// view change, but never breaks agreement.
    /// </summary>
    /// <param name="View">The view. Advice about any view but the current one has no effect.</param>
    /// <param name="IsSuspected">Whether its primary seems to have failed.</param>
    public sealed record PrimarySuspected(long View, bool IsSuspected) : ReplicaInput;
}
