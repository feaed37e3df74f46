namespace CretoAkka.TestSupport;

/// <summary>The system clock, plus an offset that a test can increase.</summary>
internal sealed class SkippingTime : TimeProvider
{
    private long _skipped;

    public void Skip(TimeSpan span) => Interlocked.Add(ref _skipped, (long)(span.TotalSeconds * TimestampFrequency));

    public override long GetTimestamp() => System.GetTimestamp() + Volatile.Read(ref _skipped);
}
