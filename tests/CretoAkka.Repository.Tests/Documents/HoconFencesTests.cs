using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using CretoAkka.Configuration;
using CretoAkka.Node.Commands;

namespace CretoAkka.Repository.Tests.Documents;

public sealed class HoconFencesTests : IDisposable
{
    // An example that has addresses and one of these is a whole file. So is one whose first line names a file.
    private static readonly string[] WholeFileKeys = ["creto.node", "members", "hostname"];

    // An excerpt leaves these things to the rest of its file.
    private static readonly string[] WarningsOfExcerpts = ["no section creto", "no creto.node", "no remote provider"];

    private readonly TemporaryDirectory _folder = new();

    public static TheoryData<Fence> Fences => [.. Pages.FencesIn("hocon")];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Fences))]
    public void An_example_is_accepted(Fence fence)
    {
        ArgumentNullException.ThrowIfNull(fence);
        var configuration = CretoConfiguration.Reference
            .WithText(WithCertificates(fence.Text), fence.ToString())
            .WithEnvironment(_ => null);

        Assert.Empty(configuration.Check().Select(problem => problem.Sentence));
        Assert.NotNull(configuration.ToConfig());
    }

    [Theory]
    [MemberData(nameof(Fences))]
    public void No_file_of_the_manual_gets_a_warning_from_config_check(Fence fence)
    {
        ArgumentNullException.ThrowIfNull(fence);
        var file = new FileInfo(Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.conf"));
        File.WriteAllText(file.FullName, WithCertificates(fence.Text));
        using var warnings = new StringWriter();

        new ConfigCommands().Check(file, TextWriter.Null, warnings);

        file.Delete();
        var isWholeFile = fence.Text.StartsWith("# ", StringComparison.Ordinal)
            || (fence.Text.Contains("address =", StringComparison.Ordinal) && WholeFileKeys.Any(fence.Text.Contains));
        Expect.None(warnings.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Where(warning => isWholeFile || !WarningsOfExcerpts.Any(warning.Contains)));
    }

    // The check reads the files that an example names.
    private string WithCertificates(string example)
    {
        if (!example.Contains("\"tls.crt\"", StringComparison.Ordinal))
            return example;
        using var key = ECDsa.Create();
        using var own = new CertificateRequest("CN=node-1.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        foreach (var name in (string[])["tls.crt", "tls.key", "ca.crt"])
        {
            File.WriteAllText(
                _folder[name], name == "tls.key" ? key.ExportPkcs8PrivateKeyPem() : own.ExportCertificatePem());
            example = example.Replace(name, _folder[name].Replace('\\', '/'), StringComparison.Ordinal);
        }
        return example;
    }
}
