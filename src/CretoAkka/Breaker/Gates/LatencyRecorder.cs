using System.Numerics;
using System.Runtime.CompilerServices;
using CretoAkka.Configuration;
using CretoAkka.Core.Latency;
using CretoAkka.Diagnostics;
using CretoAkka.Gates.CallRules;
using CretoAkka.Latency;
using CretoAkka.Metrics;
using CretoAkka.Peers;

namespace CretoAkka.Gates;

/// <summary>
/// Records the latencies of one peer and holds the peer's current timeout. Thread-safe and lock-free.
/// </summary>
/// <remarks>
/// Samples wait in a ring buffer until <see cref="Drain"/> reads them, once per tick. If there are more calls per tick
/// than the buffer holds, <see cref="Chooses"/> selects about as many calls as fit, spread evenly over the tick. A call
/// is selected before it starts, so the samples are not biased toward fast or slow calls.
/// </remarks>
internal sealed class LatencyRecorder(PeerSettings settings, string kind = "")
{
    /// <summary>The <see cref="Kind"/> of a session's recorder. It is unprintable, unlike any kind of call.</summary>
    public const string SessionKind = "\0session";

    private const int SamplesInAverage = 8;
    private const long IdleAfter = 30 * TimeSpan.TicksPerSecond;
    private const long Never = -TimeSpan.TicksPerMillisecond;

    private static readonly LatencyStats Nothing = new(0, default, default, default, default);

    // A fixed timeout uses no samples, but the settings may change to an adaptive one later.
    private readonly SampleRing _ring = new((settings.AdaptiveTimeout ?? AdaptiveTimeoutPolicy.Default).MaxSamples);

    // The sampling rate as a fraction of 2^32, and the number of calls sampled since the last Drain.
    private uint _sampleRate = uint.MaxValue;
    private int _sampled;

    private long _timeout = (settings.AdaptiveTimeout?.BaseTimeout ?? settings.RequestTimeout).Ticks;
    private long _sessionTimeout;
    private long _average;
    private long _lastAnswer = Never;
    private long _timedOutCallStart;
    private volatile LatencyStats _stats = Nothing;
    private LatencyRecorder? _session;

    /// <summary>
    /// The kind of call that this recorder measures. Empty for the default recorder, which measures pings, reported
    /// outcomes and calls without a kind.
    /// </summary>
    public string Kind { get; } = kind;

    /// <summary>The current timeout, adapted to the latencies.</summary>
    public TimeSpan Timeout
    {
        get => new(Volatile.Read(ref _timeout)); // Atomic, and cheaper than Interlocked.
        set => Volatile.Write(ref _timeout, value.Ticks);
    }

    /// <summary>
    /// The latencies that the timeout of the peer's session follows: its acknowledgements and the latencies that the
    /// application records, but no calls. Only the default recorder of a peer with a session has them.
    /// </summary>
    public LatencyRecorder? Session => Volatile.Read(ref _session);

    /// <summary>What the earlier calls say about the timeout of the next call.</summary>
    public CallHistory Calls { get; } = new();

    /// <inheritdoc cref="PeerReport.SessionTimeout"/>
    public TimeSpan? SessionTimeout
    {
        get => Volatile.Read(ref _sessionTimeout) is > 0 and var ticks ? new(ticks) : null;
        set => Volatile.Write(ref _sessionTimeout, value?.Ticks ?? 0);
    }

    /// <summary>The median latency or, with a fixed timeout, a moving average. Null without samples.</summary>
    public TimeSpan? Typical => _stats is { Samples: > 0 } stats ? stats.P50
        : Reader is null && _average > 0 ? new(_average)
        : null;

    /// <summary>The metrics system that also receives each latency, if any.</summary>
    public IPeerMetrics? Metrics { get; set; }

    /// <summary>The .NET meter that also receives each latency, if any.</summary>
    public PeerMeter? Meter { get; set; }

    /// <summary>The reader to notify of new samples, if any.</summary>
    public ISampleReader? Reader { get; set; }

    /// <summary>Whether a metrics system or a listener of the meter receives latencies.</summary>
    public bool IsObserved => Metrics is not null || Meter is { IsEnabled: true };

    /// <summary>When the peer last answered, to the millisecond. Null if it has never answered.</summary>
    public TimeSpan? LastAnswer =>
        Volatile.Read(ref _lastAnswer) is var ticks and >= 0 ? TimeSpan.FromTicks(ticks) : null;

    /// <summary>
    /// Whether only a fraction of the calls is sampled. If so, <see cref="Drain"/> must be called at the next tick even
    /// without new samples, because only that method raises the sampling rate again.
    /// </summary>
    public bool IsChoosing => Volatile.Read(ref _sampleRate) < uint.MaxValue;

    /// <summary>
    /// Returns whether the peer has been idle for so long that a call may have to connect first. That ends with an
    /// answer, or when such a call times out or its caller gives up.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayReconnect(TimeSpan now)
    {
        var idleSince = Volatile.Read(ref _lastAnswer) + IdleAfter;
        return now.Ticks >= idleSince && Volatile.Read(ref _timedOutCallStart) < idleSince;
    }

    /// <summary>Records that a call has timed out.</summary>
    public void TimedOut(TimeSpan startedAt) => Volatile.Write(ref _timedOutCallStart, startedAt.Ticks);

    /// <summary>Returns <see cref="Session"/>, and creates it if there is none.</summary>
    public LatencyRecorder EnsureSession(Peer peer)
    {
        if (Session is null && Interlocked.CompareExchange(ref _session, new(peer.Settings, SessionKind), null) is null)
            Reader?.OnNewSamples(); // Makes the reader pick up the new recorder.
        return Session!;
    }

