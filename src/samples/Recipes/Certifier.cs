using System.Security.Cryptography;
using CretoAkka;

namespace Recipes;

/// <summary>Collects the signatures of a quorum for a block. README.md explains it.</summary>
/// <param name="circuits">The circuits of this node, with the declared members.</param>
/// <param name="publicKeys">The key of each member, from <c>ExportSubjectPublicKeyInfo</c>.</param>
internal sealed class Certifier(PeerCircuits circuits, IReadOnlyDictionary<PeerId, byte[]> publicKeys)
{
    /// <summary>Returns the vote of a member that accepts a proposal.</summary>
    public static SignedVote Sign(Proposal proposal, ECDsa key) =>
        new(key.SignHash(SHA256.HashData(proposal.Block)));

    /// <summary>Returns the certificate: each signer with its vote.</summary>
    public Task<IReadOnlyDictionary<PeerId, SignedVote>> CertifyAsync(Proposal proposal)
    {
        var digest = SHA256.HashData(proposal.Block);
        return circuits.AskQuorum<SignedVote>(
            proposal, new() { CountsFrom = (member, vote) => IsSignedBy(member, digest, vote) });
    }

    // Votes are checked side by side, and a key object is not thread-safe.
    private bool IsSignedBy(PeerId member, byte[] digest, SignedVote vote)
    {
        using var key = ECDsa.Create();
        key.ImportSubjectPublicKeyInfo(publicKeys[member], out _);
        return key.VerifyHash(digest, vote.Signature);
    }
}

internal sealed record Proposal(byte[] Block);

internal sealed record SignedVote(byte[] Signature);
