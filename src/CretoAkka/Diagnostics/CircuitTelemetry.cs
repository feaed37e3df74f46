using System.Diagnostics;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;

namespace CretoAkka.Diagnostics;

/// <summary>
/// Names the meter and the activity source through which the circuits report to .NET diagnostics and OpenTelemetry.
/// Both have the name <see cref="Name"/>.
/// </summary>
/// <remarks>
/// <para>
/// The meter has the instruments of <see cref="Metrics.PeerCatalogue"/> and <see cref="Metrics.NodeCatalogue"/>, under
/// shorter names (<c>circuit_breaker_trips_total</c> is <c>circuit_breaker.trips</c>), and two histograms in seconds.
/// The meter exists only if <c>creto.metrics.enabled</c> is on. Each actor
/// system has its own meter, with the name of the node in the tag <c>creto.node</c>. Each named instance of circuits
/// also has its own meter, with the instance's name in the tag <c>creto.instance</c>.
/// </para>
/// <para>
/// The activity <c>circuit.call</c> covers one call to a peer, including its operation; permits and messages have no
/// activity. The activity <c>circuit.transition</c> marks a change of a circuit's state, and
/// <c>circuit.ask_quorum</c> covers one call of <c>AskQuorum</c>.
/// </para>
/// <para>
/// Without listeners, the meter and the activities cost nothing. A listener that throws does not affect the circuits.
/// </para>
/// </remarks>
internal static class CircuitTelemetry
{
    /// <summary>The name of the meter and of the activity source.</summary>
    public const string Name = "CretoAkka";

    public const string NodeTag = "creto.node";
    public const string InstanceTag = "creto.instance";
    private const string PeerTag = "creto.peer";

    public static readonly ActivitySource Source =
        new(Name, typeof(CircuitTelemetry).Assembly.GetName().Version?.ToString());

    /// <summary>Starts the activity of a call.</summary>
    public static Activity? Call(PeerId peer, CircuitState state)
    {
        var caller = AmbientActivity.Capture();
        try
        {
            return Source.StartActivity("circuit.call", ActivityKind.Client)
                ?.SetTag(PeerTag, peer.Value).SetTag("creto.state", state.ToString());
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            AmbientActivity.Restore(caller); // A listener threw, perhaps after the activity had begun.
            return null;
        }
    }

    /// <summary>Starts the activity of a call of <c>AskQuorum</c>. The caller's own activity stays current.</summary>
    public static Activity? AskQuorum(Type request)
    {
        if (!Source.HasListeners())
            return null;
        var caller = AmbientActivity.Capture();
        try
        {
            return Source.StartActivity("circuit.ask_quorum", ActivityKind.Client)
                ?.SetTag("creto.request", TypeNames.Of(request));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // A listener threw.
        }
        finally
        {
            AmbientActivity.Restore(caller);
        }
    }

    /// <summary>Ends the activity of a call of <c>AskQuorum</c>, on any thread.</summary>
    public static void EndAskQuorum(Activity? activity, QuorumOutcome outcome)
    {
        if (activity is null)
            return;
        var before = AmbientActivity.Capture();
        activity.SetTag("creto.outcome", outcome.ToString());
        if (outcome is QuorumOutcome.Impossible or QuorumOutcome.Timeout)
            activity.SetStatus(ActivityStatusCode.Error, outcome.ToString());
        Stop(activity);
        AmbientActivity.Restore(before);
    }

    /// <summary>Ends an activity.</summary>
    public static void Stop(Activity? activity)
    {
        try
        {
            activity?.Stop();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A listener threw. Ignore the exception, because telemetry must not fail the call.
        }
    }

    /// <summary>Records a call that the circuit refused.</summary>
    public static void Refuse(in CircuitRejection rejection)
    {
        if (!Source.HasListeners())
            return;
        var caller = AmbientActivity.Capture();
        var call = Call(rejection.Peer, rejection.State);
        var reason = rejection.IsOverLimit ? "max-concurrent-calls" : rejection.Cause.ToString();
        call?.SetTag("creto.outcome", "Rejected").SetStatus(ActivityStatusCode.Error, reason);
        Stop(call);
        AmbientActivity.Restore(caller);
    }

    /// <summary>Records a change of a circuit's state.</summary>
    public static void Change(PeerId peer, CircuitState from, CircuitState to, TransitionCause cause)
    {
        if (!Source.HasListeners())
            return;
        var caller = AmbientActivity.Capture();
        try
        {
            Source.StartActivity("circuit.transition")
                ?.SetTag(PeerTag, peer.Value)
                .SetTag("creto.from", from.ToString())
                .SetTag("creto.to", to.ToString())
                .SetTag("creto.cause", cause.ToString())
                .Stop();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A listener threw. Ignore the exception, because telemetry must not disturb the circuit.
        }
        AmbientActivity.Restore(caller);
    }
}
