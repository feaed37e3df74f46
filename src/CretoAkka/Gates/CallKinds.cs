using CretoAkka.Configuration;

namespace CretoAkka.Gates;

/// <summary>The latencies of one peer for each kind of call that the application has named. Thread-safe.</summary>
internal sealed class CallKinds
{
    /// <summary>The maximum number of kinds. A kind may come from a request, so their number needs a bound.</summary>
    public const int Max = 16;

    // Replaced as a whole, so that readers take no lock.
    private LatencyRecorder[] _recorders = [];

    /// <summary>The recorders of all kinds.</summary>
    public ReadOnlySpan<LatencyRecorder> All => Volatile.Read(ref _recorders);

    /// <summary>Returns the recorder of a kind; null if no call has used that kind.</summary>
    public LatencyRecorder? Find(string kind) => Find(All, kind);

    /// <summary>Returns the recorder of a kind, and adds it if it is new; null if there is no room.</summary>
    public LatencyRecorder? TryAdd(string kind, PeerSettings settings)
    {
        while (true)
        {
            var known = Volatile.Read(ref _recorders);
            var found = Find(known, kind);
            if (found is not null || known.Length == Max)
                return found;
            Interlocked.CompareExchange(ref _recorders, [.. known, new(settings, kind)], known);
        }
    }

    private static LatencyRecorder? Find(ReadOnlySpan<LatencyRecorder> recorders, string kind)
    {
        foreach (var recorder in recorders)
        {
            if (recorder.Kind == kind)
                return recorder;
        }
        return null;
    }
}
