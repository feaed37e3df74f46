using System.Text.Json;
using CretoAkka.Experiments.LongLinks;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Proxies;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.CutLinks;

/// <summary>Three processes behind proxies: a sender, a receiver, and a third member that reaches both.</summary>
internal sealed class Triangle : IAsyncDisposable
{
    private const string Sender = "node-a";
    private const string Receiver = "node-b";

    private static readonly string[] Names = [Sender, Receiver, "node-c"];

    private readonly LinkNetwork _network = new(Names, seed: 1);
    private readonly List<WorkerProcess> _processes = [];
    private readonly CancellationToken _cancellation;

    private Triangle(CancellationToken cancellation) => _cancellation = cancellation;

    /// <summary>Starts the processes with a profile, which is empty for the default settings.</summary>
    public static async Task<Triangle> StartAsync(string profile, bool detours, CancellationToken cancellation)
    {
        var triangle = new Triangle(cancellation);
        try
        {
            foreach (var name in Names)
            {
                var spec = triangle.SpecOf(name) with { Profile = profile, Detours = detours };
                triangle._processes.Add(await WorkerProcess.StartAsync(spec, cancellation));
            }
            return triangle;
        }
        catch
        {
            await triangle.DisposeAsync();
            throw;
        }
    }

    /// <summary>Declares all three nodes as members, with a session between each pair.</summary>
    public Task JoinAsync() => Task.WhenAll(_processes.Select(process => AskAsync(process, LoadWorker.Join)));

    public Task StartAsync(Load load) => AskAsync(_processes[0], JsonSerializer.Serialize(load));

    /// <summary>Stops the load, and returns the reading of the sender.</summary>
    public Task<LoadReading> StopAsync() => AskAsync(_processes[0], LoadWorker.Stop);

    public Task<LoadReading> ReadReceiverAsync() => AskAsync(_processes[1], LoadWorker.Read);

    /// <summary>Stops all frames between the sender and the receiver. The connections stay open.</summary>
    public void Cut()
    {
        _network[Sender, Receiver].Freeze();
        _network[Receiver, Sender].Freeze();
    }

    public async ValueTask DisposeAsync()
    {
        _network.Thaw(Sender);
        await Task.WhenAll(_processes.Select(process => process.DisposeAsync().AsTask()));
        await _network.DisposeAsync();
    }

    private Task<LoadReading> AskAsync(WorkerProcess process, string line) =>
        process.AskAsync<LoadReading>(line, _cancellation);

    private WorkerSpec SpecOf(string name) => new()
    {
        Name = name,
        Port = _network.Port(name),
        PublicPort = _network.PublicPort(name),
        Peers = [.. from other in Names where other != name select new PeerAddress(other, _network.PublicPort(other))],
    };
}
