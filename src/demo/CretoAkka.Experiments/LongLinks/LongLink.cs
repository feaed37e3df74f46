using System.Collections.Immutable;
using System.Text.Json;
using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Proxies;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.LongLinks;

/// <summary>Two processes, and a proxy between them that delays and limits each direction.</summary>
internal sealed class LongLink : IAsyncDisposable
{
    /// <summary>100 Mbit/s.</summary>
    public const double BytesPerSecond = 12_500_000;

    private const string SenderName = "node-a";
    private const string ReceiverName = "node-b";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxDrain = TimeSpan.FromMinutes(2);

    // The link buffers all frames in flight, so its queue is unbounded.
    private readonly LinkNetwork _network = new([SenderName, ReceiverName], seed: 1, maxFrames: int.MaxValue);
    private readonly CancellationToken _cancellation;
    private WorkerProcess? _sender;
    private WorkerProcess? _receiver;

    private LongLink(CancellationToken cancellation) => _cancellation = cancellation;

    /// <summary>Starts both processes with a profile, which is empty for the default settings.</summary>
    public static async Task<LongLink> StartAsync(string profile, TimeSpan roundTrip, CancellationToken cancellation)
    {
        var link = new LongLink(cancellation);
        try
        {
            link.SetRoundTrip(roundTrip);
            link._receiver = await WorkerProcess.StartAsync(link.SpecOf(ReceiverName, profile), cancellation);
            link._sender = await WorkerProcess.StartAsync(
                link.SpecOf(SenderName, profile) with { Peers = [link._receiver.Address] }, cancellation);
            return link;
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    public void SetRoundTrip(TimeSpan roundTrip) =>
        _network[SenderName, ReceiverName].Condition = _network[ReceiverName, SenderName].Condition =
            new() { Delay = roundTrip / 2, BytesPerSecond = BytesPerSecond };

    /// <summary>Starts a load, and returns the reading of the sender at that time.</summary>
    public Task<LoadReading> StartAsync(Load load) => AskAsync(_sender!, JsonSerializer.Serialize(load));

    /// <summary>
    /// Reads the receiver several times a second, until a condition holds for the first and the last reading.
    /// </summary>
    public async Task<ImmutableArray<LoadReading>> WatchAsync(Func<LoadReading, LoadReading, bool> isOver)
    {
        List<LoadReading> readings = [await AskAsync(_receiver!, LoadWorker.Read)];
        while (!isOver(readings[0], readings[^1]))
        {
            await Task.Delay(Interval, _cancellation);
            readings.Add(await AskAsync(_receiver!, LoadWorker.Read));
        }
        return [.. readings];
    }

    public Task<ImmutableArray<LoadReading>> WatchAsync(TimeSpan duration) =>
        WatchAsync((first, last) => last.At - first.At >= duration);

    /// <summary>Ends all loads, waits until everything has arrived, and returns the sender's last reading.</summary>
    public async Task<LoadReading> StopAsync()
    {
        var sender = await AskAsync(_sender!, LoadWorker.Stop);
        if (sender.Dropped == 0)
            await WatchAsync((first, last) => last.ReceivedBytes >= sender.SentBytes || last.At - first.At > MaxDrain);
        return await AskAsync(_sender!, LoadWorker.Read);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in new[] { _sender, _receiver }.OfType<WorkerProcess>())
            await process.DisposeAsync();
        await _network.DisposeAsync();
    }

    private Task<LoadReading> AskAsync(WorkerProcess process, string line) =>
        process.AskAsync<LoadReading>(line, _cancellation);

    private WorkerSpec SpecOf(string name, string profile) =>
        new() { Name = name, Port = _network.Port(name), PublicPort = _network.PublicPort(name), Profile = profile };
}
