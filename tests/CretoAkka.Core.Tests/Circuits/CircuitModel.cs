using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>
/// The reference model of a circuit. It is deliberately simple: it is mutable, has one variable for each fact, and
/// advances time event by event. It must agree with the real circuit after every step.
/// </summary>
internal sealed class CircuitModel
{
    public CircuitState State;
    public CircuitMode Mode;
    public long Generation;
    public TransitionCause Cause;
    public TransitionCause TripCause;
    public FailureCause LastFailure;
    public bool Suspected;
    public int CallFailures;
    public int SessionFailures;
    public int ProbesOut;
    public int ProbesGood;
    public int Trips;
    public TimeSpan Entered;
    public TimeSpan? Deadline;
    private TimeSpan _began;
    private TimeSpan _quietFrom;
    private bool _sessionSilent;
    private bool _openedByCalls;
    private TimeSpan _pingsCountFrom;
    private TimeSpan _openTimeout;

    public CircuitModel(CircuitPolicy policy, TimeSpan now)
    {
        Mode = policy.Mode;
        Entered = _began = _quietFrom = now;
    }

    public (CircuitReply Reply, TransitionCause Observed) Happen(HistoryEvent e, CircuitPolicy policy)
    {
        _openTimeout = policy.OpenTimeout;
        PassTime(e.At, policy);
        switch (e.What)
        {
            case Happening.Tick:
                return (CircuitReply.None, default);
            case Happening.Admit:
                return (Admit(e, policy), default);
            case Happening.Succeed or Happening.Fail or Happening.Ignore:
                return Outcome(e, policy);
            case Happening.ReportSuccess:
                return (ReportedSuccess(e, policy), default);
            case Happening.ReportFailure:
                return ReportedFailure(e, policy);
            case Happening.Answer:
                return (Answer(e), default);
            default:
                return (Obey(e, policy), default);
        }
    }

    private CircuitReply Admit(HistoryEvent e, CircuitPolicy policy)
    {
        if (State == CircuitState.Open)
            return CircuitReply.Rejected;
        if (State == CircuitState.Closed)
            return CircuitReply.Admitted;
        if (ProbesOut == policy.HalfOpenMaxCalls)
            return CircuitReply.Rejected;
        ProbesOut++;
        var all = TimeSpan.Zero;
        for (var i = 0; i < policy.SuccessThreshold; i++)
            all += e.Time!.Value;
        var period = all > policy.OpenTimeout ? all : policy.OpenTimeout;
        if (IsPingThatWaits(e) && !(Deadline > _pingsCountFrom + period))
            Deadline = _pingsCountFrom + period;
        Deadline ??= e.At + period;
        if (e.Source == OutcomeSource.Calls)
            _pingsCountFrom = new[] { _pingsCountFrom, e.At + policy.OpenTimeout, e.At + e.Time!.Value }.Max();
        return CircuitReply.Admitted;
    }

    private bool IsPingThatWaits(HistoryEvent e) =>
        e.Source == OutcomeSource.Session && _openedByCalls && e.At < _pingsCountFrom;

    private (CircuitReply, TransitionCause) Outcome(HistoryEvent e, CircuitPolicy policy)
    {
        if (e.Generation != Generation || State == CircuitState.Open)
            return (CircuitReply.Stale, default);
        if (State == CircuitState.HalfOpen)
            return (ProbeEnded(e, policy), default);
        if (e.What == Happening.Fail)
            return CountFailure(e, policy);
        if (e.What == Happening.Succeed && e.Source == OutcomeSource.Calls)
            CallFailures = 0;
        if (e.What == Happening.Succeed && e.Source == OutcomeSource.Session)
            SessionFailures = 0;
        return (CircuitReply.Recorded, default);
    }

    private CircuitReply ProbeEnded(HistoryEvent e, CircuitPolicy policy)
    {
        if (ProbesOut == 0)
            return CircuitReply.Stale;
        ProbesOut--;
        if (e.What == Happening.Succeed && !IsPingThatWaits(e))
            ProbesGood++;
        if (ProbesGood == policy.SuccessThreshold)
            Move(CircuitState.Closed, CircuitMode.Automatic, TransitionCause.ProbesSucceeded, e.At);
        if (e.What == Happening.Fail)
        {
            LastFailure = e.Cause;
            Trip(TransitionCause.ProbeFailed, e.At, policy);
            _sessionSilent |= e.Source == OutcomeSource.Session;
        }
        return CircuitReply.Recorded;
    }

