namespace CretoAkka.Experiments.Measures;

/// <summary>The messages that one target handled, in order. Thread-safe.</summary>
internal sealed class ArrivalLog
{
    private readonly Lock _lock = new();
    private readonly List<Arrival> _arrivals = [];

    public void Add(Arrival arrival)
    {
        lock (_lock)
            _arrivals.Add(arrival);
    }

    /// <summary>Writes all arrivals to a file and returns their count.</summary>
    public long Write(string file)
    {
        lock (_lock)
        {
            using var writer = new BinaryWriter(File.Create(file));
            foreach (var (key, version, stamp, at) in _arrivals)
            {
                writer.Write(key);
                writer.Write(version);
                writer.Write(stamp.Ticks);
                writer.Write(at.Ticks);
            }
            return _arrivals.Count;
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote.</summary>
    public static IReadOnlyList<Arrival> Read(string file, long count)
    {
        using var reader = new BinaryReader(File.OpenRead(file));
        var arrivals = new List<Arrival>();
        for (var i = 0L; i < count; i++)
        {
            arrivals.Add(new Arrival(
                reader.ReadInt32(),
                reader.ReadInt64(),
                TimeSpan.FromTicks(reader.ReadInt64()),
                TimeSpan.FromTicks(reader.ReadInt64())));
        }
        return arrivals;
    }
}

/// <summary>A message was handled by its target.</summary>
/// <param name="Key">The key that is voted on.</param>
/// <param name="Version">The version of the vote for its key. Higher is newer.</param>
/// <param name="Stamp">When it was sent.</param>
/// <param name="At">When it was handled.</param>
internal readonly record struct Arrival(int Key, long Version, TimeSpan Stamp, TimeSpan At)
{
    public TimeSpan Latency => At - Stamp;
}
