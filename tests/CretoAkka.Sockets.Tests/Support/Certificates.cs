using System.Runtime.InteropServices;
using System.Text;

namespace CretoAkka.Sockets.Tests.Support;

/// <summary>The certificates of all tests. On Linux, this process trusts their authority.</summary>
[CollectionDefinition(nameof(Certificates))]
public sealed class Certificates : ICollectionFixture<Certificates>
{
    // A process reads its trusted authorities only once, but a runner may create this fixture for each test.
    private static readonly Lazy<Issued> Once = new(Issue);

    private readonly Issued _issued = Once.Value;

    /// <summary>Returns the settings that turn TLS on, with a certificate of the given kind.</summary>
    /// <remarks>Without the file of authorities, a node relies on those that the process trusts.</remarks>
    public string Tls(string kind, bool namesAuthority) => $"""

        {Tcp.Set($"enable-ssl = on, ssl.suppress-validation = {(OperatingSystem.IsLinux() ? "off" : "on")}")}
        {_issued.Settings[kind]}
        {(namesAuthority && OperatingSystem.IsLinux() ? Tcp.Set($"ssl.authority-file = \"{_issued.Authority}\"") : "")}

        """;

    private static Issued Issue()
    {
        var folder = Directory.CreateTempSubdirectory("creto-tls-");
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Delete(recursive: true);
        using var trusted = new Authority(folder.FullName);
        using var other = new Authority(folder.CreateSubdirectory("other").FullName);
        var authority = Path.Combine(folder.FullName, "trusted.pem");
        File.WriteAllText(authority, trusted.Pem);
        Dictionary<string, string> settings = new()
        {
            ["valid"] = trusted.Issue("valid", "127.0.0.1"),
            ["expired"] = trusted.Issue("expired", "127.0.0.1", isExpired: true),
            ["for another host"] = trusted.Issue("elsewhere", "other.example"),
            ["for servers only"] = trusted.Issue("server", "127.0.0.1", isForClients: false),
            ["untrusted"] = other.Issue("untrusted", "127.0.0.1"),
        };
        settings["missing"] = $"{settings["valid"]}\n{Tcp.Set("ssl.require-mutual-authentication = off")}";

        // OpenSSL does not see variables that are set through System.Environment.
        foreach (var (name, value) in trusted.Environment.Where(_ => OperatingSystem.IsLinux()))
            Assert.Equal(0, SetVariable(Encoding.UTF8.GetBytes($"{name}\0"), Encoding.UTF8.GetBytes($"{value}\0"), 1));
        return new(settings, authority);
    }

    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetVariable(byte[] name, byte[] value, int overwrite);

    private sealed record Issued(Dictionary<string, string> Settings, string Authority);
}

/// <summary>A test that needs its own certificate authority, or the process's list of open files.</summary>
internal sealed class LinuxTheoryAttribute : TheoryAttribute
{
    public LinuxTheoryAttribute() => Skip = OperatingSystem.IsLinux() ? null : "This test needs Linux.";

    public bool NeedsIPv6
    {
        get;
        set => (field, Skip) = (value, value && !Tcp.HasIPv6 ? "This test needs IPv6." : Skip);
    }
}
