using System.Diagnostics;
using Akka.Actor;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>Answers each read, at once or as its <see cref="Speed"/> says.</summary>
internal sealed class ReadReplica : ReceiveActor
{
    public ReadReplica(string name)
    {
        var (speed, random, watch, freeAt) = (Speed.Fast, new Random(name[0]), Stopwatch.StartNew(), 0.0);
        Receive<Speed>(next => speed = next);
        Receive<Read>(read =>
        {
            var now = watch.Elapsed.TotalMilliseconds;
            var milliseconds = speed switch
            {
                Speed.Slow => 800,
                Speed.HeavyTail => Math.Min(1000, 0.5 / (1 - random.NextDouble())),
                Speed.Busy => (freeAt = Math.Max(freeAt, now) + 12) - now,
                _ => 0,
            };
            var reply = new ReadValue(read.Number, name);
            if (milliseconds < 1)
                Sender.Tell(reply);
            else
                _ = Work(TimeSpan.FromMilliseconds(milliseconds)).PipeTo(Sender, Self, success: () => reply);
        });
    }

    // Akka's scheduler ticks only every 10 ms.
    private static async Task Work(TimeSpan duration)
    {
        using var timer = new PeriodicTimer(duration);
        await timer.WaitForNextTickAsync();
    }
}

internal enum Speed
{
    Fast,

    /// <summary>Each answer takes 800 ms.</summary>
    Slow,

    /// <summary>The times follow a Pareto distribution with a median of 1 ms and a p99 of 50 ms.</summary>
    HeavyTail,

    /// <summary>One read at a time, for 12 ms each.</summary>
    Busy,
}

internal sealed record Read(long Number);

internal sealed record ReadValue(long Number, string From);
