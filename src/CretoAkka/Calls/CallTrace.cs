using System.Diagnostics;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>The tracing context of one call. It is <c>default</c> if nothing listens to traces or latencies.</summary>
internal readonly struct CallTrace
{
    private readonly Activity? _own;
    private readonly AmbientActivity? _caller;

    private CallTrace(Activity? own, AmbientActivity? caller) => (_own, _caller) = (own, caller);

    /// <summary>Whether there is no trace.</summary>
    public bool IsNone => _own is null && _caller is null;

    /// <summary>
    /// Starts the activity of a call. That activity is this thread's current activity until <see cref="Leave"/>.
    /// </summary>
    public static CallTrace Begin(CircuitGate gate) =>
        CircuitTelemetry.Source.HasListeners() || gate.Latency.IsObserved ? BeginActivity(gate) : default;

    private static CallTrace BeginActivity(CircuitGate gate)
    {
        var caller = AmbientActivity.Capture();
        return new(CircuitTelemetry.Call(gate.Peer.Id, gate.Circuit.State), caller);
    }

    /// <summary>
    /// Makes the caller's own activity current again. Call this when the operation has returned its task.
    /// </summary>
    public void Leave()
    {
        if (_own is not null)
            AmbientActivity.Restore(_caller);
    }

    /// <summary>
    /// Reports the outcome of the call within its activity, and ends the activity. Called once, on any thread.
    /// </summary>
    public CompletionReply End(PermitSlot slot, Outcome outcome, FailureCause cause, TimeSpan now)
    {
        var (before, activity) = (AmbientActivity.Capture(), _own ?? _caller?.Activity);
        if (activity is { IsStopped: false })
            Activity.Current = activity; // Latency observers read the current activity.
        try
        {
            var reply = slot.ReportBare(outcome, cause, now);
            _own?.SetTag("creto.outcome", reply == CompletionReply.Stale ? "Stale" : outcome.ToString());
            if (outcome == Outcome.Failure)
                _own?.SetStatus(ActivityStatusCode.Error, cause.ToString());
            return reply;
        }
        finally
        {
            CircuitTelemetry.Stop(_own);
            AmbientActivity.Restore(before);
        }
    }
}
