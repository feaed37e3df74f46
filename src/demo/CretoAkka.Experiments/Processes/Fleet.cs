using CretoAkka.Experiments.Proxies;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.Processes;

/// <summary>A sender and three receivers in processes of their own: four nodes, of which one may be faulty.</summary>
internal sealed class Fleet : IAsyncDisposable
{
    /// <summary>The receiver that becomes faulty.</summary>
    public const string Victim = "node-b";

    /// <summary>The receivers that stay healthy.</summary>
    public static readonly IReadOnlyList<string> Healthy = ["node-c", "node-d"];

    private const string SenderName = "node-a";

    private readonly Dictionary<string, WorkerProcess> _receivers = [];
    private readonly LinkNetwork? _network;
    private readonly bool _usesSockets;
    private WorkerProcess? _sender;

    private Fleet(LinkNetwork? network, bool usesSockets) => (_network, _usesSockets) = (network, usesSockets);

    public WorkerProcess Sender => _sender!;

    /// <summary>The link from the sender to the victim. Available only if the fleet uses proxies.</summary>
    public DirectedLink ToVictim => _network![SenderName, Victim];

    /// <summary>Gets a receiver by name.</summary>
    public WorkerProcess this[string name] => _receivers[name];

    /// <summary>Starts the processes; the sender does not send yet.</summary>
    /// <param name="way">The sending method.</param>
    /// <param name="seed">The random seed of the proxies, or null to connect without proxies.</param>
    /// <param name="usesSockets">Whether the nodes use the socket transport.</param>
    /// <param name="cancellation">Cancels the startup.</param>
    public static async Task<Fleet> StartAsync(Way way, int? seed, bool usesSockets, CancellationToken cancellation)
    {
        var fleet = new Fleet(seed is { } s ? new LinkNetwork([SenderName, Victim, .. Healthy], s) : null, usesSockets);
        try
        {
            await fleet.StartReceiversAsync(cancellation);
            fleet._sender = await WorkerProcess.StartAsync(
                fleet.SpecOf(SenderName) with
                {
                    Way = way,
                    Peers = [.. fleet._receivers.Values.Select(receiver => receiver.Address)],
                },
                cancellation);
            return fleet;
        }
        catch
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <summary>Restarts the victim on the same port. The old process must have exited.</summary>
    public async Task RestartVictimAsync(CancellationToken cancellation)
    {
        var port = _receivers[Victim].Address.Port;
        await _receivers[Victim].DisposeAsync();
        _receivers[Victim] = await WorkerProcess.StartAsync(SpecOf(Victim) with { Port = port }, cancellation);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_sender is not null)
            await _sender.DisposeAsync();
        await Task.WhenAll(_receivers.Values.Select(receiver => receiver.DisposeAsync().AsTask()));
        if (_network is not null)
            await _network.DisposeAsync();
    }

    private async Task StartReceiversAsync(CancellationToken cancellation)
    {
        var starting = Healthy.Prepend(Victim)
            .ToDictionary(name => name, name => WorkerProcess.StartAsync(SpecOf(name), cancellation));
        // Record every process that started even if another fails, so that none is left running.
        await Task.WhenAll(starting.Values).ContinueWith(
            static _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        foreach (var (name, start) in starting.Where(pair => pair.Value.IsCompletedSuccessfully))
            _receivers[name] = await start;
        await Task.WhenAll(starting.Values);
    }

    private WorkerSpec SpecOf(string name) => new()
    {
        Name = name,
        Port = _network?.Port(name) ?? 0,
        PublicPort = _network?.PublicPort(name),
        UsesSockets = _usesSockets,
    };
}
