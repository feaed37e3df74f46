using System.Globalization;

namespace CretoAkka.Simulation.Engine;

/// <summary>Hashes all events of a run, and optionally keeps a readable log.</summary>
/// <remarks>Equal hashes mean equal runs: events that are not recorded must follow from those that are.</remarks>
internal sealed class EventLog(Func<TimeSpan> now, bool keepsLines)
{
    private readonly List<string> _lines = [];
    private ulong _hash = 14695981039346656037;

    /// <summary>The hash of all events so far, in 16 hexadecimal digits.</summary>
    public string Hash => _hash.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The lines, if they are kept.</summary>
    public IReadOnlyList<string> Lines => _lines;

    /// <summary>Adds an event to the hash.</summary>
    public void Record(int who, int what, long detail, long more = 0)
    {
        Mix((ulong)now().Ticks);
        Mix(((ulong)(uint)who << 32) | (uint)what);
        Mix((ulong)detail);
        Mix((ulong)more);
    }

    /// <summary>Adds an event to the hash and to the lines.</summary>
    public void Write(string line)
    {
        Mix((ulong)now().Ticks);
        foreach (var c in line)
            Mix(c);
        if (keepsLines)
            _lines.Add(string.Create(CultureInfo.InvariantCulture, $"{now().TotalSeconds,9:0.000}s  {line}"));
    }

    private void Mix(ulong value)
    {
        _hash = unchecked((_hash ^ value) * 0x9E3779B97F4A7C15);
        _hash ^= _hash >> 29;
    }
}
