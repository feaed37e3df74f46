using System.Collections.Frozen;
using CretoAkka.Authentication;
using CretoAkka.Pbft.Signing;
using NSec.Cryptography;

namespace CretoAkka.Replicas.Signing;

/// <summary>
/// One party's private key and all public keys, loaded from files. A party signs for its clients with its own key,
/// because it could impersonate them anyway. Thread-safe.
/// </summary>
internal sealed class FileKeys : INodeKeys, IDisposable
{
    private readonly Key _own;
    private readonly FrozenDictionary<string, PublicKey> _public;

    /// <summary>Loads the keys.</summary>
    /// <param name="directory">The key directory.</param>
    /// <param name="self">The party whose private key is loaded.</param>
    /// <param name="members">The replicas.</param>
    /// <exception cref="KeyFileException">
    /// A key is missing or invalid, or this party's private and public keys do not match.
    /// </exception>
    public FileKeys(KeyDirectory directory, string self, IEnumerable<string> members)
    {
        var owners = members.Append(ClientNames.Outside).Distinct(StringComparer.Ordinal)
            .ToDictionary(name => name, directory.ReadPublic, StringComparer.Ordinal);
        _public = owners
            .SelectMany(owner => ClientNames.Of(owner.Key).Append(owner.Key)
                .Select(name => KeyValuePair.Create(name, owner.Value)))
            .ToFrozenDictionary(StringComparer.Ordinal);
        _own = directory.ReadPrivate(self);
        if (!_own.PublicKey.Equals(owners[self]))
        {
            _own.Dispose();
            throw new KeyFileException(
                $"{directory.PrivateOf(self)} and {directory.PublicOf(self)} do not belong together: expected the two "
                + "files of one key pair.");
        }
        RefuseTwins(directory, owners);
    }

    // If two replicas shared a key, its holder would have two votes.
    private void RefuseTwins(KeyDirectory directory, Dictionary<string, PublicKey> owners)
    {
        if (owners.GroupBy(owner => owner.Value).FirstOrDefault(same => same.Count() > 1) is not { } twins)
            return;
        _own.Dispose();
        throw new KeyFileException(
            $"{string.Join(" and ", twins.Select(owner => directory.PublicOf(owner.Key)))} have the same key: expected "
            + "a different key for each replica.");
    }

    /// <summary>The public key of this party, as 32 bytes.</summary>
    public byte[] OwnPublicKey => _own.PublicKey.Export(KeyBlobFormat.RawPublicKey);

    /// <inheritdoc/>
    public ISigner SignerOf(string id) => new Ed25519Signer(id, _own);

    /// <inheritdoc/>
    public IPeerAuthenticator AuthenticatorOf(string id, IEnumerable<string> peers) =>
        new Ed25519PeerAuthenticator(_own, peers.ToDictionary(peer => (PeerId)peer, peer => _public[peer]));

    /// <inheritdoc/>
    public bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        _public.TryGetValue(signer, out var key)
        && signature.Length == SignatureAlgorithm.Ed25519.SignatureSize
        && SignatureAlgorithm.Ed25519.Verify(key, message, signature);

    public void Dispose() => _own.Dispose();
}
