using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Groups;

/// <summary>
/// Validates certificates. Checks the vote count before the signatures, and stops at the first failure.
/// </summary>
public static class Certificates
{
    /// <summary>
    /// Whether exactly a quorum of distinct members signed COMMITs for this view, sequence number and batch.
    /// </summary>
    public static bool IsValid(CommittedSlot slot, ReplicaGroup group, IVerifier verifier) =>
        slot.Commits.Count == group.Quorum && AreValid(
            slot.Commits, group, verifier, signer => new Commit(signer, slot.View, slot.Sequence, slot.Digest));

    /// <summary>
    /// Whether exactly Q - 1 distinct backups of the view signed PREPAREs for this sequence number and batch.
    /// </summary>
    /// <param name="proof">The proof.</param>
    /// <param name="group">The replica group.</param>
    /// <param name="verifier">Knows the keys of the replicas.</param>
    /// <param name="known">A valid proof, whose signatures need no second check if it says the same.</param>
    public static bool IsValid(PreparedProof proof, ReplicaGroup group, IVerifier verifier, PreparedProof? known = null)
    {
        if (proof.Prepares.Count != group.Quorum - 1)
            return false;
        var primary = group.IndexOf(group.PrimaryOf(proof.View));
        return proof.Prepares.All(voucher => voucher.Replica != primary) && AreValid(
            proof.Prepares, group, verifier, signer => new Prepare(signer, proof.View, proof.Sequence, proof.Digest),
            known is not null && known with { Prepares = proof.Prepares } == proof ? known.Prepares : []);
    }

    /// <summary>
    /// Whether exactly a quorum of distinct members signed this checkpoint, or it is the initial checkpoint.
    /// </summary>
    public static bool IsValid(StableProof proof, ReplicaGroup group, IVerifier verifier) =>
        proof == StableProof.Beginning || (proof.Sequence > 0 && proof.Checkpoints.Count == group.Quorum && AreValid(
            proof.Checkpoints, group, verifier, signer => new Checkpoint(signer, proof.Sequence, proof.State)));

    // Vouchers must be in strictly ascending order, which guarantees that the replicas are distinct.
    private static bool AreValid(
        ValueList<Voucher> vouchers, ReplicaGroup group, IVerifier verifier, Func<string, ProtocolMessage> saidBy,
        ValueList<Voucher> verified = default)
    {
        var last = -1;
        foreach (var voucher in vouchers)
        {
            if (voucher.Replica <= last || voucher.Replica >= group.Size)
                return false;
            last = voucher.Replica;
        }

        return vouchers.Except(verified).All(voucher =>
        {
            var signer = group.Replicas[voucher.Replica];
            return verifier.Verify(signer, MessageCodec.Encode(saidBy(signer)), voucher.Signature.Span);
        });
    }
}
