namespace CretoAkka.Core.Links.Outbound;

/// <summary>Computes how long the peer may take to answer a marker or a ping. Not thread-safe.</summary>
/// <remarks>
/// The peer's adaptive timeout is corrected in this order:
/// <list type="number">
/// <item>On a link that stalls repeatedly, <see cref="StallMemory"/> keeps it steady.</item>
/// <item>For an unstable peer, it is limited by the peer's shortest latency.</item>
/// <item>A target that is regularly slow gets the time that it needs, see <see cref="TargetPace"/>.</item>
/// <item>The session's minimum and maximum apply.</item>
/// <item>The first probe of a half-open circuit gets at least a second.</item>
/// </list>
/// <para>
/// A liar can stay trusted by acknowledging a message now and then, but must answer each marker within the maximum. If
/// it claims a backlog, it must instead confirm one message in each timeout. If it claims a full mailbox, it stays
/// trusted, and the messages that wait for room expire, unless it acknowledges messages of their class.
/// </para>
/// </remarks>
internal sealed class SessionTimeout(LinkCircuit circuit)
{
    // An unstable peer's timeout is at most this many times its shortest latency. Without the limit, the late answers
    // of a flapping peer would raise its timeout until its outages went unnoticed. A peer that is always slow keeps a
    // long timeout.
    private const double TimeoutPerLatency = 4;

    private static readonly TimeSpan MinProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly StallMemory _stalls = new();

    // The shortest latency since the last trip. Null unless the peer is unstable.
    private TimeSpan? _minLatency;
    private bool _isUnstable;

    public TimeSpan ForMarker => Bounded(Times.Max(
        Times.Min(_stalls.Steady(Bounded(circuit.AdaptiveTimeout)), UnstableLimit), circuit.Target.MinTimeout));

    /// <summary>The timeout of a ping that has a permit.</summary>
    public TimeSpan ForProbe => circuit.IsClosed ? ForMarker : Times.Max(ForMarker, MinProbeTimeout);

    private TimeSpan UnstableLimit =>
        circuit.IsClosed && _minLatency is { } latency ? latency * TimeoutPerLatency : TimeSpan.MaxValue;

    public void RecordLatency(TimeSpan latency, TimeSpan now)
    {
        _stalls.Record(latency, Bounded(circuit.AdaptiveTimeout), now);
        _isUnstable &= !circuit.IsClosed || now - circuit.Silence.ClosedAt < circuit.OpenTimeout;
        _minLatency = _isUnstable ? Times.Earliest(_minLatency, latency) : null;
    }

    /// <summary>
    /// Records that a closed circuit has opened automatically. With a penalty of at least one probe interval, the peer
    /// is unstable until its circuit has been closed for an open timeout.
    /// </summary>
    public void OnTrip(TimeSpan penalty)
    {
        _isUnstable = penalty >= circuit.Policy.ProbeInterval;
        _minLatency = null;
    }

    public void Clear()
    {
        _stalls.Clear();
        _isUnstable = false;
        _minLatency = null;
    }

    private TimeSpan Bounded(TimeSpan timeout) => circuit.Policy.Session.TimeoutFor(timeout);
}