    private CircuitReply ReportedSuccess(HistoryEvent e, CircuitPolicy policy)
    {
        if (State == CircuitState.Closed)
            CallFailures = 0;
        if (State != CircuitState.HalfOpen)
            return CircuitReply.Recorded;
        if (e.Time.GetValueOrDefault() < _began)
            return CircuitReply.Stale;
        if (!_sessionSilent)
            ProbesGood++;
        if (ProbesGood == policy.SuccessThreshold)
            Move(CircuitState.Closed, CircuitMode.Automatic, TransitionCause.ProbesSucceeded, e.At);
        return CircuitReply.Recorded;
    }

    private (CircuitReply, TransitionCause) ReportedFailure(HistoryEvent e, CircuitPolicy policy)
    {
        if (State == CircuitState.Closed)
            return CountFailure(e with { Source = OutcomeSource.Calls }, policy);
        if (State == CircuitState.HalfOpen && e.Time < _began)
            return (CircuitReply.Stale, default);
        if (State == CircuitState.HalfOpen)
        {
            LastFailure = e.Cause;
            Trip(TransitionCause.ProbeFailed, e.At, policy);
        }
        return (CircuitReply.Recorded, default);
    }

    private CircuitReply Answer(HistoryEvent e)
    {
        if (e.Generation != Generation)
            return CircuitReply.Stale;
        if (State == CircuitState.Open && Mode == CircuitMode.Automatic)
            Move(CircuitState.HalfOpen, CircuitMode.Automatic, TransitionCause.PeerAnswered, e.At);
        return CircuitReply.Recorded;
    }

    // Applies expired deadlines and quiet periods in chronological order.
    private void PassTime(TimeSpan now, CircuitPolicy policy)
    {
        while (true)
        {
            var quiet = State == CircuitState.Closed && Trips > 0 ? _quietFrom + policy.OpenTimeout : TimeSpan.MaxValue;
            var deadline = Deadline ?? TimeSpan.MaxValue;
            if (quiet > now && deadline > now)
                return;
            if (quiet <= deadline)
            {
                Trips--;
                _quietFrom = quiet;
            }
            else
                Expire(deadline, policy);
        }
    }

    private void Expire(TimeSpan at, CircuitPolicy policy)
    {
        if (State == CircuitState.HalfOpen)
        {
            // No probe failed, so the trip count and the open period stay the same.
            var trips = Trips;
            Trips = trips > 0 ? trips - 1 : 0;
            Trip(TransitionCause.HalfOpenExpired, at, policy);
            Trips = trips;
        }
        else if (Mode == CircuitMode.Automatic)
            Move(CircuitState.HalfOpen, CircuitMode.Automatic, TransitionCause.OpenExpired, at);
        else
            LetGo(TransitionCause.ForceExpired, at, policy);
    }

    private (CircuitReply, TransitionCause) CountFailure(HistoryEvent e, CircuitPolicy policy)
    {
        if (Mode == CircuitMode.Off)
            return (CircuitReply.Recorded, default);

        if (Mode == CircuitMode.ObserveOnly && e.At < _quietFrom)
            return (CircuitReply.Recorded, default);

        LastFailure = e.Cause;
        _quietFrom = e.At;
        var run = e.Source == OutcomeSource.Calls ? ++CallFailures : ++SessionFailures;
        var verdict = TransitionCause.None;
        if (e.OverRate)
            verdict = TransitionCause.FailureRate;
        if (run >= policy.FailureThreshold)
            verdict = TransitionCause.ConsecutiveFailures;

        var declined = e.Declined && Mode == CircuitMode.Automatic;
        if (verdict != TransitionCause.None && declined)
            Suspected = true;
        else if (verdict != TransitionCause.None && Mode == CircuitMode.Automatic)
        {
            Trip(verdict, e.At, policy);
            _sessionSilent = e.Source == OutcomeSource.Session;
            _openedByCalls = e is { What: Happening.Fail, Source: OutcomeSource.Calls };
        }
        if (verdict == TransitionCause.None || !declined && Mode != CircuitMode.ObserveOnly)
            return (CircuitReply.Recorded, default);
        CallFailures = SessionFailures = 0;
        if (Mode == CircuitMode.ObserveOnly)
            _quietFrom += NextPeriod(policy); // Quiet time starts when the open period would have ended.
        return (CircuitReply.Recorded, verdict);
    }

