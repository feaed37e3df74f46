using System.Collections.Concurrent;
using System.Globalization;
using NSec.Cryptography;

namespace CretoAkka.Authentication;

/// <summary>
/// Authenticates peers by their Ed25519 keys, and derives a fresh key for each session by X25519. Thread-safe.
/// </summary>
/// <remarks>
/// Assign an instance to <see cref="PeerCircuitsSetup.Authenticator"/> on every node. The nodes must know each other's
/// public keys in advance, just as they know the membership. While the node runs, change them with
/// <see cref="SetPublicKey"/> and <see cref="RemovePublicKey"/>.
/// </remarks>
/// <example>
/// <code>
/// var (privateKey, publicKey) = Ed25519PeerAuthenticator.CreateKeyPair();
/// var keys = new Dictionary&lt;PeerId, byte[]&gt; { ["node-1"] = publicKey }; // and those of the other nodes
/// var setup = new PeerCircuitsSetup { Authenticator = new Ed25519PeerAuthenticator(privateKey, keys) };
/// var system = ActorSystem.Create("node-1", BootstrapSetup.Create().And(setup));
/// </code>
/// </example>
public sealed class Ed25519PeerAuthenticator : IPeerAuthenticator, IDisposable
{
    private static readonly SignatureAlgorithm Algorithm = SignatureAlgorithm.Ed25519;

    private readonly ConcurrentDictionary<PeerId, PublicKey> _peers;
    private readonly Key _own;
    private readonly bool _ownsKey;
    private long _keysVersion;

    /// <summary>Creates an authenticator from keys as bytes.</summary>
    /// <param name="privateKey">The private key of this node: 32 bytes, as RFC 8032 defines it. It is copied.</param>
    /// <param name="publicKeys">The public key of each peer: 32 bytes. The list may include this node.</param>
    /// <exception cref="ArgumentException">
    /// A key has the wrong length or is not valid. The message names the key and the reason.
    /// </exception>
    public Ed25519PeerAuthenticator(
        ReadOnlySpan<byte> privateKey, IReadOnlyDictionary<PeerId, byte[]> publicKeys)
    {
        ArgumentNullException.ThrowIfNull(publicKeys);
        _peers = new(publicKeys.ToDictionary(pair => pair.Key, pair => PublicKeyOf(pair.Key, pair.Value)));
        _own = PrivateKeyOf(privateKey);
        _ownsKey = true;
    }

    /// <summary>Creates an authenticator from NSec keys. The private key stays in NSec's own memory.</summary>
    /// <param name="privateKey">
    /// The private key of this node. The caller disposes it, after the actor system has terminated.
    /// </param>
    /// <param name="publicKeys">The public key of each peer. The list may include this node.</param>
    /// <exception cref="ArgumentException">
    /// A key belongs to another algorithm than Ed25519. The message names the key.
    /// </exception>
    public Ed25519PeerAuthenticator(Key privateKey, IReadOnlyDictionary<PeerId, PublicKey> publicKeys)
    {
        ArgumentNullException.ThrowIfNull(privateKey);
        ArgumentNullException.ThrowIfNull(publicKeys);
        if (!Algorithm.Equals(privateKey.Algorithm))
            throw new ArgumentException("The private key is not an Ed25519 key.", nameof(privateKey));
        foreach (var (peer, key) in publicKeys)
        {
            if (!Algorithm.Equals(key?.Algorithm))
                throw new ArgumentException(
                    $"The public key of peer '{peer}' is not an Ed25519 key.", nameof(publicKeys));
        }
        _peers = new(publicKeys);
        _own = privateKey;
    }

    /// <inheritdoc/>
    public long KeysVersion => Volatile.Read(ref _keysVersion);

    /// <summary>
    /// Creates a new key pair for one node. Each key has 32 bytes. Keep the private key on that node, and give the
    /// public key to its peers.
    /// </summary>
    public static (byte[] PrivateKey, byte[] PublicKey) CreateKeyPair()
    {
        var exportable = new KeyCreationParameters { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };
        using var key = Key.Create(Algorithm, exportable);
        return (key.Export(KeyBlobFormat.RawPrivateKey), key.Export(KeyBlobFormat.RawPublicKey));
    }

