using System.Security.Cryptography;
using System.Text;
using CretoAkka.Pbft.Signing;

namespace CretoAkka.Pbft.Tests.Support;

/// <summary>Short signatures without a secret, for tests of the codec. The golden bytes contain them.</summary>
internal sealed class FastSigner(string id) : ISigner
{
    public string Id => id;

    public byte[] Sign(ReadOnlySpan<byte> message) => FastVerifier.Tag(id, message);
}

internal sealed class FastVerifier : IVerifier
{
    public static readonly FastVerifier Instance = new();

    // Setting up a key takes longer than using it.
    [ThreadStatic]
    private static Dictionary<string, IncrementalHash>? _keys;

    public bool Verify(string signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
        signature.SequenceEqual(Tag(signer, message));

    internal static byte[] Tag(string id, ReadOnlySpan<byte> message)
    {
        if (!(_keys ??= []).TryGetValue(id, out var hmac))
            _keys[id] = hmac = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(id));
        hmac.AppendData(message);
        return hmac.GetHashAndReset()[..8];
    }
}
