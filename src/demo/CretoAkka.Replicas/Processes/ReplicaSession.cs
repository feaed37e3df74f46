using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.Json;
using Akka.Actor;
using CretoAkka.Clustering;
using CretoAkka.Configuration;
using CretoAkka.Dashboard.Http;
using CretoAkka.Core.Queues;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Signing;
using CretoAkka.Replicas.Storage;
using Serilog;

namespace CretoAkka.Replicas.Processes;

/// <summary>The lifecycle of a replica process after its settings have been validated.</summary>
internal sealed class ReplicaSession : IAsyncDisposable
{
    // Shutdown has 5 s in total, of which stopping the HTTP server may take 1 s.
    private static readonly TimeSpan LastWord = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan Farewell = TimeSpan.FromSeconds(3);

    private readonly ProcessSettings _settings;
    private readonly TextWriter _output;
    private readonly DurableReplica _replica;
    private readonly NodeSystem _system;
    private readonly TaskCompletionSource<string> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private string? _failure;

    /// <summary>Opens the store and starts the node, which sends nothing before <see cref="Join"/>.</summary>
    /// <exception cref="DiskException">The store cannot be used.</exception>
    public ReplicaSession(
        CretoConfiguration configuration, ProcessSettings settings, FileKeys keys, TextWriter output)
    {
        (_settings, _output) = (settings, TextWriter.Synchronized(output));
        var group = new ReplicaGroup(settings.Members.Keys);
        _replica = Open(group, keys);
        Node = new ReplicaNode(SpecOf(configuration, group, keys), new RunCounters());
        try
        {
            Node.StartWhereKnown();
        }
        catch (Exception e) when (e is not DiskException)
        {
            _replica.Dispose();
            throw new DiskException(Reason(e), e);
        }
        _system = Node.System!;

        // GetBaseException would stop at the first exception inside an AggregateException.
        string Reason(Exception e) => e switch
        {
            SocketException => $"Akka.Remote cannot listen at {settings.Members[settings.Name]}: {e.Message}",
            CryptographicException => $"Akka.Remote cannot load its TLS certificate: {e.Message}",
            { InnerException: { } inner } => Reason(inner),
            _ => $"Akka cannot start: {e.Message}",
        };
    }

    public ReplicaNode Node { get; }

