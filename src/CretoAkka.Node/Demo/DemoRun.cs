using Akka.Configuration;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Demo;

/// <summary>Validates the options, runs the demo and returns its exit status.</summary>
/// <param name="options">The command-line options.</param>
/// <param name="console">The streams and terminal to use.</param>
/// <param name="store">Creates an empty store for the named replica.</param>
internal sealed class DemoRun(DemoOptions options, RunConsole console, Func<string, IStateMachine> store)
{
    /// <summary>A demo with healthy stores.</summary>
    public DemoRun(DemoOptions options, RunConsole console) : this(options, console, _ => new KeyValueStore())
    {
    }

    /// <summary>Runs until the duration elapses, the input ends, or the token is cancelled.</summary>
    /// <returns>0 if all checks passed, 1 if any failed, or 2 if the demo could not start.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        try
        {
            var configuration = DemoConfiguration.Load(options.Config);
            var settings = DemoConfiguration.SettingsOf(configuration, options.Config).ScaledTo(options.Duration);
            if (options.Tour != TourKind.None)
                settings = settings with { ViewTimeout = FaultTour.ViewTimeout };
            ConfigurationWarnings.Write(configuration, console.Error);
            using var input = RunInput.Open(options.Input, console.Input);
            using var ports = options.HttpPort is { } first
                ? HttpPorts.Take(first, Cluster.Size)
                : HttpPorts.TakeFree(Cluster.Size);
            var page = DemoDashboard.Of(configuration, ports.First, options);
            var session = new DemoSession(options, console, page, settings);
            return await session.RunAsync(store, ports, input, cancellation);
        }
        catch (PortTakenException e)
        {
            return Refuse($"{e.Message}; choose another port, or omit --http-port to use free ones.");
        }
        catch (Exception e) when (e is ConfigurationException or IOException or UnauthorizedAccessException)
        {
            return Refuse(e.Message);
        }
    }

    private int Refuse(string sentence)
    {
        console.Error.WriteLine($"error: {sentence}");
        return ExitStatus.Misuse;
    }
}
