namespace CretoAkka.Core.Links.Outbound;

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

    // The recent silent time and responsive time, in seconds.
    private double _silent;
    private double _responsive;
    private TimeSpan? _silentSince;

    /// <summary>When the circuit last closed.</summary>
    public TimeSpan ClosedAt { get; private set; }

    /// <summary>How long the peer is not pinged each time its circuit opens during the current outage.</summary>
    public TimeSpan Penalty { get; private set; }

    /// <summary>Records that a closed circuit has opened automatically.</summary>
    /// <param name="silentSince">When the peer began to fail.</param>
    public void OnTrip(TimeSpan silentSince)
    {
        if (circuit.IsClient)
            return;
        _silentSince = Times.Max(silentSince, ClosedAt);
        Add(ref _responsive, _silentSince.Value - ClosedAt);
        var odds = _silent >= _responsive * MaxOdds ? MaxOdds : _silent / _responsive;
        Penalty = Times.Min(TimeSpan.FromSeconds(_silent * odds), circuit.OpenTimeout);
        _responsive = Math.Min(_responsive, _silent * MaxCredit);
    }

    public void OnClosed(TimeSpan now)
    {
        if (now - _silentSince is { } outage)
            Add(ref _silent, Times.Min(outage, circuit.Policy.ProbeInterval * MaxIntervalsPerOutage));
        else
            Add(ref _responsive, now - ClosedAt); // The trip was not counted, so the peer was responsive all along.
        ClosedAt = now;
        _silentSince = null;
        Penalty = TimeSpan.Zero;
    }

    public void Clear()
    {
        _silent = 0;
        _responsive = 0;
        _silentSince = null;
        Penalty = TimeSpan.Zero;
    }

    private void Add(ref double total, TimeSpan span)
    {
        var decay = Math.Exp(-span / circuit.OpenTimeout);
        (_silent, _responsive) = (_silent * decay, _responsive * decay);
        total += circuit.OpenTimeout.TotalSeconds * (1 - decay);
    }
}
