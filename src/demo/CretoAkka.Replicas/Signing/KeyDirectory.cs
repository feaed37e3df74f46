using System.Security.Cryptography;
using NSec.Cryptography;

namespace CretoAkka.Replicas.Signing;

/// <summary>
/// A directory of Ed25519 keys in standard PEM formats: <c>NAME.key</c> is the private key (PKCS 8), and
/// <c>NAME.pub</c> is the public key (SubjectPublicKeyInfo).
/// </summary>
internal sealed class KeyDirectory(string path)
{
    private static readonly SignatureAlgorithm Algorithm = SignatureAlgorithm.Ed25519;

    public string Path => path;

    /// <summary>The path of a private key.</summary>
    public string PrivateOf(string name) => System.IO.Path.Combine(path, name + ".key");

    /// <summary>The path of a public key.</summary>
    public string PublicOf(string name) => System.IO.Path.Combine(path, name + ".pub");

    /// <summary>The path of the marker file that records that a key has signed votes.</summary>
    public string MarkOf(string name) => System.IO.Path.Combine(path, name + ".voted");

    /// <summary>Returns the names that have a public key, in ordinal order.</summary>
    /// <exception cref="KeyFileException">There is no such directory.</exception>
    public IReadOnlyList<string> Names()
    {
        if (!Directory.Exists(path))
            throw Missing(path);
        return [.. Directory.GetFiles(path, "*.pub").Select(file => System.IO.Path.GetFileNameWithoutExtension(file))
            .Order(StringComparer.Ordinal)];
    }

    /// <summary>Generates a key pair for each name. Writes nothing if any of their files exists.</summary>
    /// <exception cref="KeyFileException">A key file or marker file already exists.</exception>
    public void Make(IReadOnlyCollection<string> names)
    {
        var taken = names.SelectMany(name => new[] { PrivateOf(name), PublicOf(name), MarkOf(name) })
            .FirstOrDefault(File.Exists);
        if (taken is not null)
            throw new KeyFileException($"{taken} exists, and keys are never overwritten. Choose another directory.");
        Directory.CreateDirectory(path);
        foreach (var name in names)
            Make(name);
    }

    /// <summary>Reads a private key.</summary>
    /// <exception cref="KeyFileException">The key is missing or invalid.</exception>
    public Key ReadPrivate(string name)
    {
        var blob = Read(PrivateOf(name));
        try
        {
            return Key.TryImport(Algorithm, blob, KeyBlobFormat.PkixPrivateKeyText, out var key)
                ? key!
                : throw new KeyFileException($"{PrivateOf(name)} is not a private Ed25519 key in PEM format.");
        }
        finally
        {
            CryptographicOperations.ZeroMemory(blob);
        }
    }

    /// <summary>Reads a public key.</summary>
    /// <exception cref="KeyFileException">The key is missing or invalid.</exception>
    public PublicKey ReadPublic(string name) =>
        PublicKey.TryImport(Algorithm, Read(PublicOf(name)), KeyBlobFormat.PkixPublicKeyText, out var key)
            ? key!
            : throw new KeyFileException($"{PublicOf(name)} is not a public Ed25519 key in PEM format.");

    private void Make(string name)
    {
        var exportable = new KeyCreationParameters { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };
        using var key = Key.Create(Algorithm, exportable);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var file = new FileStream(PrivateOf(name), options))
            file.Write(key.Export(KeyBlobFormat.PkixPrivateKeyText));
        File.WriteAllBytes(PublicOf(name), key.Export(KeyBlobFormat.PkixPublicKeyText));
    }

    private byte[] Read(string file) => File.Exists(file) ? File.ReadAllBytes(file) : throw Missing(file);

    private KeyFileException Missing(string what) => new($"{what} is missing. Create it with 'keys --out {path}'.");
}

/// <summary>A key file is missing, is invalid, or already exists. The message is one sentence.</summary>
internal sealed class KeyFileException(string message) : IOException(message);
