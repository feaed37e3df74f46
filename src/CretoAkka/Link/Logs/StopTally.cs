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

    private readonly Dictionary<PeerId, long> _counts = [];
    private readonly Lock _lock = new();
    private bool _isFlushOver;
    private long _late;

    public bool HasWarned { get; private set; }

    public void Add(PeerId peer, int count)
    {
        lock (_lock)
        {
            _counts[peer] = _counts.GetValueOrDefault(peer) + count;
            _late += _isFlushOver ? count : 0;
        }
    }

    /// <summary>Records that the flush is over. A message that is dropped from now on was sent too late.</summary>
    public void OnFlushOver()
    {
        lock (_lock)
            _isFlushOver = true;
    }

    /// <summary>Logs at once if the flush has left messages behind, because the stop may never end.</summary>
    public void LogIfUnflushed()
    {
        lock (_lock)
        {
            if (_counts.Values.Sum() > _late)
                Log();
        }
    }

    /// <summary>Logs one warning for all messages that no earlier warning has counted.</summary>
    public void Log()
    {
        lock (_lock)
        {
            var total = _counts.Values.Sum();
            if (total == 0)
                return;
            var peers = _counts.OrderByDescending(lost => lost.Value).ThenBy(lost => lost.Key).Take(MaxNamed)
                .Select(lost => FormattableString.Invariant($"{lost.Value} for {Printable.Line(lost.Key.Value)}"));
            var advice = _late == 0 ? AdviceForUnflushed
                : _late == total ? AdviceForLate
                : $"{AdviceForUnflushed}. {AdviceForLate}";
            log.Warning(
                "This node has stopped, and dropped {Count} of its messages that were not acknowledged: {Peers}. "
                + "{Advice}",
                total, string.Join(", ", _counts.Count > MaxNamed ? peers.Append("...") : peers), advice);
            _counts.Clear();
            (_late, HasWarned) = (0, true);
        }
    }
}
