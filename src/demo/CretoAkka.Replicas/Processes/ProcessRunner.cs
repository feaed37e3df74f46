using CretoAkka.Replicas.Loads;
using CretoAkka.Replicas.Output;
using CretoAkka.Replicas.Signing;
using Spectre.Console;

namespace CretoAkka.Replicas.Processes;

/// <summary>Implements the commands that set up, run and load-test standalone replicas.</summary>
/// <param name="terminal">The terminal for progress output, or null if there is none.</param>
internal sealed class ProcessRunner(IAnsiConsole? terminal) : IProcessCommands
{
    /// <summary>The name of the program once it is installed.</summary>
    public const string Program = "creto";

    /// <inheritdoc/>
    public int MakeKeys(DirectoryInfo directory, int replicas, TextWriter output, TextWriter error) => Try(error, () =>
    {
        var names = new ClusterFiles(replicas, ClusterFiles.DefaultPort, ClusterFiles.DefaultHttpPort).Names;
        new KeyDirectory(directory.ToString()).Make([.. names, ClientNames.Outside]);
        output.WriteLine(
            $"{directory}: keys of {string.Join(", ", names)}, and of clients. Each replica needs its own .key "
            + "file and all .pub files. Nobody else may read a .key file.");
    });

    /// <inheritdoc/>
    public int InitCluster(InitOptions options, TextWriter output, TextWriter error) => Try(error, () =>
    {
        var files = new ClusterFiles(options.Replicas, options.BasePort, options.HttpPort);
        files.Write(options.Out.ToString());
        foreach (var file in files.Names.Select(name => Path.Combine(options.Out.ToString(), name)))
            output.WriteLine($"{Program} replica --config {file}.conf");
    });

    /// <inheritdoc/>
    public Task<int> RunReplicaAsync(
        FileInfo config, TextWriter output, TextWriter error, CancellationToken cancellation) =>
        new ReplicaProcess(config, output, error).RunAsync(cancellation);

    /// <inheritdoc/>
    public Task<int> LoadAsync(
        LoadOptions options, TextWriter output, TextWriter error, CancellationToken cancellation) =>
        new LoadRun(options, terminal, output, error).RunAsync(cancellation);

    private static int Try(TextWriter error, Action act)
    {
        try
        {
            act();
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            error.WriteLine($"error: {e.Message}");
            return ExitStatus.Misuse;
        }
    }
}

/// <summary>The commands for standalone replica processes. Each returns the exit status.</summary>
internal interface IProcessCommands
{
    /// <summary>Generates the keys of the replicas and clients.</summary>
    int MakeKeys(DirectoryInfo directory, int replicas, TextWriter output, TextWriter error);

    /// <summary>Writes settings and keys of a group.</summary>
    int InitCluster(InitOptions options, TextWriter output, TextWriter error);

    Task<int> RunReplicaAsync(FileInfo config, TextWriter output, TextWriter error, CancellationToken cancellation);

    /// <summary>Runs a load test against a group.</summary>
    Task<int> LoadAsync(LoadOptions options, TextWriter output, TextWriter error, CancellationToken cancellation);
}

/// <summary>The options for generating a group's files.</summary>
/// <param name="Out">The output directory.</param>
/// <param name="Replicas">The number of replicas.</param>
/// <param name="BasePort">The first port of Akka.Remote.</param>
/// <param name="HttpPort">The first port of HTTP.</param>
internal sealed record InitOptions(DirectoryInfo Out, int Replicas, int BasePort, int HttpPort);
