using System.Diagnostics;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Replicas.Loads;

/// <summary>Records the clients' operations with their results and times. Thread-safe.</summary>
internal sealed class LoadMeter
{
    private readonly Lock _lock = new();
    private readonly List<Operation> _operations = [];
    private readonly long _origin = Stopwatch.GetTimestamp();
    private TimeSpan _lastAnswer;
    private TimeSpan _longestPause;
    private long _retries;
    private long _answered;

    /// <summary>Time since the beginning.</summary>
    public TimeSpan Now => Stopwatch.GetElapsedTime(_origin);

    /// <summary>Operations that were answered.</summary>
    public long Answered => Interlocked.Read(ref _answered);

    /// <summary>How often a client had to ask all replicas.</summary>
    public long Retries => Interlocked.Read(ref _retries);

    /// <summary>Returns the longest period in which no operation completed, up to the given time.</summary>
    public TimeSpan LongestPauseUntil(TimeSpan end)
    {
        lock (_lock)
            return end - _lastAnswer > _longestPause ? end - _lastAnswer : _longestPause;
    }

    /// <summary>Counts a retry.</summary>
    public void Retry() => Interlocked.Increment(ref _retries);

    /// <summary>Records a completed or abandoned operation.</summary>
    public void Add(Operation operation)
    {
        lock (_lock)
        {
            _operations.Add(operation);
            if (operation.Answered is not { } answered)
                return;
            Interlocked.Increment(ref _answered);
            if (answered - _lastAnswer > _longestPause)
                _longestPause = answered - _lastAnswer;
            if (answered > _lastAnswer)
                _lastAnswer = answered;
        }
    }

    /// <summary>Returns a copy of the operations recorded so far.</summary>
    public IReadOnlyList<Operation> Snapshot()
    {
        lock (_lock)
            return [.. _operations];
    }

    /// <summary>Returns why the history is not linearizable, or null if it is.</summary>
    public string? WhyNotLinearizable()
    {
        var history = new History();
        foreach (var operation in Snapshot())
            history.Add(operation);
        try
        {
            history.Check();
            return null;
        }
        catch (ViolationException e)
        {
            return e.Message;
        }
    }
}
