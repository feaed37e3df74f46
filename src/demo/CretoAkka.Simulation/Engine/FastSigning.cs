using System.Buffers.Binary;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Simulation.Engine;

/// <summary>
/// Creates cheap, forgeable signatures. Real signatures would cost a hundred times as much as the rest of the
/// simulation. Simulated nodes only make forgeries that are meant to be detected.
/// </summary>
internal sealed class FastSigner(string id) : ISigner
{
    /// <inheritdoc/>
    public string Id => id;

    /// <summary>
    /// The signature length. It matches Ed25519, so that message sizes are realistic. The last 56 bytes are zero.
    /// </summary>
    internal const int Bytes = 64;

    /// <inheritdoc/>
    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        var signature = new byte[Bytes];
        BinaryPrimitives.WriteUInt64LittleEndian(signature, FastVerifier.Tag(id, message));
        return signature;
    }
}

/// <summary>Verifies the signatures of <see cref="FastSigner"/>.</summary>
internal sealed class FastVerifier : IVerifier
{
    public static readonly FastVerifier Instance = new();

    /// <inheritdoc/>
    public bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        signature.Length == FastSigner.Bytes
        && !signature[sizeof(ulong)..].ContainsAnyExcept((byte)0)
        && BinaryPrimitives.ReadUInt64LittleEndian(signature) == Tag(signer, message);

    // One multiplication and one shift per eight bytes. Changing any single byte changes the tag.
    internal static ulong Tag(string id, ReadOnlySpan<byte> message)
    {
        var tag = 0xCBF29CE484222325UL ^ (ulong)message.Length;
        foreach (var c in id)
            tag = Mix(tag, c);
        while (message.Length >= sizeof(ulong))
        {
            tag = Mix(tag, BinaryPrimitives.ReadUInt64LittleEndian(message));
            message = message[sizeof(ulong)..];
        }
        foreach (var b in message)
            tag = Mix(tag, b);
        return tag;
    }

    private static ulong Mix(ulong tag, ulong value)
    {
        var mixed = unchecked((tag ^ value) * 0x9E3779B97F4A7C15);
        return mixed ^ (mixed >> 32);
    }
}
