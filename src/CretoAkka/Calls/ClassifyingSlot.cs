using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;

namespace CretoAkka.Calls;

/// <summary>Decides how the end of a call counts for its circuit, by the call's options, and reports that.</summary>
internal abstract class ClassifyingSlot(SlotTable table) : PermitSlot(table)
{
    /// <summary>The flow of the call, if the call is a probe.</summary>
    public ProbeFlow? Probe { get; set; }

    protected CallOptions? Options { get; set; }

    /// <summary>The token of the caller.</summary>
    protected CancellationToken Caller { get; set; }

    /// <inheritdoc/>
    protected override bool IsAdaptive => base.IsAdaptive
        && Options is not { WaitsForPeer: true } && !(Options is { HasTimeoutFloor: true } && HasNoKind);

    /// <inheritdoc/>
    protected override Outcome ClassifyTimeout() => Options?.ClassifyTimeout?.Invoke() ?? Outcome.Failure;

    /// <summary>Reports that the deadline has passed, and returns the exception for the caller.</summary>
    protected CircuitTimeoutException ReportTimeout()
    {
        IsUnanswered = Options?.IsUnavailable is not null
            || (!Timeout.IsFixed && BareTimeout < Gate.Peer.Settings.AdaptiveTimeout?.BaseTimeout);
        var timeout = new CircuitTimeoutException(Gate.Peer.Id, Timeout.Duration)
        {
            Setting = Timeout.Source == TimeoutSource.Options && Options is { HasTimeoutFloor: true }
                ? "PeerCircuitHandlerOptions.TimeoutOf"
                : Timeout.Setting,
        };
        Error = new(timeout); // The slot is not used again.
        base.Expire();
        return timeout;
    }

    // Catches and returns the exception of a user's classifier, because the permit must be released in any case.
    protected Exception? ReportClassified<T>(T result)
    {
        var (outcome, thrown) = (Outcome.Neutral, (Exception?)null);
        var now = Now;
        try
        {
            outcome = CallOptions.Of(Options, result, now - StartedAt);
            if (outcome == Outcome.Failure && Probe is { HadRefusal: true })
                (outcome, IsRefusedInside) = (Outcome.Neutral, true);
            IsUnanswered = outcome == Outcome.Failure && Options?.IsUnavailable?.Invoke(result) is true;
        }
        catch (Exception e)
        {
            thrown = e;
            _ = LateResults.ReleaseAsync(result, Options);
        }
        Report(outcome, FailureCause.Result, now);
        return thrown;
    }

    protected Exception Report(Exception exception)
    {
        // The exception's type is not checked, because some client libraries throw their own exception type on
        // cancellation.
        if (Caller.IsCancellationRequested)
        {
            ReportCancellation();
            return exception;
        }
        var outcome = Outcome.Neutral;
        var now = Now;
        try
        {
            IsUnanswered = Options?.IsUnavailable?.Invoke(exception) is true;
            outcome = CallOptions.Of(Options, exception, now - StartedAt);
        }
        catch (Exception e)
        {
            exception = e;
        }
        if (outcome != Outcome.Success && !IsCheck && (Probe is { HadRefusal: true } || IsOwnRefusal(exception)))
            (outcome, IsRefusedInside) = (Outcome.Neutral, true);
        else if (outcome == Outcome.Neutral && IsUnanswered && !CountsDeadline(exception, now))
            RecordGivingUp(now);
        Report(outcome, new CallError(exception), now);
        return exception;
    }

    private bool IsOwnRefusal(Exception exception) =>
        ExceptionChain.Of(exception).OfType<CircuitOpenException>().Any(refusal => refusal.Peer == Gate.Peer.Id);

    // The client's timer may fire a little early. A much earlier end is the peer's answer, not the deadline.
    private bool CountsDeadline(Exception exception, TimeSpan now) =>
        Options is { MaxWait: { } deadline, IsShortDeadline: { } isDeadline } && isDeadline(exception)
        && now - StartedAt >= deadline * 0.9 && TryReportDeadline(deadline * 0.9);

    protected void Report(Outcome outcome, CallError error, TimeSpan now)
    {
        Error = error;
        Report(outcome, FailureCause.Exception, now);
        Error = default;
    }

    protected void ReportCancellation()
    {
        var now = Now;
        IsUnanswered = Options?.IsUnavailable is not null;
        RecordGivingUp(now);
        Report(IsLate(now) ? ClassifyTimeout() : Outcome.Neutral, FailureCause.Timeout, now);
    }

    private bool IsLate(TimeSpan now) => now - StartedAt >= Options?.CancellationFailsAfter;

    private void RecordGivingUp(TimeSpan now)
    {
        if (IsOrdinary && !IsOverdue(now) && !IsLate(now) && Options is not { IsEndless: true }
            && Gate.Calls.Cancelled.Record(now - StartedAt, now))
            Table.WarnOfGivingUp(Gate.Peer.Id, now - StartedAt);
    }
}
