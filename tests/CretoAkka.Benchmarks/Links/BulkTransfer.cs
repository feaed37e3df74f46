using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Benchmarks.Links;

/// <summary>
/// Sends bulk data between two new nodes over the <see cref="DelayedLink"/>, and critical messages at the same time.
/// </summary>
internal sealed class BulkTransfer(int megabytes, bool usesCircuit, string hocon)
{
    private const int ChunkBytes = 100_000;

    private static readonly TimeSpan CriticalInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentQueue<TimeSpan> _latencies = [];
    private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _chunks = megabytes * 1_000_000 / ChunkBytes;
    private int _receivedChunks;

    /// <summary>
    /// Returns the duration of the transfer, and the sorted one-way latencies of the critical messages.
    /// </summary>
    public async Task<(TimeSpan Duration, TimeSpan[] Latencies)> RunAsync()
    {
        var (sender, receiver) = (Start("a", DelayedLink.SenderPort), Start("b", DelayedLink.ReceiverPort));
        var address = receiver.ActorOf(Props.Create(() => new Sink(this)), "sink")
            .Path.ToStringWithAddress(receiver.Provider.DefaultAddress);
        var circuits = PeerCircuits.Get(sender);
        if (usesCircuit)
            circuits.AddPeer("b", address);
        var target = usesCircuit ? circuits.GetActor("b") : await sender.ActorSelection(address).ResolveOne(Limit);
        await target.Ask<string>("start", Limit);

        var clock = Stopwatch.StartNew();
        var critical = SendCriticalAsync(Send);
        for (var i = 0; i < _chunks; i++)
            await Send(new byte[ChunkBytes], MessageClass.Bulk);
        await _arrived.Task.WaitAsync(Limit);
        var duration = clock.Elapsed;
        await critical;
        await target.Ask<string>("end", Limit);
        await Task.WhenAll(sender.Terminate(), receiver.Terminate());
        return (duration, [.. _latencies.Order()]);

        ValueTask Send(object message, MessageClass kind)
        {
            if (usesCircuit)
                return circuits.SendAsync("b", message, new MessageTraits { Class = kind });
            target.Tell(message, ActorRefs.NoSender);
            return ValueTask.CompletedTask;
        }
    }

    private async Task SendCriticalAsync(Func<object, MessageClass, ValueTask> send)
    {
        using var timer = new PeriodicTimer(CriticalInterval);
        while (await timer.WaitForNextTickAsync() && !_arrived.Task.IsCompleted)
            await send(Stopwatch.GetTimestamp(), MessageClass.Critical);
    }

    // Both sides keep Akka's long heartbeat pause, because with plain Tell the heartbeats queue behind the bulk data.
    private ExtendedActorSystem Start(string name, int port)
    {
        var text = $$"""
            {{hocon}}
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 120s
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            """;
        var system = ActorSystem.Create(name, CretoConfiguration.Reference.WithText(text, name).ToConfig());
        PeerCircuits.Get(system);
        return (ExtendedActorSystem)system;
    }

    private void OnChunk()
    {
        if (++_receivedChunks == _chunks)
            _arrived.SetResult();
    }

    private sealed class Sink : ReceiveActor
    {
        public Sink(BulkTransfer transfer)
        {
            Receive<byte[]>(_ => transfer.OnChunk());
            Receive<long>(sent => transfer._latencies.Enqueue(Stopwatch.GetElapsedTime(sent)));
            Receive<string>(text => Sender.Tell(text));
        }
    }
}