    /// <summary>Decides whether to sample the latency of a call that starts now.</summary>
    /// <param name="turn">
    /// A number that the caller assigns to the call. The numbers of successive calls must be evenly distributed over
    /// the range of <see cref="uint"/>. The call is sampled if its number does not exceed the sampling rate, scaled to
    /// that range.
    /// </param>
    public bool Chooses(uint turn)
    {
        if (turn > Volatile.Read(ref _sampleRate))
            return false;
        if (Interlocked.Increment(ref _sampled) % _ring.Size == 0)
            Volatile.Write(ref _sampleRate, _sampleRate / 2); // The buffer filled within one tick, so halve the rate.
        return true;
    }

    /// <summary>Records the end of a call.</summary>
    /// <param name="latency">How long the call took.</param>
    /// <param name="status">How the call ended.</param>
    /// <param name="now">The current time.</param>
    public void Record(TimeSpan latency, LatencyStatus status, TimeSpan now)
    {
        if (status != LatencyStatus.Timeout)
            Answered(now);
        Keep(latency);
        if (IsObserved)
            Observe(latency, status);
    }

    /// <summary>
    /// Records a latency sample without an outcome, such as the latency of a late acknowledgement.
    /// </summary>
    public void Sample(TimeSpan latency, TimeSpan now)
    {
        Answered(now);
        Keep(latency);
    }

    /// <summary>Records a latency that the application has measured. It counts as an answered call.</summary>
    public void Report(Peer peer, TimeSpan latency, TimeSpan now)
    {
        Calls.CountAnswer();
        Sample(latency, now);
        (peer.IsPinged ? EnsureSession(peer) : Session)?.Keep(latency);
    }

    /// <summary>Stores a latency sample for the adaptive timeout and the statistics.</summary>
    public void Keep(TimeSpan latency)
    {
        _ring.Keep(latency);
        if (Reader is null) // An update that another thread overwrites does no harm.
            _average += (latency.Ticks - _average) / (_average == 0 ? 1 : SamplesInAverage);
        Reader?.OnNewSamples();
    }

    /// <summary>Passes a latency to the metrics, without keeping a sample.</summary>
    public void Observe(TimeSpan latency, LatencyStatus status)
    {
        Metrics?.Observe(latency, status);
        try
        {
            Meter?.Observe(latency, status);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A listener of the meter that fails must not fail the call that it observes.
        }
    }

    /// <summary>Records that the peer has answered, without a latency.</summary>
    /// <remarks>
    /// The time is written at most once per millisecond. If every call wrote it, the threads would contend for the
    /// cache line.
    /// </remarks>
    public void Answered(TimeSpan now)
    {
        if (now.Ticks - Volatile.Read(ref _lastAnswer) >= TimeSpan.TicksPerMillisecond)
            Volatile.Write(ref _lastAnswer, now.Ticks);
    }

    /// <summary>The latency statistics as of the last tick, with the current timeout.</summary>
    public LatencyStats Stats => _stats with { Timeout = Timeout };

    /// <summary>
    /// Publishes the statistics of <paramref name="window"/>. Only the <see cref="Reader"/> may call this method.
    /// </summary>
    public void Publish(LatencyWindow window)
    {
        if (window.Count > 0)
            _stats = new(window.Count, window.Percentile(50), window.Percentile(99), window.Mean, Timeout);
    }

    /// <summary>
    /// Clears the published statistics when the samples are no longer read. Only the <see cref="Reader"/> may call this
    /// method.
    /// </summary>
    public void Forget() => _stats = Nothing;

    /// <summary>
    /// Moves the new samples to <paramref name="into"/> and adjusts the sampling rate. Only the <see cref="Reader"/>
    /// may call this method.
    /// </summary>
    /// <returns>The number of samples.</returns>
    public int Drain(PeerTimeout into)
    {
        // Choose the next sampling rate so that a tick fills three quarters of the buffer, which then rarely overflows.
        var next = (1.0 + _sampleRate) * (_ring.Size * 0.75) / Math.Max(1, Interlocked.Exchange(ref _sampled, 0));
        Volatile.Write(ref _sampleRate, (uint)Math.Min(next, uint.MaxValue));
        return _ring.Drain(into);
    }
}

/// <summary>
/// A ring buffer of the latest unread latencies. Many threads may write without a lock, but only one thread may read.
/// </summary>
internal sealed class SampleRing(int atLeast)
{
    private const int TicksPerUnit = 100; // The unit is 10 microseconds, so an int holds over five hours.

    // The size is a power of two, because a division would be a large part of the cost of a sample.
    private readonly int[] _samples = new int[BitOperations.RoundUpToPowerOf2((uint)atLeast)];
    private long _written;
    private long _read;

    /// <summary>The number of samples that the ring can hold.</summary>
    public int Size => _samples.Length;

    /// <summary>Adds a sample. If the buffer is full, the oldest sample is overwritten.</summary>
    public void Keep(TimeSpan latency)
    {
        var index = Interlocked.Increment(ref _written) - 1;
        Volatile.Write(ref At(index), Units(latency));
    }

    /// <summary>Moves the unread samples to <paramref name="into"/>, oldest first.</summary>
    /// <returns>
    /// The number of samples moved. If this number equals <see cref="Size"/>, older samples may have been overwritten.
    /// </returns>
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
    /// <summary>Signals that there are new samples to read. Any thread may call this method.</summary>
    void OnNewSamples();
}
