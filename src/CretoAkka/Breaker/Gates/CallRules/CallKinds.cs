using CretoAkka.Configuration;

namespace CretoAkka.Gates.CallRules;

/// <summary>The latencies of one peer for each kind of call that the application has named. Thread-safe.</summary>
internal sealed class CallKinds
{
    /// <summary>
    /// The maximum number of kinds per peer. The application may derive a kind from an incoming request, so the number
    /// of kinds needs a limit.
    /// </summary>
    public const int Max = 16;

    // Replaced as a whole, so that readers take no lock.
    private LatencyRecorder[] _recorders = [];

    /// <summary>The recorders of all kinds.</summary>
    public ReadOnlySpan<LatencyRecorder> All => Volatile.Read(ref _recorders);

    /// <summary>Returns the recorder of a kind; null if no call has used that kind.</summary>
    public LatencyRecorder? Find(string kind) => Find(All, kind);

    /// <summary>
    /// Returns the recorder of a kind, and creates the recorder if the kind is new. Returns null if a new kind would
    /// exceed <see cref="Max"/>.
    /// </summary>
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
