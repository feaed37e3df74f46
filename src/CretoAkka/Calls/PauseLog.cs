using Akka.Event;
using CretoAkka.Core;

namespace CretoAkka.Calls;

/// <summary>Warns of the pauses of this process, at most once a minute. Used only by the sweeper.</summary>
internal sealed class PauseLog(ILoggingAdapter log)
{
    // Peers do not notice a shorter pause.
    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private TimeSpan _longest; // The longest pause since the last warning.
    private TimeSpan _quietUntil;

    /// <summary>Records a sweep, and the pause before it. That is zero if there was none.</summary>
    public void OnSweep(TimeSpan pause, TimeSpan now)
    {
        _longest = Times.Max(_longest, pause);
        if (_longest < MinPause || now < _quietUntil)
            return;
        log.Warning(
            "This process did not run for {Seconds} s, so circuits may have opened although their peers are healthy. "
            + "Look for a long garbage collection, blocked threads, a lack of processors or a suspended machine",
            Math.Round(_longest.TotalSeconds, 1));
        (_longest, _quietUntil) = (TimeSpan.Zero, now + Interval);
    }
}
