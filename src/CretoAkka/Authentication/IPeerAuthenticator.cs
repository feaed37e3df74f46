namespace CretoAkka.Authentication;

/// <summary>
/// Proves the identity of this node to its peers, and verifies the identity of peers. Use an authenticator if peers
/// must not be able to impersonate each other. Implement this interface, or use the package
/// <c>CretoAkka.Authentication</c>.
/// </summary>
/// <remarks>
/// The authenticator is used only for the handshake of a session. After the handshake, each message carries an
/// authentication code, computed with a key that only the two nodes have. Implementations must be thread-safe, because
/// all circuits of a node share one instance. Any input from a peer may be forged. Set the authenticator in
/// <see cref="PeerCircuitsSetup.Authenticator"/>.
/// </remarks>
public interface IPeerAuthenticator
{
    /// <summary>
    /// A number that must change after the key of any peer was set or removed. Each session is then verified
    /// again, and stops while its key is not valid. Must be fast. The default, for fixed keys, is always 0.
    /// </summary>
    long KeysVersion => 0;

    /// <summary>
    /// Returns whether the key of a peer is known. A peer without a known key gets no session. Must be fast.
    /// </summary>
    bool Knows(PeerId peer);

    /// <summary>Signs bytes with the private key of this node.</summary>
    /// <param name="text">The bytes to sign. They already include the purpose and the addressee of the message.</param>
    /// <returns>The signature, at most 256 bytes.</returns>
    byte[] Sign(ReadOnlySpan<byte> text);

    /// <summary>Returns whether a signature was made by the peer. Must not throw, whatever the arguments are.</summary>
    bool Verify(PeerId peer, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature);

    /// <summary>Creates a key pair for one session.</summary>
    IKeyExchange BeginExchange();
}

/// <summary>
/// A key pair for one session. Each side combines its own private key with the other's public key, and both get the
/// same secret.
/// </summary>
/// <remarks>
/// An instance is used by a single circuit, never concurrently. Disposing it deletes the private key.
/// </remarks>
public interface IKeyExchange : IDisposable
{
    /// <summary>The public key, at most 256 bytes. It stays readable after disposal.</summary>
    ReadOnlyMemory<byte> PublicKey { get; }

    /// <summary>Computes the secret shared with the owner of the public key <paramref name="theirs"/>.</summary>
    /// <returns>
    /// The secret, or null if <paramref name="theirs"/> is not a valid public key or would make the secret guessable.
    /// </returns>
    byte[]? Agree(ReadOnlySpan<byte> theirs);
}
