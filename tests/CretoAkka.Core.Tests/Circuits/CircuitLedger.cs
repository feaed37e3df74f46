using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Circuits;

/// <summary>
/// Tracks outstanding permits, consecutive failures, successful probes and trips from the events alone. It checks
/// invariants on these counts, and does not repeat the circuit's decision logic.
/// </summary>
internal sealed class CircuitLedger
{
    private readonly Dictionary<OutcomeSource, int> _failures = [];
    private readonly List<long> _probes = [];
    private int _successfulProbes;
    private bool _silent;
    private bool _openedByCalls;
    private TimeSpan _callsDecideUntil;
    private TimeSpan? _halfOpenEndsBy;
    private TimeSpan? _announcedAt;

    public int Trips { get; private set; }

    public int Closings { get; private set; }

    public int Probes { get; private set; }

    public int StaleOutcomes { get; private set; }

    /// <summary>Records a transition that was caused by elapsed time.</summary>
    public void Elapsed(Circuit before, Circuit after)
    {
        Assert.Equal(before.Generation + 1, after.Generation);
        Assert.Contains(after.Cause, new[]
        {
            TransitionCause.OpenExpired, TransitionCause.HalfOpenExpired, TransitionCause.ForceExpired,
        });
        Changed(before, after, renewed: false);
    }

    /// <summary>Records an event and the circuit's response. Elapsed time must already be applied.</summary>
    public void Happened(HistoryEvent e, Circuit before, CircuitStep did, CircuitPolicy policy)
    {
        var after = did.Next;
        if (did.Reply is CircuitReply.Stale or CircuitReply.Rejected or CircuitReply.Refused)
            Assert.Same(before, after);
        if (IsOutcome(e) && e.Generation != before.Generation)
            Assert.Equal(CircuitReply.Stale, did.Reply);
        if (did.Reply == CircuitReply.Stale)
            StaleOutcomes++;

        if (did.Reply == CircuitReply.Admitted && before.State == CircuitState.HalfOpen)
            BookProbe(e, before, after, policy);
        if (did.Reply == CircuitReply.Recorded)
            BookOutcome(e, before, did, policy);
        if (after.Generation != before.Generation)
            Changed(before, after, e.What == Happening.Renew);

        Assert.Equal(_probes.Count, after.ProbesInFlight);
        Assert.InRange(_probes.Count, 0, policy.HalfOpenMaxCalls);
        Assert.All(_probes, generation => Assert.Equal(after.Generation, generation));
        Assert.True(after.State != CircuitState.HalfOpen || _halfOpenEndsBy is null || e.At < _halfOpenEndsBy);
    }

    private void BookProbe(HistoryEvent e, Circuit before, Circuit after, CircuitPolicy policy)
    {
        Probes++;
        _probes.Add(after.Generation);
        var answers = policy.SuccessThreshold * e.Time!.Value;
        var period = Max(answers, policy.OpenTimeout);
        if (IsPingThatWaits(e, before, policy))
            _halfOpenEndsBy = Max(_halfOpenEndsBy ?? e.At, CallsDecideUntil(before, policy) + period);
        _halfOpenEndsBy ??= e.At + period;
        if (e.Source == OutcomeSource.Calls)
            _callsDecideUntil = Max(_callsDecideUntil, e.At + Max(e.Time.Value, policy.OpenTimeout));
    }

    private bool IsPingThatWaits(HistoryEvent e, Circuit halfOpen, CircuitPolicy policy) =>
        _openedByCalls && e.Source == OutcomeSource.Session && e.At < CallsDecideUntil(halfOpen, policy);

    private TimeSpan CallsDecideUntil(Circuit halfOpen, CircuitPolicy policy) =>
        Max(_callsDecideUntil, halfOpen.EnteredAt + policy.OpenTimeout);

    private static TimeSpan Max(TimeSpan a, TimeSpan b) => a > b ? a : b;

    private void BookOutcome(HistoryEvent e, Circuit before, CircuitStep did, CircuitPolicy policy)
    {
        if (before.State == CircuitState.HalfOpen && IsOutcome(e))
        {
            Assert.True(_probes.Remove(before.Generation));
            if (e.What == Happening.Succeed && !IsPingThatWaits(e, before, policy))
                _successfulProbes++;
            Assert.Equal(_successfulProbes == policy.SuccessThreshold, did.Next.State == CircuitState.Closed);
        }
        if (before.State == CircuitState.HalfOpen && e is { What: Happening.ReportSuccess, Time: not null } && !_silent)
        {
            _successfulProbes++;
            Assert.Equal(_successfulProbes == policy.SuccessThreshold, did.Next.State == CircuitState.Closed);
        }
        if (e is { What: Happening.Fail, Source: OutcomeSource.Session }
            && before.State != CircuitState.Open && did.Next.State == CircuitState.Open)
            _silent = true; // Stays set until the circuit closes.
        if (before.State == CircuitState.Closed && did.Next.State == CircuitState.Open)
            _openedByCalls = e is { What: Happening.Fail, Source: OutcomeSource.Calls };
        if (before.State == CircuitState.Closed && before.Mode != CircuitMode.Off)
            BookWhileClosed(e, before, did, policy);
    }

    private void BookWhileClosed(HistoryEvent e, Circuit before, CircuitStep did, CircuitPolicy policy)
    {
        if (e.What is Happening.Succeed or Happening.ReportSuccess)
            _failures[SourceOf(e)] = 0;
        if (e.What is not (Happening.Fail or Happening.ReportFailure))
            return;

        var run = _failures[SourceOf(e)] = _failures.GetValueOrDefault(SourceOf(e)) + 1;
        var due = run >= policy.FailureThreshold || e.OverRate;
        var opens = before.Mode == CircuitMode.Automatic && !e.Declined;
        Assert.Equal(due && opens, did.Next.State == CircuitState.Open);
        var isAnnounced = did.Observed != TransitionCause.None;
        if (before.Mode != CircuitMode.ObserveOnly)
            Assert.Equal(due && !opens && before.Mode == CircuitMode.Automatic, isAnnounced);
        if (!isAnnounced)
            return;
        _failures.Clear();
        if (before.Mode == CircuitMode.ObserveOnly)
        {
            Assert.True(due && !(e.At < _announcedAt + policy.OpenTimeout), "announced while it would have been open");
            _announcedAt = e.At;
        }
    }

    private void Changed(Circuit before, Circuit after, bool renewed)
    {
        Assert.Equal(before.Generation + 1, after.Generation);
        _probes.Clear();
        _successfulProbes = 0;
        if (!renewed) // A renewal keeps the failures and the deadline.
        {
            _failures.Clear();
            _halfOpenEndsBy = _announcedAt = null;
            _callsDecideUntil = default;
        }
        _openedByCalls &= after.Mode == CircuitMode.Automatic;
        if (after.State == CircuitState.Closed)
            _silent = false;
        if (before.State != CircuitState.Open && after.State == CircuitState.Open)
            Trips++;
        if (before.State == CircuitState.HalfOpen && after.Cause == TransitionCause.ProbesSucceeded)
            Closings++;
    }

    private static OutcomeSource SourceOf(HistoryEvent e) =>
        e.What is Happening.ReportFailure or Happening.ReportSuccess ? OutcomeSource.Calls : e.Source;

    private static bool IsOutcome(HistoryEvent e) => e.What is Happening.Succeed or Happening.Fail or Happening.Ignore;
}
