namespace CretoAkka.Tests.Support;

/// <summary>The system's clock, which a test can move forward.</summary>
internal sealed class SkippingTime : TimeProvider
{
    private long _skipped;

    public void Skip(TimeSpan span) => Interlocked.Add(ref _skipped, (long)(span.TotalSeconds * TimestampFrequency));

    public override long GetTimestamp() => System.GetTimestamp() + Volatile.Read(ref _skipped);
}
