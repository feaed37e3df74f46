using System.Runtime.InteropServices;

namespace CretoAkka.Rivals;

/// <summary>Sums up entries, so that a lost, doubled or shortened one fails the run. Thread-safe.</summary>
internal sealed class EntryLog
{
    /// <summary>The index of a message that only opens a connection, or waits for earlier ones.</summary>
    public const long Greeting = 0;

    private readonly Lock _lock = new();
    private EntrySums _sums;

    public void Add(long index, int bytes)
    {
        if (index == Greeting)
            return;
        lock (_lock)
            _sums = new(_sums.Count + 1, _sums.Indexes + index, _sums.Bytes + bytes);
    }

    /// <summary>Returns the sums since the last call.</summary>
    public EntrySums Take()
    {
        lock (_lock)
        {
            (var taken, _sums) = (_sums, default);
            return taken;
        }
    }
}

[StructLayout(LayoutKind.Auto)]
internal readonly record struct EntrySums(long Count, long Indexes, long Bytes);
