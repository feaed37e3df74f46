using System.Security.Cryptography;
using System.Text;

namespace CretoAkka.Persistence;

/// <summary>
/// The checksum of a stored JSON object: a final field that holds the SHA-256 of all bytes before it. Because the
/// checksum is an ordinary JSON field, a release that does not know it can still read the object. Every later format
/// version must write the field in the same way.
/// </summary>
internal static class Checksum
{
    private const int Digits = 2 * SHA256.HashSizeInBytes;

    private static ReadOnlySpan<byte> Before => ",\"checksum\":\""u8;

    private static ReadOnlySpan<byte> After => "\"}"u8;

    /// <summary>Returns the JSON object with its checksum appended as the last field.</summary>
    public static byte[] Append(ReadOnlySpan<byte> json) => [.. json[..^1], .. Before, .. Of(json[..^1]), .. After];

    /// <summary>
    /// Returns whether the bytes end in a checksum that does not match. Returns false if there is no checksum.
    /// </summary>
    public static bool IsWrong(ReadOnlySpan<byte> json)
    {
        var content = json.Length - Before.Length - Digits - After.Length;
        return content > 0
            && json[content..].StartsWith(Before)
            && !json.Slice(content + Before.Length, Digits).SequenceEqual(Of(json[..content]));
    }

    private static byte[] Of(ReadOnlySpan<byte> content) =>
        Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(content)));
}