    /// <summary>The lines to print at startup.</summary>
    public IEnumerable<string> Banner(string url) =>
    [
        $"{url}  ({_settings.Name}; the others: {string.Join(
            ' ', _settings.Members.Where(m => m.Key != _settings.Name).Select(m => $"{m.Key} at {m.Value}"))})",
        $"page:     {url}{NodeHttp.CircuitsPath}"
            + (_settings.IsPagePublic ? "" : $"#token={Tokens.ForReading(_system.Circuits!.Settings.Dashboard)}"),
        $"data:     {FileOf(_settings)}",
        "ends:     with Ctrl-C or SIGTERM",
    ];

    /// <summary>Starts communicating with the other replicas.</summary>
    public void Join()
    {
        _system.Join();
        if (_settings.UsesCluster)
            ClusterSensor.Start(_system.Actors, new ClusterSensorOptions
            {
                Name = node => NameAt(node.Address),
                AddsPeers = false,
                DeclaresMembers = false,
            });
    }

    /// <summary>Waits for cancellation or for a fatal failure.</summary>
    /// <returns>One sentence that describes the failure, or null if cancelled.</returns>
    public async Task<string?> EndAsync(CancellationToken cancellation)
    {
        var ended = await Task.WhenAny(
            Task.Delay(Timeout.Infinite, cancellation), _failed.Task, _system.ActorEnded, _system.Terminated);
        return _failure = cancellation.IsCancellationRequested ? null
            : ended == _failed.Task ? await _failed.Task
            : CoordinatedShutdown.Get(_system.Actors).ShutdownReason is null && ended == _system.ActorEnded
                ? $"the actor {await _system.ActorEnded} has stopped, and the replica cannot run without it."
            : "the actor system has stopped unexpectedly.";
    }

    /// <summary>Stops the node and accounts for the messages that were still queued for peers.</summary>
    public async Task<ReplicaSummary> StopAsync()
    {
        var (circuits, status) = (_system.Circuits, await LastStatusAsync());
        try
        {
            await Node.DisposeAsync().AsTask().WaitAsync(Farewell);
        }
        catch (TimeoutException)
        {
            await _system.AbortAsync();
        }
        var messages = _settings.Members.Keys.Where(name => name != _settings.Name)
            .Select(peer => circuits.GetMessages(peer).Ledger)
            .Aggregate(default(PendingLedger), (sum, one) => sum + one);
        return new ReplicaSummary(_settings.Name, status?.Executed, messages, HasFailed: _failure is not null);
    }

    // A replica whose disk has failed no longer responds.
    private async Task<ReplicaProtocol.ReplicaStatus?> LastStatusAsync()
    {
        try
        {
            return await _system.StatusAsync().WaitAsync(LastWord);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        _replica.Dispose();
    }

    private DurableReplica Open(ReplicaGroup group, FileKeys keys)
    {
        var name = _settings.Name;
        var opening = new DiskOpening(
            FileOf(_settings),
            new DiskOwner(name, keys.OwnPublicKey),
            new VoteMark(new KeyDirectory(_settings.Keys).MarkOf(name), name),
            TimeProvider.System);
        var settings = ReplicaSettings.Default with
        {
            ViewTimeout = _settings.ViewTimeout, StatusInterval = _settings.ViewTimeout / 2,
            MaxInFlight = _settings.MaxInFlight,
        };
        var replica = DurableReplica.Open(
            opening, group, settings, keys.SignerOf(name), keys,
            e => _failed.TrySetResult(e.Message),
            () => _output.WriteLine($"votes:    {name} votes again: none of its lost votes can matter now"),
            out var whyLost);
        if (whyLost is not null)
            Log.ForContext("LogSource", name).Warning("{Sentence:l}", whyLost);
        return replica;
    }

    private NodeSpec SpecOf(CretoConfiguration configuration, ReplicaGroup group, FileKeys keys) => new()
    {
        Name = _settings.Name,
        SharedSystem = ProcessConfiguration.SystemName,
        Listen = _settings.Members[_settings.Name],
        Addresses = _settings.Members,
        Config = configuration.ToConfig(),
        Overlay = ProcessConfiguration.ClusterOf(_settings),
        Group = group,
        Keys = keys,
        Ledger = new Ledger(),
        Gateway = new GatewaySettings(),
        Replica = _ => _replica.Next(),
        Desk = new ReplyDesk(ClientNames.Of(ClientNames.Outside)),
        Registry = global::Prometheus.Metrics.NewCustomRegistry(),
        OnEvent = static _ => { },
    };

    private PeerId? NameAt(Address address)
    {
        foreach (var (name, at) in _settings.Members)
        {
            if (at.Host == address.Host && at.Port == address.Port)
                return name;
        }
        return null;
    }

    private static string FileOf(ProcessSettings settings) => Path.Combine(settings.Data, "votes.db");
}

/// <summary>How a replica's process ended.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Executed">The last executed sequence number, or null if the replica did not respond.</param>
/// <param name="Messages">The outcomes of all messages sent to peers.</param>
/// <param name="HasFailed">Whether a failure, such as a full disk, ended the replica.</param>
internal sealed record ReplicaSummary(string Node, long? Executed, PendingLedger Messages, bool HasFailed)
{
    /// <summary>Whether the replica ended on request, with no message pending and each counted exactly once.</summary>
    public bool IsOk => !HasFailed && Messages.Balances && Messages.Pending == 0;

    /// <summary>Formats the summary as one line of JSON.</summary>
    public string ToJson() => JsonSerializer.Serialize(new
    {
        node = Node,
        executed = Executed,
        accepted = Messages.Accepted,
        delivered = Messages.Delivered,
        superseded = Messages.Superseded,
        expired = Messages.Expired,
        overflowed = Messages.Overflowed,
        forwarded = Messages.Forwarded,
        exhausted = Messages.Exhausted,
        removed = Messages.Removed,
        shutDown = Messages.ShutDown,
        pending = Messages.Pending,
        result = IsOk ? "ok" : "failed",
    });
}
