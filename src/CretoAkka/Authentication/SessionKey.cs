using System.Security.Cryptography;

namespace CretoAkka.Authentication;

/// <summary>
/// A secret that both sides of a session share, for one kind of message in one direction. Thread-safe.
/// </summary>
internal sealed class SessionKey(byte[] key)
{
    /// <summary>The length of a key, in bytes.</summary>
    public const int Length = 32;

    /// <summary>
    /// The length of an authentication code, in bytes: half of the computed hash, as RFC 2104 allows.
    /// </summary>
    public const int CodeLength = 16;

    /// <summary>Writes the authentication code of a message into <paramref name="code"/>.</summary>
    public void Code(ReadOnlySpan<byte> message, Span<byte> code)
    {
        Span<byte> whole = stackalloc byte[HMACSHA256.HashSizeInBytes];
        HMACSHA256.HashData(key, message, whole);
        whole[..CodeLength].CopyTo(code);
    }

    /// <summary>
    /// Returns whether a code belongs to the message. Compares in constant time, so that the duration reveals nothing.
    /// </summary>
    public bool Matches(ReadOnlySpan<byte> message, ReadOnlySpan<byte> code)
    {
        Span<byte> expected = stackalloc byte[CodeLength];
        Code(message, expected);
        return CryptographicOperations.FixedTimeEquals(expected, code);
    }
}

/// <summary>
/// The keys of one session. Each kind of message has its own key, so that a message of one kind cannot be passed off as
/// another kind.
/// </summary>
/// <param name="Frames">Authenticates the frames that the opener sends.</param>
/// <param name="Acknowledgements">Authenticates the acknowledgements that the receiver sends.</param>
/// <param name="Reports">Authenticates the opener's reports about failing peers and the primary.</param>
/// <param name="Detours">Authenticates the hops of detours that begin at the opener.</param>
internal sealed record SessionKeys(
    SessionKey Frames, SessionKey Acknowledgements, SessionKey Reports, SessionKey Detours);