    /// <summary>Adds or replaces the public key of a peer. The sessions that a replaced key has proved end.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="publicKey">Its public key: 32 bytes.</param>
    /// <exception cref="ArgumentException">The key has the wrong length or is not valid.</exception>
    public void SetPublicKey(PeerId peer, byte[] publicKey)
    {
        _peers[peer] = PublicKeyOf(peer, publicKey);
        Interlocked.Increment(ref _keysVersion);
    }

    /// <summary>Removes the public key of a peer. Its sessions stop at once, and it can open no new one.</summary>
    /// <param name="peer">The name of the peer.</param>
    /// <returns>Whether the peer had a key.</returns>
    public bool RemovePublicKey(PeerId peer)
    {
        var hadKey = _peers.TryRemove(peer, out _);
        Interlocked.Increment(ref _keysVersion);
        return hadKey;
    }

    /// <inheritdoc/>
    public bool Knows(PeerId peer) => _peers.ContainsKey(peer);

    /// <inheritdoc/>
    public byte[] Sign(ReadOnlySpan<byte> text) => Algorithm.Sign(_own, text);

    /// <inheritdoc/>
    public bool Verify(PeerId peer, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature) =>
        signature.Length == Algorithm.SignatureSize
        && _peers.TryGetValue(peer, out var key)
        && Algorithm.Verify(key, text, signature);

    /// <inheritdoc/>
    public IKeyExchange BeginExchange() => new X25519Exchange();

    /// <summary>
    /// Disposes the private key if the constructor received it as bytes; an NSec key is left to its owner. Call this
    /// after the actor system has terminated.
    /// </summary>
    public void Dispose()
    {
        if (_ownsKey)
            _own.Dispose();
    }

    private static Key PrivateKeyOf(ReadOnlySpan<byte> privateKey)
    {
        if (privateKey.Length != Algorithm.PrivateKeySize)
            throw new ArgumentException(
                Length("The private key", privateKey.Length, Algorithm.PrivateKeySize), nameof(privateKey));
        return Key.TryImport(Algorithm, privateKey, KeyBlobFormat.RawPrivateKey, out var key)
            ? key!
            : throw new ArgumentException("The private key is not a valid Ed25519 key.", nameof(privateKey));
    }

    private static PublicKey PublicKeyOf(PeerId peer, byte[]? publicKey)
    {
        var name = $"The public key of peer '{peer}'";
        if (publicKey?.Length != Algorithm.PublicKeySize)
            throw new ArgumentException(
                Length(name, publicKey?.Length ?? 0, Algorithm.PublicKeySize), nameof(publicKey));
        return PublicKey.TryImport(Algorithm, publicKey, KeyBlobFormat.RawPublicKey, out var key)
            ? key!
            : throw new ArgumentException($"{name} is not a valid Ed25519 key.", nameof(publicKey));
    }

    private static string Length(string name, int length, int expected) => string.Create(
        CultureInfo.InvariantCulture, $"{name} has {length} bytes; an Ed25519 key has {expected}.");
}

/// <summary>One X25519 key pair, for one session.</summary>
internal sealed class X25519Exchange : IKeyExchange
{
    private static readonly KeyAgreementAlgorithm Algorithm = KeyAgreementAlgorithm.X25519;

    private readonly Key _own = Key.Create(Algorithm);

    public X25519Exchange() => PublicKey = _own.Export(KeyBlobFormat.RawPublicKey);

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> PublicKey { get; }

    /// <inheritdoc/>
    public byte[]? Agree(ReadOnlySpan<byte> theirs)
    {
        if (theirs.Length != Algorithm.PublicKeySize
            || !NSec.Cryptography.PublicKey.TryImport(Algorithm, theirs, KeyBlobFormat.RawPublicKey, out var key))
            return null;
        // The secret is exported because the library derives the session's keys from it. It never leaves the process.
        var exportable = new SharedSecretCreationParameters
        {
            ExportPolicy = KeyExportPolicies.AllowPlaintextExport,
        };
        using var secret = Algorithm.Agree(_own, key!, exportable); // Null for a point of low order.
        return secret?.Export(SharedSecretBlobFormat.RawSharedSecret);
    }

    /// <inheritdoc/>
    public void Dispose() => _own.Dispose();
}
