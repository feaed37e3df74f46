using System.Runtime.CompilerServices;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Gates.CallRules;

/// <summary>The record of the calls to one peer, apart from its circuit. Thread-safe.</summary>
/// <param name="withoutKind">The latencies of the calls that have no kind.</param>
internal sealed class PeerCalls(LatencyRecorder withoutKind)
{
    /// <summary>The latencies and the adaptive timeout of each kind of call.</summary>
    public CallKinds Kinds { get; } = new();

    /// <summary>Excuses calls after a pause. The session has its own: a peer may answer it and hang on calls.</summary>
    public PauseExcuse Excuse { get; } = new();

    /// <summary>The calls that their callers have given up since the peer last answered a call.</summary>
    public CancelledCalls Cancelled { get; } = new();

    /// <inheritdoc cref="OverdueCalls"/>
    public OverdueCalls Overdue { get; } = new();

    /// <summary>Whether the latest body of an HTTP response that was counted was cut off, or hung.</summary>
    public bool HasLatestBodyFailed { get; set; }

    /// <summary>How long after its headers that body fell silent. Zero unless it hung.</summary>
    public TimeSpan LatestBodyHungAt { get; set; }

    /// <summary>Records that the peer has answered a call.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void OnAnswer(TimeSpan now)
    {
        withoutKind.Answered(now);
        Excuse.OnAnswer();
        Cancelled.OnAnswer();
        Overdue.OnAnswer(now);
    }

    /// <summary>Records that the circuit has closed after an outage.</summary>
    public void BeginRecovery()
    {
        withoutKind.Calls.BeginRecovery();
        foreach (var kind in Kinds.All)
            kind.Calls.BeginRecovery();
    }
}
