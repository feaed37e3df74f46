namespace CretoAkka.TestSupport;

/// <summary>A clock that moves when the test advances it, and optionally each time a timestamp is read.</summary>
internal sealed class ManualTime(TimeSpan perReading = default) : TimeProvider
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private long _ticks;
    private int _readings;
    private int _dateReadings;

    /// <summary>The number of calls to <see cref="GetTimestamp"/>.</summary>
    public int Readings => Volatile.Read(ref _readings);

    /// <summary>The number of calls to <see cref="GetUtcNow"/>.</summary>
    public int DateReadings => Volatile.Read(ref _dateReadings);

    public void Advance(TimeSpan by) => Interlocked.Add(ref _ticks, by.Ticks);

    public override long GetTimestamp()
    {
        Interlocked.Increment(ref _readings);
        return Interlocked.Add(ref _ticks, perReading.Ticks);
    }

    public override DateTimeOffset GetUtcNow()
    {
        Interlocked.Increment(ref _dateReadings);
        return Start.AddTicks(Interlocked.Read(ref _ticks));
    }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;
}