    private CircuitReply Obey(HistoryEvent e, CircuitPolicy policy)
    {
        if (e.What == Happening.Renew)
        {
            Generation++;
            _began = e.At;
            ProbesOut = ProbesGood = 0;
            return CircuitReply.Recorded;
        }
        if (e.What == Happening.Trust)
            Suspected = false;
        if (e.What == Happening.Evict && Mode == CircuitMode.Automatic && State != CircuitState.Closed)
        {
            Move(CircuitState.Closed, Mode, TransitionCause.Evicted, e.At);
            Suspected = true;
        }
        if (e.What == Happening.Reconsider && Mode == CircuitMode.Automatic && State == CircuitState.Open)
            Move(CircuitState.HalfOpen, Mode, TransitionCause.LocalIsolation, e.At);
        if (e.What is Happening.Trust or Happening.Evict or Happening.Reconsider)
            return CircuitReply.Recorded;
        if (e.Declined)
        {
            if (e.What == Happening.Quarantine && State == CircuitState.Closed && Mode == CircuitMode.Automatic)
                Suspected = true;
            return CircuitReply.Declined;
        }
        if (Mode == CircuitMode.Quarantined && e.What is not (Happening.Quarantine or Happening.ReleaseQuarantine))
            return CircuitReply.Refused;

        if (e.What == Happening.ForceOpen)
            Force(CircuitState.Open, CircuitMode.ForcedOpen, TransitionCause.ForcedOpen, e);
        if (e.What == Happening.ForceClose)
            Force(CircuitState.Closed, CircuitMode.ForcedClosed, TransitionCause.ForcedClosed, e);
        if (e.What == Happening.Quarantine && Mode != CircuitMode.Quarantined)
            Move(CircuitState.Open, CircuitMode.Quarantined, TransitionCause.Evidence, e.At);
        if (e.What == Happening.ReleaseQuarantine && Mode == CircuitMode.Quarantined)
            LetGo(TransitionCause.QuarantineReleased, e.At, policy);
        if (e.What == Happening.SetMode && Mode != e.Mode
            && Mode is not (CircuitMode.ForcedOpen or CircuitMode.ForcedClosed))
            Move(CircuitState.Closed, e.Mode, TransitionCause.ModeChanged, e.At);
        if (e.What == Happening.Reset)
        {
            Move(CircuitState.Closed, policy.Mode, TransitionCause.Reset, e.At);
            Trips = 0;
            TripCause = TransitionCause.None;
            LastFailure = FailureCause.Unspecified;
        }
        return CircuitReply.Recorded;
    }

    private void Force(CircuitState state, CircuitMode mode, TransitionCause cause, HistoryEvent e)
    {
        if (Mode != mode)
            Move(state, mode, cause, e.At);
        Deadline = e.Time == null ? null : e.At + e.Time;
    }

    private void LetGo(TransitionCause cause, TimeSpan at, CircuitPolicy policy)
    {
        if (State == CircuitState.Open && policy.Mode == CircuitMode.Automatic)
            Move(CircuitState.HalfOpen, policy.Mode, cause, at);
        else
            Move(CircuitState.Closed, policy.Mode, cause, at);
    }

    private void Trip(TransitionCause cause, TimeSpan at, CircuitPolicy policy)
    {
        Move(CircuitState.Open, Mode, cause, at);
        Deadline = at + NextPeriod(policy);
    }

    private TimeSpan NextPeriod(CircuitPolicy policy)
    {
        var period = policy.OpenTimeout;
        var periodBefore = period;
        for (var i = 0; i < Trips; i++)
        {
            periodBefore = period;
            period *= policy.Backoff.Factor;
        }
        if (policy.Backoff.Factor > 1 && periodBefore < policy.Backoff.Maximum)
            Trips++;
        return period > policy.Backoff.Maximum ? policy.Backoff.Maximum : period;
    }

    private void Move(CircuitState state, CircuitMode mode, TransitionCause cause, TimeSpan at)
    {
        State = state;
        Mode = mode;
        Cause = cause;
        Suspected = false;
        if (state == CircuitState.Closed)
            _sessionSilent = false;
        if (state == CircuitState.Closed || mode != CircuitMode.Automatic)
            _openedByCalls = false;
        if (state == CircuitState.Open)
            TripCause = cause;
        Generation++;
        CallFailures = SessionFailures = ProbesOut = ProbesGood = 0;
        Entered = _began = _quietFrom = at;
        _pingsCountFrom = at + _openTimeout;
        Deadline = null;
    }
}
