namespace CretoAkka.Pbft.Signing;

/// <summary>Signs for one identity. Implementations are safe to call from any thread.</summary>
public interface ISigner
{
    /// <summary>The name of the signing replica or client.</summary>
    string Id { get; }

    /// <summary>
    /// Signs the exact bytes. The signature has at most <see cref="Messages.MessageLimits.Signature"/> bytes.
    /// </summary>
    byte[] Sign(ReadOnlySpan<byte> message);
}

/// <summary>
/// Verifies signatures with the public keys of replicas and clients. Unknown signers are rejected, so the set of keys
/// bounds the number of clients and the memory they use. Thread-safe; never throws.
/// </summary>
public interface IVerifier
{
    /// <summary>Whether <paramref name="signer"/> signed exactly these bytes. False for an unknown signer.</summary>
    bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature);
}
