using System.Diagnostics;

namespace CretoAkka.Benchmarks.Rounds;

/// <summary>Times the rounds of one run, and makes all replicas stop after the same round. Thread-safe.</summary>
/// <param name="length">The time after which no new round begins.</param>
/// <param name="replicas">The number of replicas that begin rounds.</param>
internal sealed class RoundRun(TimeSpan length, int replicas)
{
    private readonly Lock _lock = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<TimeSpan> _durations = [];
    private TimeSpan _roundBegan;
    private long _highest;
    private long _timed;
    private int _running = replicas;

    /// <summary>Completes when all replicas have finished.</summary>
    public Task Ended => _ended.Task;

    public bool IsOver => _watch.Elapsed >= length;

    /// <summary>The durations of the rounds. Read them after the run has ended.</summary>
    public IReadOnlyList<TimeSpan> Durations => _durations;

    public void BeginRound() => _roundBegan = _watch.Elapsed;

    public void EndRound() => _durations.Add(_watch.Elapsed - _roundBegan);

    /// <summary>Records that a replica has the quorum of a round, and returns whether it must begin another.</summary>
    public bool HasRoundAfter(long round, bool isTimed)
    {
        lock (_lock)
        {
            if (isTimed && round > _timed)
            {
                _timed = round;
                EndRound();
                BeginRound();
            }
            if (!IsOver)
                _highest = Math.Max(_highest, round + 1);
            return round < _highest;
        }
    }

    public void Finish()
    {
        if (Interlocked.Decrement(ref _running) == 0)
            _ended.SetResult();
    }
}
