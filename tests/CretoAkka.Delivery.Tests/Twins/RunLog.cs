namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>The observed and the still expected events of one run. Thread-safe.</summary>
/// <remarks>
/// A handler announces the events that it causes before it counts as complete. So a round is over exactly when no event
/// is expected any more.
/// </remarks>
internal sealed class RunLog
{
    // A round hangs if no expected event happens in this many periods in a row. With one long deadline instead, a pause
    // of the whole process would look like a hang.
    private static readonly double MaxIdlePeriods = Await.Limit.TotalSeconds;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _observations = [];
    private readonly List<Fault> _faults = [];
    private readonly HashSet<string> _expected = [];
    private TaskCompletionSource? _complete;
    private long _completed;

    public bool HasHung { get; private set; }

    /// <summary>The deliveries and the results of Asks, each with how often it occurred.</summary>
    public IReadOnlyDictionary<string, int> Observations => Locked(() => _observations.ToDictionary());

    public IReadOnlyList<Fault> Faults => Locked(_faults.ToList);

    public static string Delivery(ActorName receiver, string id) => $"{receiver} gets {id}";

    public void Observe(string observation)
    {
        lock (_lock)
            _observations[observation] = _observations.GetValueOrDefault(observation) + 1;
    }

    public void AddFault(Fault fault)
    {
        lock (_lock)
            _faults.Add(fault);
    }

    public void Expect(string what)
    {
        lock (_lock)
            _expected.Add(what);
    }

    public void Complete(string what)
    {
        lock (_lock)
        {
            _completed += _expected.Remove(what) ? 1 : 0;
            if (_expected.Count == 0)
                _complete?.TrySetResult();
        }
    }

    /// <summary>Waits until no event is expected. If the round hangs, logs what is missing and returns false.</summary>
    public async Task<bool> WaitUntilCompleteAsync()
    {
        var complete = Locked(() => _expected.Count == 0
            ? Task.CompletedTask
            : (_complete = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task);
        for (var idle = 0; idle < MaxIdlePeriods;)
        {
            var before = Locked(() => _completed);
            await complete.WaitAsync(Period).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (complete.IsCompleted)
                return true;
            idle = Locked(() => _completed) == before ? idle + 1 : 0;
        }
        foreach (var what in Locked(_expected.ToList).Order(StringComparer.Ordinal))
            AddFault(new("Never happened", what));
        HasHung = true;
        return false;
    }

    private T Locked<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }
}

/// <summary>Something that never happens over plain Akka.Remote.</summary>
/// <param name="AllowedBy">The <see cref="Difference"/> that allows it over circuits, if any.</param>
internal sealed record Fault(string Kind, string Text, string? AllowedBy = null);
