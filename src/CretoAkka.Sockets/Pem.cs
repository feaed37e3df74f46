using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace CretoAkka.Sockets;

/// <summary>Reads PEM text, and refuses the damaged blocks that .NET would skip.</summary>
internal static class Pem
{
    private const string Begin = "-----BEGIN";

    /// <summary>Decodes a file, with or without a byte order mark.</summary>
    public static string TextOf(byte[] file)
    {
        using var reader = new StreamReader(new MemoryStream(file));
        return reader.ReadToEnd();
    }

    public static bool IsIn(string text) => text.Contains(Begin, StringComparison.Ordinal);

    /// <summary>Returns all certificates, in their order.</summary>
    /// <exception cref="CryptographicException">There is none, or a block is damaged.</exception>
    public static X509Certificate2Collection Certificates(string text)
    {
        if (!IsComplete(text))
            throw new CryptographicException("The file is cut off or damaged.");
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        return all.Count > 0 ? all : throw new CryptographicException("The file has no certificate in PEM format.");
    }

    private static bool IsComplete(ReadOnlySpan<char> text)
    {
        var unread = text.Count(Begin);
        for (; PemEncoding.TryFind(text, out var block); unread--)
            text = text[block.Location.End..];
        return unread == 0 && !text.TrimStart().StartsWith('-');
    }
}
