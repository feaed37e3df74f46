using Akka.Remote;

namespace CretoAkka.Experiments.Detection;

/// <summary>One of Akka's failure detectors, which is run on the heartbeats of a trace.</summary>
/// <param name="Name">Its name in tables.</param>
/// <param name="Create">Creates it from the acceptable pause, the heartbeat interval and a clock.</param>
internal sealed record HeartbeatDetector(string Name, Func<TimeSpan, TimeSpan, Clock, FailureDetector> Create)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    /// <summary>Uses the threshold and minimum standard deviation of Akka.Cluster.</summary>
    public static readonly HeartbeatDetector PhiAccrual = new(
        "Phi accrual",
        static (pause, interval, clock) => new PhiAccrualFailureDetector(
            threshold: 8, maxSampleSize: 200, TimeSpan.FromMilliseconds(100), pause, interval, clock: clock));

    public static readonly HeartbeatDetector Deadline = new(
        "Deadline",
        static (pause, interval, clock) => new DeadlineFailureDetector(pause + Step, interval, clock));

    /// <summary>
    /// Tunes the acceptable pause to a detection time in seconds, and returns the score. Uses a pause of zero if the
    /// detector cannot be that fast.
    /// </summary>
    public Score TunedTo(double detection, Trace trace)
    {
        // Detection time grows with the pause. False suspicions that overlap a fault make a second round necessary.
        var (pause, score) = (0.0, ScoreOf(trace, TimeSpan.Zero));
        for (var round = 0; round < 2 && score.Detection is { } measured; round++)
        {
            pause = Math.Max(0, pause + detection - measured);
            score = ScoreOf(trace, TimeSpan.FromSeconds(pause));
        }
        return score;
    }

    public Score ScoreOf(Trace trace, TimeSpan pause)
    {
        var now = trace.Heartbeats[0];
        var detector = Create(pause, trace.HeartbeatInterval, () => (long)now.TotalMilliseconds);
        List<(TimeSpan From, TimeSpan To)> suspicions = [];
        foreach (var arrival in trace.Heartbeats)
        {
            now += trace.HeartbeatInterval + Step;
            while (now < arrival && detector.IsAvailable)
                now += Step;
            if (now < arrival)
                suspicions.Add((now, arrival));
            now = arrival;
            detector.HeartBeat();
        }
        return trace.ScoreOf(suspicions);
    }
}
