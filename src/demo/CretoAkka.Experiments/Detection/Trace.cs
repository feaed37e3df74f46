namespace CretoAkka.Experiments.Detection;

/// <summary>The record of one run of a situation.</summary>
/// <param name="from">The start of the period in which false suspicions are counted.</param>
/// <param name="to">The end of that period.</param>
/// <param name="heartbeatInterval">How often the peer is asked for a heartbeat for the other detectors.</param>
internal sealed class Trace(TimeSpan from, TimeSpan to, TimeSpan heartbeatInterval)
{
    // A fault that is not suspected within this time was missed.
    private static readonly TimeSpan MaxDetection = TimeSpan.FromSeconds(12);

    private readonly List<(TimeSpan From, TimeSpan To)> _trips = [];
    private readonly List<(TimeSpan From, TimeSpan To)> _tripsOfPeer = [];
    private TimeSpan _observedAt;

    public TimeSpan HeartbeatInterval => heartbeatInterval;

    /// <summary>When the heartbeats arrived.</summary>
    public List<TimeSpan> Heartbeats { get; } = [];

    public List<(TimeSpan From, TimeSpan To)> Faults { get; } = [];

    /// <summary>The number of messages sent before the first fault that never arrived.</summary>
    public long Lost { get; set; }

    /// <summary>The score of the circuit to the peer.</summary>
    public Score Circuits => ScoreOf(_trips);

    /// <summary>The false trips of the peer's own circuit.</summary>
    public int MistakesOfPeer => _tripsOfPeer.Count(IsMistake);

    /// <summary>Records for one step whether each node has cut off the other.</summary>
    public void Observe(bool isPeerCutOff, bool isCutOffByPeer, TimeSpan now)
    {
        if (isPeerCutOff)
            Extend(_trips, now);
        if (isCutOffByPeer)
            Extend(_tripsOfPeer, now);
        _observedAt = now;
    }

    /// <summary>Scores a detector by the times in which it suspected the peer.</summary>
    public Score ScoreOf(IReadOnlyList<(TimeSpan From, TimeSpan To)> suspicions)
    {
        var mistakes = suspicions.Where(IsMistake).ToList();
        var found = (
            from fault in Faults
            from hit in suspicions.Where(s => s.To > fault.From && s.From < fault.From + MaxDetection).TakeLast(1)
            select (Detection: hit.From - fault.From, Recovery: hit.To - fault.To)).ToList();
        var hasFoundAll = found.Count > 0 && found.Count == Faults.Count;
        return new(
            hasFoundAll ? found.Average(f => Math.Max(0, f.Detection.TotalSeconds)) : null,
            hasFoundAll ? found.Average(f => f.Recovery.TotalSeconds) : null,
            mistakes.Count,
            mistakes.Sum(m => (m.To - m.From).TotalSeconds),
            to - from);
    }

    private bool IsMistake((TimeSpan From, TimeSpan To) suspicion) => suspicion.From >= from && suspicion.From < to;

    private void Extend(List<(TimeSpan From, TimeSpan To)> trips, TimeSpan now)
    {
        if (trips is [.., var last] && last.To == _observedAt)
            trips[^1] = (last.From, now);
        else
            trips.Add((_observedAt, now));
    }
}

/// <summary>How well a detector did. Times are means in seconds.</summary>
/// <param name="Detection">The time from a fault until it was suspected. Null if any fault was missed.</param>
/// <param name="Recovery">From the end of a fault until the peer was trusted again.</param>
/// <param name="Mistakes">The number of false suspicions.</param>
/// <param name="SecondsWrong">Their total length.</param>
/// <param name="Duration">The length of the period in which they were counted.</param>
internal sealed record Score(double? Detection, double? Recovery, int Mistakes, double SecondsWrong, TimeSpan Duration)
{
    public double MistakesPerHour => Mistakes / Duration.TotalHours;

    public double? MistakeLength => Mistakes == 0 ? null : SecondsWrong / Mistakes;

    public double ShareWrong => SecondsWrong / Duration.TotalSeconds;
}
