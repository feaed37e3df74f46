using CretoAkka.Core.Detours;

namespace CretoAkka.Core.Tests.Detours;

/// <summary>
/// Drives a <see cref="PathFinder"/> in virtual time, as SessionPaths does. The timeout is 1 s, and the link sends a
/// marker every 0.25 s. The member answers directly in 10 ms, through b in 40 ms, and through c in 60 ms.
/// </summary>
internal sealed class PathWorld : IDetourPaths
{
    public const string Direct = "direct";

    private static readonly TimeSpan MarkerInterval = TimeSpan.FromSeconds(0.25);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(1);

    private readonly Dictionary<string, TimeSpan> _roundTrips = new(StringComparer.Ordinal)
    {
        [Direct] = TimeSpan.FromMilliseconds(10),
        ["b"] = TimeSpan.FromMilliseconds(40),
        ["c"] = TimeSpan.FromMilliseconds(60),
    };

    private readonly HashSet<string> _cut = new(StringComparer.Ordinal);
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly List<string> _trace = [];
    private readonly PathFinder _finder;
    private string _path = Direct;
    private TimeSpan _now;
    private TimeSpan _pausedUntil;
    private long _lastEvent;
    private long _lastMarker;

    public PathWorld()
    {
        _finder = new(this, minTimeout: TimeSpan.FromSeconds(1));
        Schedule(_now, SendMarker);
    }

    /// <summary>Whether the trace shows pings and answers, besides the changes of path.</summary>
    public bool TracesPings { get; set; } = true;

    public void Cut(params string[] paths) => _cut.UnionWith(paths);

    public void Heal(string path) => _cut.Remove(path);

    public void SetRoundTrip(string path, TimeSpan roundTrip) => _roundTrips[path] = roundTrip;

    public void PauseMember(double seconds) => _pausedUntil = _now + TimeSpan.FromSeconds(seconds);

    public void EndConnection() => Schedule(_now, () => _finder.OnConnectionEnded(_now));

    public void ReportLoss() => Schedule(_now, () => _finder.OnLoss(_now));

    /// <summary>Advances the time. The finder runs only after an event, or when it has asked to be woken.</summary>
    public void Pass(double seconds)
    {
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += Tick)
        {
            while (_events.TryPeek(out _, out var next) && next.At <= _now)
            {
                _events.Dequeue().Invoke();
                Advance();
            }
            if (_finder.NextDue <= _now)
                Advance();
        }
    }

    public void ClearTrace() => _trace.Clear();

    public void AssertTrace(string expected)
    {
        var actual = string.Join('\n', _trace);
        Assert.True(expected == actual, $"The trace is:\n{actual}\n\nbut should be:\n{expected}");
    }

    IReadOnlyList<string> IDetourPaths.Carriers() => ["b", "c"];

    bool IDetourPaths.CanCarry(string carrier) => true;

    void IDetourPaths.Ping(string? carrier, TimeSpan now)
    {
        var path = carrier ?? Direct;
        if (TracesPings)
            Record("ping", path);
        ScheduleAnswer(path, () =>
        {
            if (TracesPings)
                Record("answer", path);
            _finder.OnAnswer(new(carrier, now), _now);
        });
    }

    void IDetourPaths.Use(string? carrier, TimeSpan now)
    {
        _path = carrier ?? Direct;
        Record("frames go", _path);
    }

    private void Advance()
    {
        _finder.Advance(_now);
        _finder.OnSent(hasBacklog: false, _now);
        Assert.False(_finder.NextDue <= _now, "The finder must not ask to be woken again at once.");
    }

    private void SendMarker()
    {
        var marker = ++_lastMarker;
        var roundTrip = _roundTrips[_path];
        _finder.OnAsked(marker, isPing: false, _now);
        ScheduleAnswer(_path, () => _finder.OnProgress(marker, isWaiting: marker < _lastMarker, roundTrip, _now));
        Schedule(_now + MarkerInterval, SendMarker);
    }

    private void ScheduleAnswer(string path, Action onAnswer)
    {
        if (!_cut.Contains(path))
            Schedule(Times.Max(_now, _pausedUntil) + _roundTrips[path], onAnswer);
    }

    private void Schedule(TimeSpan at, Action action) => _events.Enqueue(action, (at, ++_lastEvent));

    private void Record(string action, string path) => _trace.Add(
        FormattableString.Invariant($"{_now.TotalSeconds:0.###} {action} {(path == Direct ? path : $"via {path}")}"));
}
