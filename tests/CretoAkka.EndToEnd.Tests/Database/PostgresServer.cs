using System.Diagnostics;

namespace CretoAkka.EndToEnd.Tests.Database;

/// <summary>A test that needs PostgreSQL's server, from Debian's package <c>postgresql</c>.</summary>
/// <remarks>The test is skipped if the server is missing. With CI=true it fails instead.</remarks>
internal sealed class PostgresTheoryAttribute : TheoryAttribute
{
    public PostgresTheoryAttribute()
    {
        if (PostgresServer.Programs is null && Environment.GetEnvironmentVariable("CI") != "true")
            Skip = "PostgreSQL is not installed (Debian: apt-get install postgresql).";
    }
}

/// <summary>A PostgreSQL server of a test's own. It listens only on a socket file in a temporary folder.</summary>
internal sealed class PostgresServer : IAsyncDisposable
{
    private const string Debian = "/usr/lib/postgresql";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("creto-");
    private ChildProcess? _server;

    /// <summary>The folder of the server's programs. Null if there is none.</summary>
    public static string? Programs { get; } = OperatingSystem.IsWindows() ? null
        : Path.GetDirectoryName(Promtool.OnPath("initdb"))
            ?? (Directory.Exists(Debian) ? Directory.GetDirectories(Debian) : [])
                .Select(version => Path.Combine(version, "bin"))
                .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));

    public string ConnectionString => $"Host={_folder.FullName};Username=test;Database=postgres";

    public async Task StartAsync()
    {
        if (!OperatingSystem.IsWindows())
            _folder.UnixFileMode = (UnixFileMode)0b111_111_111; // The server may run as another user.
        await using var init = Run("initdb", "--username=test", "--auth=trust", "--no-sync");
        Assert.True(await init.ExitAsync() == 0, init.AllOutput);
        _server = Run("postgres", "-k", _folder.FullName, "-c", "listen_addresses=", "-c", "lc_messages=C");
        await _server.SaysAsync("ready to accept connections");
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is { HasExited: false })
        {
            _server.Interrupt(); // A server that is killed leaves its shared memory behind.
            await _server.ExitAsync();
        }
        await (_server?.DisposeAsync() ?? default);
        _folder.Delete(recursive: true);
    }

    private ChildProcess Run(string program, params string[] arguments) => new(
        Path.Combine(Programs ?? throw new FileNotFoundException("PostgreSQL is not installed."), program),
        ["-D", Path.Combine(_folder.FullName, "data"), .. arguments],
        Configure);

    private void Configure(ProcessStartInfo start)
    {
        start.WorkingDirectory = _folder.FullName;
        if (Environment.IsPrivilegedProcess)
            start.UserName = "nobody"; // PostgreSQL refuses to run as root.
    }
}
