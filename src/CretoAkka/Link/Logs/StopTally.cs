using Akka.Event;

namespace CretoAkka.Logs;

/// <summary>Counts the messages that this node drops because it stops. Thread-safe.</summary>
internal sealed class StopTally(ILoggingAdapter log)
{
    private const int MaxNamed = 20;

    private const string AdviceForUnflushed =
        "Stop a node only while its peers are up. If they were, raise creto.session.flush-timeout";

    private const string AdviceForLate =
        "A message that is sent after the flush, as from PostStop or a timer, comes too late. Send last messages and "
        + "stop timers in a task of CoordinatedShutdown";

    private readonly Dictionary<PeerId, long> _atStop = [];
    private readonly Lock _lock = new();
    private bool _isFlushComplete;
    private bool _hasUnflushed;
    private bool _hasLate;
    private bool _hasStopped;
    private bool _hasWarnedOfLate;

    /// <summary>Records that the flush has ended in time. What is dropped from now on was sent too late.</summary>
    public void OnFlushComplete()
    {
        lock (_lock)
            _isFlushComplete = true;
    }

    /// <summary>Counts messages that this node gives up because it stops. One warning covers all of them.</summary>
    public void Add(PeerId peer, int count)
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

    public void Log()
    {
        lock (_lock)
        {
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
}
