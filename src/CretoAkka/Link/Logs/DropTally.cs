using Akka.Event;

namespace CretoAkka.Logs;

/// <summary>
/// Counts dropped messages by peer and reason, and logs the counts: a second after the first drop, and then at most
/// once a minute. Every drop is in exactly one of these warnings. Thread-safe.
/// </summary>
internal sealed class DropTally(TimeProvider time, ILoggingAdapter log)
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(1);

    // An entry exists while its timer runs.
    private readonly Dictionary<(PeerId Peer, string Reason), Entry> _entries = [];
    private readonly Lock _lock = new();

    public void Add(PeerId peer, string reason)
    {
        lock (_lock)
        {
            if (!_entries.TryGetValue((peer, reason), out var entry))
                _entries[(peer, reason)] = entry = new() { Timer = Schedule(peer, reason, FirstDelay) };
            entry.Count++;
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
        }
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
