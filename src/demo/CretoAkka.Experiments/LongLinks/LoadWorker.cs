using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;

namespace CretoAkka.Experiments.LongLinks;

/// <summary>
/// A process at one end of a link. It starts a <see cref="Load"/> for each input line that describes one, answers every
/// line with a <see cref="LoadReading"/>, and exits when the input ends.
/// </summary>
internal sealed class LoadWorker(WorkerSpec spec, TextReader input, TextWriter output)
{
    /// <summary>Asks for a reading.</summary>
    public const string Read = "read";

    /// <summary>Ends all loads.</summary>
    public const string Stop = "stop";

    /// <summary>Adds all peers, and declares them as members.</summary>
    public const string Join = "join";

    private const int MaxResolveAttempts = 5;

    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ResolveRetryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(5);

    private readonly ConcurrentQueue<TimeSpan> _latencies = new();
    private readonly Lock _gapLock = new();
    private readonly List<Task> _loads = [];
    private volatile bool _isStopping;
    private TimeSpan? _lastArrival;
    private TimeSpan _longestGap;
    private long _sentBytes;
    private long _receivedBytes;

    // Includes the gap that has not ended yet.
    private TimeSpan LongestGap => MachineClock.Now - _lastArrival is { } gap && gap > _longestGap ? gap : _longestGap;

    public async Task<int> RunAsync()
    {
        var layers = CretoConfiguration.Reference;
        if (spec.Detours)
            layers = layers.WithText("creto { session.detours = on, quorum.fault-model = crash }", "detours");
        var profile = (spec.Profile is { Length: > 0 } name ? layers.WithProfile(name) : layers).ToConfig();
        var system = ActorSystem.Create(spec.Name, WorkerConfig.Of(spec).WithFallback(profile));
        try
        {
            var circuits = PeerCircuits.Get(system);
            system.ActorOf(Props.Create(() => new Sink(Count)), SinkActor.Name);
            await WriteAsync(new WorkerReady(0));
            while (await input.ReadLineAsync() is { } line)
            {
                if (line == Stop)
                    await StopAsync();
                else if (line == Join)
                    DeclareMembers(circuits);
                else if (line != Read)
                    _loads.Add(await StartAsync(JsonSerializer.Deserialize<Load>(line)!, circuits));
                await WriteAsync(Reading(circuits));
            }
            await StopAsync();
        }
        finally
        {
            await system.Terminate();
        }
        return 0;
    }

    // A stamped message begins with the time at which it was sent. The others begin with zeros.
    private void Count(byte[] message)
    {
        if (BitConverter.ToInt64(message) is not 0 and var stamp)
        {
            _latencies.Enqueue(MachineClock.Now - TimeSpan.FromTicks(stamp));
            lock (_gapLock)
                (_longestGap, _lastArrival) = (LongestGap, MachineClock.Now);
        }
        Interlocked.Add(ref _receivedBytes, message.Length);
    }

    private TimeSpan TakeLongestGap()
    {
        lock (_gapLock)
        {
            (var gap, _longestGap) = (LongestGap, TimeSpan.Zero);
            return gap;
        }
    }

    private void DeclareMembers(PeerCircuits circuits)
    {
        circuits.SetMembership(1, [spec.Name, .. spec.Peers.Select(peer => (PeerId)peer.Name)]);
        foreach (var peer in spec.Peers)
            circuits.AddPeer(peer.Name, peer.Path);
    }

    private async Task<Task> StartAsync(Load load, PeerCircuits circuits)
    {
        var peer = spec.Peers[0];
        var traits = new MessageTraits { Class = load.IsBulk ? MessageClass.Bulk : MessageClass.Normal };
        var target = await ResolveAsync(circuits.ActorSystem.ActorSelection(peer.Path));
        if (load.Method != SendMethod.Tell)
            circuits.AddPeer(peer.Name, peer.Path);
        return Task.Run(() => SendAsync(load, message =>
        {
            if (load.Method == SendMethod.SendAsync)
                return circuits.SendAsync(peer.Name, message, traits);
            if (load.Method == SendMethod.Send)
                circuits.Send(peer.Name, message, traits);
            else
                target.Tell(message, ActorRefs.NoSender);
            return ValueTask.CompletedTask;
        }));
    }

    // The first connection of two cold processes can time out, and Akka then reports the actor as missing.
    private static async Task<IActorRef> ResolveAsync(ActorSelection target)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await target.ResolveOne(ResolveTimeout);
            }
            catch (ActorNotFoundException) when (attempt < MaxResolveAttempts)
            {
                await Task.Delay(ResolveRetryDelay);
            }
        }
    }

    private async Task SendAsync(Load load, Func<byte[], ValueTask> send)
    {
        var (start, message) = (MachineClock.Now, new byte[load.Bytes]);
        for (var sent = 0L; sent < load.Count && !_isStopping; sent++)
        {
            while (sent > (MachineClock.Now - start).TotalSeconds * load.PerSecond)
                await Task.Delay(Tick);
            if (load.IsStamped)
                BitConverter.TryWriteBytes(message = new byte[load.Bytes], MachineClock.Now.Ticks);
            await send(message);
            Interlocked.Add(ref _sentBytes, load.Bytes);
        }
    }

    private async Task StopAsync()
    {
        _isStopping = true;
        await Task.WhenAll(_loads);
        _loads.Clear();
        _isStopping = false;
    }

    private LoadReading Reading(PeerCircuits circuits)
    {
        var latencies = ImmutableArray.CreateBuilder<TimeSpan>();
        while (_latencies.TryDequeue(out var latency))
            latencies.Add(latency);
        var peer = spec.Peers.IsEmpty ? spec.Name : spec.Peers[0].Name;
        var ledger = circuits.GetMessages(peer).Ledger;
        return new(
            MachineClock.Now,
            Interlocked.Read(ref _sentBytes),
            Interlocked.Read(ref _receivedBytes),
            ledger.Ended - ledger.Delivered + ledger.Refused,
            circuits.GetStats(peer).Trips,
            latencies.ToImmutable())
        {
            LongestGap = TakeLongestGap(),
        };
    }

    private async Task WriteAsync<T>(T answer)
    {
        await output.WriteLineAsync(JsonSerializer.Serialize(answer));
        await output.FlushAsync();
    }

    private sealed class Sink : ReceiveActor
    {
        public Sink(Action<byte[]> count) => Receive(count);
    }
}

/// <summary>How messages are sent.</summary>
internal enum SendMethod
{
    Tell,
    Send,
    SendAsync,
}

/// <summary>A stream of messages of one size.</summary>
/// <param name="Method">How they are sent.</param>
/// <param name="Bytes">The size of each.</param>
/// <param name="PerSecond">The highest rate.</param>
internal sealed record Load(SendMethod Method, int Bytes, double PerSecond)
{
    public long Count { get; init; } = long.MaxValue;

    public bool IsBulk { get; init; }

    /// <summary>Whether the receiver measures how long each message took.</summary>
    public bool IsStamped { get; init; }
}

/// <summary>The totals of one process, and the latencies of the stamped messages since its last reading.</summary>
internal sealed record LoadReading(
    TimeSpan At, long SentBytes, long ReceivedBytes, long Dropped, long Trips, ImmutableArray<TimeSpan> Latencies)
{
    /// <summary>The longest time without a stamped message since the last reading.</summary>
    public TimeSpan LongestGap { get; init; }
}
