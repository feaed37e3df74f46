using System.Diagnostics;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>
/// Times the rounds of one run, and makes all replicas stop after the same round. All replicas may call it, but only
/// one of them times its rounds.
/// </summary>
/// <param name="length">The time after which no new round begins.</param>
/// <param name="replicas">The number of replicas that begin rounds.</param>
internal sealed class RoundRun(TimeSpan length, int replicas)
{
    private readonly Lock _lock = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Queue<TimeSpan> _starts = [];
    private readonly List<TimeSpan> _durations = [];
    private long _lastRound;
    private int _running = replicas;

    /// <summary>Completes when all replicas have finished.</summary>
    public Task Ended => _ended.Task;

    public bool IsOver => _watch.Elapsed >= length;

    /// <summary>The durations of the rounds. Read them after the run has ended.</summary>
    public IReadOnlyList<TimeSpan> Durations => _durations;

    public void BeginRound() => _starts.Enqueue(_watch.Elapsed);

    /// <summary>Ends the oldest round in flight.</summary>
    public void EndRound() => _durations.Add(_watch.Elapsed - _starts.Dequeue());

    /// <summary>Returns whether a round belongs to this run. The answer is the same for every replica.</summary>
    public bool Includes(long round)
    {
        lock (_lock)
        {
            if (!IsOver)
                _lastRound = Math.Max(_lastRound, round);
            return round <= _lastRound;
        }
    }

    public void Finish()
    {
        if (Interlocked.Decrement(ref _running) == 0)
            _ended.SetResult();
    }
}
