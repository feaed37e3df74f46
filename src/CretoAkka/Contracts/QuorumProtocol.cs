using Akka.Actor;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Quorums;

/// <summary>
/// The events about the membership as a whole, and the command that reports evidence. Events are published on the event
/// stream. All messages are immutable.
/// </summary>
public static class QuorumProtocol
{
    /// <summary>An event about the membership. Subscribe to this type to get all of them.</summary>
    public interface IEvent : IPossiblyHarmful, INoSerializationVerificationNeeded;

    /// <summary>A new epoch has begun.</summary>
    /// <param name="Membership">The new membership.</param>
    public sealed record MembershipChanged(Membership Membership) : IEvent;

    /// <summary>
    /// More members are cut off than allowed. Either an operator overrode the limit, or the membership became smaller
    /// while peers were forced open or quarantined.
    /// </summary>
    /// <param name="Used">The total weight of the members that are cut off.</param>
    /// <param name="Limit">The maximum weight that may be cut off.</param>
    public sealed record BudgetExceeded(Int128 Used, Int128 Limit) : IEvent;

    /// <summary>
    /// So many members are silent that this node itself seems to be isolated. Until <see cref="LocalIsolationEnded"/>,
    /// no circuit opens automatically.
    /// </summary>
    public sealed record LocalIsolationSuspected : IEvent;

    /// <summary>
    /// This node no longer seems to be isolated, because enough members have acknowledged messages again.
    /// </summary>
    public sealed record LocalIsolationEnded : IEvent;

    /// <summary>
    /// The primary that <see cref="PeerCircuits.SetPrimary"/> named seems to have failed. This node suspects the
    /// primary, and so many other members report it that at least one of the reports comes from a correct member. This
    /// event is only advice: it proves nothing, and the safety of a protocol must not depend on it.
    /// </summary>
    /// <param name="Primary">The name of the primary.</param>
    /// <param name="View">The number of the view that the primary leads.</param>
    public sealed record PrimarySuspected(PeerId Primary, long View) : IEvent;

    /// <summary>
    /// A <see cref="PrimarySuspected"/> no longer holds, because too few members suspect the primary now, or because
    /// another view has begun.
    /// </summary>
    /// <param name="Primary">The name of the primary.</param>
    /// <param name="View">The number of the view that the primary leads, or led.</param>
    public sealed record PrimarySuspicionEnded(PeerId Primary, long View) : IEvent;

    /// <summary>
    /// Reports that a peer is proven faulty, as <see cref="PeerCircuits.ReportEvidence"/> does. The reply is
    /// <see cref="Circuits.CircuitProtocol.CommandTaken"/>.
    /// </summary>
    /// <param name="Peer">The peer that signed the proof. Report only a peer whose identity was authenticated.</param>
    /// <param name="Kind">The kind of fault.</param>
    /// <param name="Proof">Data that proves the fault to others. It is published but not checked.</param>
    public sealed record ReportEvidence(PeerId Peer, EvidenceKind Kind, object? Proof = null)
        : Peers.PeerProtocol.IPeerCommand;

    /// <summary>A peer was proven faulty, by the application or by its messages in an authenticated session.</summary>
    /// <param name="Peer">The signer of the proof.</param>
    /// <param name="Kind">The kind of fault.</param>
    /// <param name="Proof">
    /// Data that proves the fault to others. If the library found the fault in a session, this is a sentence that
    /// describes it.
    /// </param>
    /// <param name="IsQuarantined">
    /// Whether the peer is quarantined. If not, the isolation budget had no room, and the peer is only suspected.
    /// </param>
    public sealed record EvidenceReported(PeerId Peer, EvidenceKind Kind, object? Proof, bool IsQuarantined)
        : IEvent;

    /// <summary>More members are proven faulty than the protocol tolerates. Its guarantees no longer hold.</summary>
    /// <param name="Signers">All peers that are proven faulty.</param>
    /// <param name="Faulty">The weight of faulty members that the protocol tolerates.</param>
    public sealed record SafetyAlarm(IReadOnlyCollection<PeerId> Signers, Int128 Faulty) : IEvent;
}
