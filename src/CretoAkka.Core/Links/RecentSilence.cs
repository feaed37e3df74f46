namespace CretoAkka.Core.Links;

/// <summary>
/// Measures how long a peer was silent and how long it was responsive in the recent past, and derives a penalty: the
/// minimum length of its next open period. A peer that is rarely silent gets almost no penalty, however often its
/// circuit trips. Not thread-safe.
/// </summary>
/// <remarks>
/// The silent time and the responsive time decay exponentially, with the open timeout as the time constant.
/// </remarks>
internal sealed class RecentSilence(LinkCircuit circuit)
{
    // One outage adds at most this many probe intervals to the silent time. Without the cap, a single long outage would
    // make a peer look unstable. Also, a penalty prolongs the outage, so each penalty would cause the next.
    private const int MaxIntervalsPerOutage = 2;

    // The penalty is the silent time multiplied by the ratio of silent to responsive time. This constant caps the
    // ratio.
    private const double MaxOdds = 2;

    // The responsive time is capped at this multiple of the silent time. Otherwise a long healthy past would hide that
    // a peer has begun to flap.
    private const double MaxCredit = 10;

    // An unstable peer's timeout is at most this many times its shortest latency.
    private const double TimeoutPerLatency = 4;

    // The recent silent time and responsive time, in seconds.
    private double _silent;
    private double _responsive;
    private TimeSpan _closedAt;
    private TimeSpan? _silentSince;

    // The shortest latency since the last trip. Null unless the peer counts as unstable, which means that the trip gave
    // it a penalty of at least one probe interval.
    private TimeSpan? _minLatency;
    private bool _isUnstable;

    /// <summary>How long the peer is not pinged each time its circuit opens during the current outage.</summary>
    public TimeSpan Penalty { get; private set; }

    /// <summary>
    /// The upper limit of the timeout of a peer that was often silent recently, or null if no limit applies. Without
    /// the limit, the late answers of a flapping peer would raise its timeout until its outages went unnoticed. The
    /// limit is based on the shortest latency, so a peer that is always slow keeps a long timeout.
    /// </summary>
    public TimeSpan? MaxTimeout => circuit.IsClosed ? _minLatency * TimeoutPerLatency : null;

    public void RecordLatency(TimeSpan latency, TimeSpan now)
    {
        _isUnstable &= !circuit.IsClosed || now - _closedAt < circuit.OpenTimeout;
        _minLatency = _isUnstable ? Times.Earliest(_minLatency, latency) : null;
    }

    /// <summary>Records that a closed circuit has opened automatically.</summary>
    /// <param name="silentSince">When the peer began to fail.</param>
    public void OnTrip(TimeSpan silentSince)
    {
        _silentSince = Times.Max(silentSince, _closedAt);
        Add(ref _responsive, _silentSince.Value - _closedAt);
        var odds = _silent >= _responsive * MaxOdds ? MaxOdds : _silent / _responsive;
        Penalty = Times.Min(TimeSpan.FromSeconds(_silent * odds), circuit.OpenTimeout);
        _responsive = Math.Min(_responsive, _silent * MaxCredit);
        (_isUnstable, _minLatency) = (Penalty >= circuit.Policy.ProbeInterval, null);
    }

    public void OnClosed(TimeSpan now)
    {
        if (now - _silentSince is { } outage)
            Add(ref _silent, Times.Min(outage, circuit.Policy.ProbeInterval * MaxIntervalsPerOutage));
        (_closedAt, _silentSince, Penalty) = (now, null, TimeSpan.Zero);
    }

    public void Clear()
    {
        (_silent, _responsive, _silentSince, Penalty) = (0, 0, null, TimeSpan.Zero);
        (_isUnstable, _minLatency) = (false, null);
    }

    private void Add(ref double total, TimeSpan span)
    {
        var decay = Math.Exp(-span / circuit.OpenTimeout);
        (_silent, _responsive) = (_silent * decay, _responsive * decay);
        total += circuit.OpenTimeout.TotalSeconds * (1 - decay);
    }
}
