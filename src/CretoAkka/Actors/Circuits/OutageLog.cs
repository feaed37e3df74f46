using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Circuits;

/// <summary>
/// Warns of the beginning and the end of a peer's outage, and logs the probes between them for debugging. Used only by
/// the circuit's actor.
/// </summary>
internal sealed class OutageLog(ICircuitView view, ILoggingAdapter log)
{
    private readonly TimeSpan _createdAt = view.Now;
    private long _outage;
    private long _explainedOutage;
    private TimeSpan? _began;
    private long _lostBefore;
    private LogLevel? _suspicionLevel; // The end of a suspicion is logged at the level of its beginning.

    private TimeSpan Began => _began ?? _createdAt;

    private double Seconds => Math.Round((view.Now - Began).TotalSeconds, 1);

    // If the peer was removed during this outage, its counters have ended with it.
    private object Lost => view.Peer.Role.HasLeft && Began <= _createdAt
        ? "all that were sent while the peer was removed"
        : view.Peer.Counters.LostMessages - _lostBefore;

    public void OnTransition(CircuitTransition t)
    {
        Track(t.Stats);
        var explainsCheck = t.CheckFailure is not null && _explainedOutage != _outage;
        if (explainsCheck)
            _explainedOutage = _outage;
        if (t is { To: CircuitState.Closed, Cause: not TransitionCause.Evicted })
            log.Warning(
                "Circuit {Peer} {From} -> {To} because of {Cause}, after {Seconds} s. Messages lost meanwhile: {Count}",
                t.Peer, t.From, t.To, t.Cause, Seconds, Lost);
        else if (explainsCheck)
            log.Warning(
                "Circuit {Peer} {From} -> {To} because of {Cause}. The last health check failed: {Why}",
                t.Peer, t.From, t.To, t.Cause, Printable.Line(t.CheckFailure!));
        else if (t is { From: CircuitState.Closed, Error: { } error })
            log.Warning(
                "Circuit {Peer} {From} -> {To} because of {Cause}. The last call failed with {ErrorType}: {Why}",
                t.Peer, t.From, t.To, t.Cause, error.GetType().Name, Printable.Shorten(error.Message ?? ""));
        else if (t is { From: not CircuitState.Closed, To: not CircuitState.Closed, Stats.Mode: CircuitMode.Automatic })
            log.Debug("Circuit {Peer} {From} -> {To} because of {Cause}", t.Peer, t.From, t.To, t.Cause);
        else
            log.Warning("Circuit {Peer} {From} -> {To} because of {Cause}", t.Peer, t.From, t.To, t.Cause);
    }

    public void OnTripRefused(TripRefused t)
    {
        Track(t.Stats);
        if (t.IsRepeated)
            return;
        // The warning about the lost quorum names this peer too. A refused command or quarantine is another matter.
        var level = t.IsExpected ? LogLevel.DebugLevel
            : t.IsQuorumLost && t.Cause != TransitionCause.None ? LogLevel.InfoLevel
            : LogLevel.WarningLevel;
        _suspicionLevel = _suspicionLevel > level ? _suspicionLevel : level;
        log.Log(
            level, cause: null, "Circuit {Peer} fails, but stays closed because of {Refusal}: {Why}",
            t.Peer, t.Refusal, t.Why);
    }

    public void OnSuspectRecovered()
    {
        log.Log(
            Lost is 0L ? _suspicionLevel ?? LogLevel.WarningLevel : LogLevel.WarningLevel, cause: null,
            "Circuit {Peer} is no longer suspected, after {Seconds} s. Messages lost meanwhile: {Count}",
            view.Peer.Id, Seconds, Lost);
        _suspicionLevel = null;
    }

    private void Track(in CircuitStats stats)
    {
        if (stats.Outage is { } outage && outage.Number != _outage)
            (_outage, _began, _lostBefore) = (outage.Number, view.Now - outage.Length, view.Peer.Counters.LostMessages);
    }
}
