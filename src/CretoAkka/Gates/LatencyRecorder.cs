using System.Numerics;
using CretoAkka.Configuration;
using CretoAkka.Core.Latency;
using CretoAkka.Diagnostics;
using CretoAkka.Latency;
using CretoAkka.Metrics;

namespace CretoAkka.Gates;

/// <summary>
/// Records the latencies of one peer from any thread, without a lock, and holds the timeout that applies now.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Samples wait in a ring until <see cref="Drain"/> reads them, once a tick. If a tick has more calls than the ring
/// holds, <see cref="Chooses"/> samples about one ring of them, evenly over the tick. It decides before a call starts,
/// so that the samples are not biased toward fast or slow calls.
/// </remarks>
internal sealed class LatencyRecorder
{
    private const long Never = -TimeSpan.TicksPerMillisecond;

    private static readonly LatencyStats Nothing = new(0, default, default, default, default);

    private readonly SampleRing _ring;

    // The sampling rate as a fraction of 2^32, and the number of calls sampled since the last Drain.
    private uint _share = uint.MaxValue;
    private int _chosen;

    private long _timeout;
    private int _answersToRecover;
    private long _lastAnswer = Never;
    private volatile LatencyStats _stats = Nothing;

    /// <summary>Starts without samples, at the base timeout.</summary>
    public LatencyRecorder(PeerSettings settings, string kind = "")
    {
        Kind = kind;
        // A fixed timeout uses no samples, but the settings may change to an adaptive one later.
        _ring = new SampleRing((settings.AdaptiveTimeout ?? AdaptiveTimeoutPolicy.Default).MaxSamples);
        _timeout = (settings.AdaptiveTimeout?.BaseTimeout ?? settings.RequestTimeout).Ticks;
    }

    /// <summary>The kind of the calls that it records; empty: pings, reports and calls that name no kind.</summary>
    public string Kind { get; }

    /// <summary>The current timeout, adapted to the latencies.</summary>
    public TimeSpan Timeout
    {
        get => new(Volatile.Read(ref _timeout)); // Atomic, and cheaper than Interlocked.
        set => Volatile.Write(ref _timeout, value.Ticks);
    }

    /// <summary>Whether too few calls were answered since the peer's outage to trust <see cref="Timeout"/>.</summary>
    public bool IsRecovering => Volatile.Read(ref _answersToRecover) > 0;

    /// <summary>The metrics system that also gets each latency; null: none.</summary>
    public IPeerMetrics? Metrics { get; set; }

    /// <summary>The .NET meter that also gets each latency; null: none.</summary>
    public PeerMeter? Meter { get; set; }

    /// <summary>The reader to notify of new samples; null: none.</summary>
    public ISampleReader? Reader { get; set; }

    /// <summary>Whether a metrics system or a listener of the meter receives latencies.</summary>
    public bool IsObserved => Metrics is not null || Meter is { IsEnabled: true };

    /// <summary>When the peer last answered, to the millisecond; null: never.</summary>
    public TimeSpan? LastAnswer =>
        Volatile.Read(ref _lastAnswer) is var ticks and >= 0 ? TimeSpan.FromTicks(ticks) : null;

    /// <summary>
    /// Whether only some calls are samples. Then <see cref="Drain"/> must be called at the next tick, even if there are
    /// no new samples.
    /// </summary>
    public bool IsChoosing => Volatile.Read(ref _share) < uint.MaxValue;

    /// <summary>
    /// Starts the recovery after an outage. It lasts until <paramref name="answers"/> calls are answered.
    /// </summary>
    public void BeginRecovery(int answers) => Volatile.Write(ref _answersToRecover, answers);

    /// <summary>Counts an answered call toward the end of the recovery.</summary>
    public void CountAnswer()
    {
        if (IsRecovering)
            Interlocked.Decrement(ref _answersToRecover);
    }

    /// <summary>Whether the latency of a call that starts now is a sample.</summary>
    /// <param name="turn">A number for this call. The numbers of successive calls must be evenly distributed.</param>
    public bool Chooses(uint turn)
    {
        if (turn > Volatile.Read(ref _share))
            return false;
        if (Interlocked.Increment(ref _chosen) % _ring.Size == 0)
            Volatile.Write(ref _share, _share / 2); // The call rate has risen since the last tick.
        return true;
    }

