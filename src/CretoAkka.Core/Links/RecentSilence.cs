namespace CretoAkka.Core.Links;

/// <summary>
/// Measures how much of the recent past a peer was silent, and derives how long its next trip lasts at least. A peer
/// that is rarely silent gets no penalty, however often it trips. Not thread-safe.
/// </summary>
/// <remarks>Both times decay exponentially, with the open timeout as their time constant.</remarks>
internal sealed class RecentSilence(LinkCircuit circuit)
{
    // An outage counts for at most this many probe intervals. Otherwise a penalty would count as silence and
    // cause the next penalty, and a single long outage would make a peer look unstable.
    private const int MaxIntervalsPerOutage = 2;

    // The penalty is the recent silence times the ratio of silent to responsive time. This limits that ratio.
    private const double MaxOdds = 2;

    // A long healthy past counts for at most this many times the silence, or it would hide a peer that begins to flap.
    private const double MaxCredit = 10;

    // An unstable peer's timeout is at most this many times its shortest latency.
    private const double TimeoutPerLatency = 4;

    // Both in seconds.
    private double _silent;
    private double _responsive;
    private TimeSpan _closedAt;
    private TimeSpan? _silentSince;

    // The shortest latency since the last trip, as long as the peer counts as unstable; otherwise null.
    private TimeSpan? _minLatency;
    private bool _isUnstable;

    /// <summary>How long the peer is not pinged after each trip of its current outage.</summary>
    public TimeSpan Penalty { get; private set; }

    /// <summary>
    /// The longest timeout; null: no limit. The late answers of a peer that flaps would otherwise raise its timeout
    /// until its outages go unnoticed. A peer that is slow has no fast answers, so it keeps a long timeout.
    /// </summary>
    public TimeSpan? MaxTimeout => circuit.IsClosed ? _minLatency * TimeoutPerLatency : null;

    public void RecordLatency(TimeSpan latency, TimeSpan now)
    {
        _isUnstable &= !circuit.IsClosed || now - _closedAt < circuit.OpenTimeout;
        _minLatency = _isUnstable ? Times.Earliest(_minLatency, latency) : null;
    }

    /// <summary>Records that a closed circuit has opened by itself.</summary>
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
