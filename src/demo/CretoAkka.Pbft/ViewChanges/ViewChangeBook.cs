using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.ViewChanges;

/// <summary>Keeps each replica's VIEW-CHANGE for its highest view. Earlier ones do not count.</summary>
internal sealed class ViewChangeBook(ReplicaGroup group, int self)
{
    private readonly SignedMessage?[] _highest = new SignedMessage?[group.Size];

    public SignedMessage? Of(int replica) => _highest[replica];

    public void Add(int replica, SignedMessage signed)
    {
        if (ViewOf(replica) < ((ViewChange)signed.Message).View)
            _highest[replica] = signed;
    }

    /// <summary>Whether a quorum has moved to this view or further.</summary>
    public bool HasQuorumFor(long view) =>
        Enumerable.Range(0, group.Size).Count(replica => ViewOf(replica) >= view) >= group.Quorum;

    /// <summary>
    /// A quorum of VIEW-CHANGEs for exactly this view: our own and the first others in group order. Null if there is no
    /// such quorum.
    /// </summary>
    public IReadOnlyList<SignedMessage>? QuorumFor(long view)
    {
        if (ViewOf(self) != view)
            return null;
        var others = Enumerable.Range(0, group.Size)
            .Where(replica => replica != self && ViewOf(replica) == view).Take(group.Quorum - 1).ToList();
        return others.Count == group.Quorum - 1
            ? [.. others.Append(self).Order().Select(replica => _highest[replica]!)]
            : null;
    }

    public SignedMessage? Find(Digest digest) =>
        _highest.FirstOrDefault(signed => signed?.ComputeDigest() == digest);

    private long ViewOf(int replica) => _highest[replica]?.Message is ViewChange change ? change.View : -1;
}

/// <summary>Validates VIEW-CHANGE and NEW-VIEW messages.</summary>
internal static class ViewChangeRules
{
    /// <summary>
    /// Whether a VIEW-CHANGE has valid certificates for its checkpoint and for all its prepared slots, which must lie
    /// between its watermarks. Does not verify the signature of the message itself.
    /// </summary>
    public static bool IsProven(
        ViewChange change, ReplicaGroup group, Watermarks marks, IVerifier verifier,
        Func<long, PreparedProof?> ownProofOf) =>
        marks.IsStableAt(change.Stable.Sequence)
        && change.Prepared.All(proof => proof.Sequence <= change.Stable.Sequence + marks.Window)
        && Certificates.IsValid(change.Stable, group, verifier)
        && change.Prepared.All(proof => Certificates.IsValid(proof, group, verifier, ownProofOf(proof.Sequence)));

    /// <summary>Whether a NEW-VIEW names exactly a quorum of different members of the group.</summary>
    public static bool HasQuorum(NewView message, ReplicaGroup group) =>
        message.Votes.Count == group.Quorum && message.Votes.All(vote => vote.Replica < group.Size);
}
