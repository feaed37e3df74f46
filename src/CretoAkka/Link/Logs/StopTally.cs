using Akka.Event;

namespace CretoAkka.Logs;

/// <summary>Counts the messages that this node drops because it stops. Thread-safe.</summary>
internal sealed class StopTally(ILoggingAdapter log)
{
    private const int MaxNamed = 20;

    private readonly Dictionary<PeerId, long> _counts = [];
    private readonly Lock _lock = new();

    public bool HasWarned { get; private set; }

    public void Add(PeerId peer, int count)
    {
        lock (_lock)
            _counts[peer] = _counts.GetValueOrDefault(peer) + count;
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
            log.Warning(
                "This node has stopped, and dropped {Count} of its messages that were not acknowledged: {Peers}. "
                + "Stop a node only while its peers are up. If they were, raise creto.session.flush-timeout",
                total, string.Join(", ", _counts.Count > MaxNamed ? peers.Append("...") : peers));
            _counts.Clear();
            HasWarned = true;
        }
    }
}
