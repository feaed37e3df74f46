using Akka.Event;

namespace CretoAkka.Logs;

/// <summary>
/// Counts dropped messages by peer and reason, and logs the counts: a second after the first drop, and then at most
/// once a minute. Every drop is in exactly one of these warnings. Thread-safe.
/// </summary>
internal sealed class DropTally(TimeProvider time, ILoggingAdapter log)
{
    private const int MaxNamed = 20;

    private const string AdviceForUnflushed =
        "Stop a node only while its peers are up. If they were, raise creto.session.flush-timeout";

    private const string AdviceForLate =
        "A message that is sent after the flush, as from PostStop or a timer, comes too late. Send last messages and "
        + "stop timers in a task of CoordinatedShutdown";

    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    // An entry exists while its timer runs.
    private readonly Dictionary<(PeerId Peer, string Reason), Entry> _entries = [];
    private readonly Dictionary<PeerId, long> _atStop = [];
    private readonly Lock _lock = new();
    private bool _isFlushComplete;
    private bool _hasUnflushed;
    private bool _hasLate;
    private bool _hasStopped;
    private bool _hasWarnedOfLate;

    public void Add(PeerId peer, string reason)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue((peer, reason), out var entry))
                _entries[(peer, reason)] = entry = new() { Timer = Schedule(peer, reason, FirstDelay) };
            entry.Count++;
        }
    }

    /// <summary>Records that the flush has ended in time. What is dropped from now on was sent too late.</summary>
    public void OnFlushComplete()
    {
        lock (_lock)
            _isFlushComplete = true;
    }

    /// <summary>Counts messages that this node gives up because it stops. One warning covers all of them.</summary>
    public void AddAtStop(PeerId peer, int count)
    {
        lock (_lock)
        {
            _atStop[peer] = _atStop.GetValueOrDefault(peer) + count;
            var isLate = _isFlushComplete || _hasStopped;
            _hasLate |= isLate;
            _hasUnflushed |= !isLate;
            if (_hasStopped && !_hasWarnedOfLate) // Actors of the application may stop after the circuits.
                LogStop();
        }
    }

    /// <summary>Logs the remaining counts at once, and stops the timers.</summary>
    public void Flush()
    {
        lock (_lock)
        {
            foreach (var ((peer, reason), entry) in _entries)
                Log(peer, reason, entry);
            _entries.Clear();
            if (_atStop.Count > 0)
                LogStop();
            _hasStopped = true;
        }
    }

    private void LogStop()
    {
        var peers = _atStop.OrderByDescending(lost => lost.Value).ThenBy(lost => lost.Key).Take(MaxNamed)
            .Select(lost => FormattableString.Invariant($"{lost.Value} for {Printable.Line(lost.Key.Value)}"));
        log.Warning(
            "This node has stopped, and dropped {Count} of its messages that were not acknowledged: {Peers}. {Advice}",
            _atStop.Values.Sum(), string.Join(", ", _atStop.Count > MaxNamed ? peers.Append("...") : peers),
            !_hasLate ? AdviceForUnflushed : _hasUnflushed ? $"{AdviceForUnflushed}. {AdviceForLate}" : AdviceForLate);
        _atStop.Clear();
        (_hasWarnedOfLate, _hasUnflushed) = (_hasLate, false);
    }

    private ITimer Schedule(PeerId peer, string reason, TimeSpan delay) =>
        time.CreateTimer(_ => OnTimer(peer, reason), null, delay, Timeout.InfiniteTimeSpan);

    private void OnTimer(PeerId peer, string reason)
    {
        lock (_lock)
        {
            if (!_entries.Remove((peer, reason), out var entry))
                return;
            Log(peer, reason, entry);
            if (entry.Count > 0)
                _entries[(peer, reason)] = new() { Timer = Schedule(peer, reason, Pause) };
        }
    }

    private void Log(PeerId peer, string reason, Entry entry)
    {
        entry.Timer.Dispose();
        if (entry.Count == 1)
            log.Warning("{Count} message for {Peer} was dropped: {Reason}", entry.Count, peer, reason);
        else if (entry.Count > 1)
            log.Warning("{Count} messages for {Peer} were dropped: {Reason}", entry.Count, peer, reason);
    }

    private sealed class Entry
    {
        public required ITimer Timer { get; init; }

        public long Count { get; set; }
    }
}