    /// <summary>Records the end of a call.</summary>
    /// <param name="latency">How long the call took.</param>
    /// <param name="status">How the call ended.</param>
    /// <param name="now">The time.</param>
    public void Record(TimeSpan latency, LatencyStatus status, TimeSpan now)
    {
        if (status != LatencyStatus.Timeout)
            Answered(now);
        Keep(latency);
        if (IsObserved)
            Observe(latency, status);
    }

    /// <summary>Records the latency of an answer that no longer counts as an outcome. It is still a sample.</summary>
    public void Sample(TimeSpan latency, TimeSpan now)
    {
        Answered(now);
        Keep(latency);
    }

    /// <summary>Keeps a sample.</summary>
    public void Keep(TimeSpan latency)
    {
        _ring.Keep(latency);
        Reader?.OnNewSamples();
    }

    /// <summary>Passes a latency to the metrics, without keeping a sample.</summary>
    public void Observe(TimeSpan latency, LatencyStatus status)
    {
        try
        {
            Metrics?.Observe(latency, status);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A metrics system that fails must not fail the call that it observes.
        }
        try
        {
            Meter?.Observe(latency, status);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A failing meter listener must not fail the call either. It has its own try block, so that neither
            // exporter blocks the other.
        }
    }

    /// <summary>Records that the peer has answered, without a latency.</summary>
    /// <remarks>
    /// Written once a millisecond at most: a word that many threads write at every call slows all of them.
    /// </remarks>
    public void Answered(TimeSpan now)
    {
        if (now.Ticks - Volatile.Read(ref _lastAnswer) >= TimeSpan.TicksPerMillisecond)
            Volatile.Write(ref _lastAnswer, now.Ticks);
    }

    /// <summary>The latest latencies, as of the last tick.</summary>
    public LatencyStats Stats => _stats with { Timeout = Timeout };

    /// <summary>Publishes the values of <paramref name="window"/>. Only for the one reader.</summary>
    public void Publish(LatencyWindow window)
    {
        if (window.Count > 0)
            _stats = new(window.Count, window.Percentile(50), window.Percentile(99), window.Mean, Timeout);
    }

    /// <summary>Clears the published values, because the samples are no longer read. Only for the one reader.</summary>
    public void Forget() => _stats = Nothing;

    /// <summary>Moves the samples since the last call to <paramref name="into"/>. Only for the one reader.</summary>
    /// <returns>The number of samples.</returns>
    public int Drain(PeerTimeout into)
    {
        // Aim for three quarters of the ring, so that it rarely overflows.
        var next = (1.0 + _share) * (_ring.Size * 0.75) / Math.Max(1, Interlocked.Exchange(ref _chosen, 0));
        Volatile.Write(ref _share, (uint)Math.Min(next, uint.MaxValue));
        return _ring.Drain(into);
    }
}

/// <summary>
/// The latest latencies that were not read yet. Many threads may write, without a lock; one may read.
/// </summary>
internal sealed class SampleRing(int atLeast)
{
    private const int TicksPerUnit = 100; // 10 microseconds: an int reaches five hours.

    // The size is a power of two, because a division would be a large part of the cost of a sample.
    private readonly int[] _samples = new int[BitOperations.RoundUpToPowerOf2((uint)atLeast)];
    private long _written;
    private long _read;

    /// <summary>The number of samples that the ring can hold.</summary>
    public int Size => _samples.Length;

    /// <summary>Adds a sample. It replaces the oldest if the ring is full.</summary>
    public void Keep(TimeSpan latency)
    {
        var index = Interlocked.Increment(ref _written) - 1;
        Volatile.Write(ref At(index), Units(latency));
    }

    /// <summary>Moves the samples since the last call to <paramref name="into"/>, oldest first.</summary>
    /// <returns>The number of samples; <see cref="Size"/> if more may have arrived.</returns>
    public int Drain(PeerTimeout into)
    {
        var end = Interlocked.Read(ref _written);
        var start = Math.Max(_read, end - _samples.Length);
        for (var i = start; i < end; i++)
            into.Record(TimeSpan.FromTicks((long)Volatile.Read(ref At(i)) * TicksPerUnit));
        _read = end;
        return (int)(end - start);
    }

    private static int Units(TimeSpan latency) => (int)Math.Clamp(latency.Ticks / TicksPerUnit, 0, int.MaxValue);

    private ref int At(long number) => ref _samples[number & (_samples.Length - 1)];
}

/// <summary>Reads the samples of a <see cref="LatencyRecorder"/>.</summary>
internal interface ISampleReader
{
    /// <summary>There are samples to read. Any thread may call this.</summary>
    void OnNewSamples();
}
