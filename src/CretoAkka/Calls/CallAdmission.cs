using System.Runtime.CompilerServices;
using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;

namespace CretoAkka.Calls;

/// <summary>Decides whether a call may start, and gives it its <see cref="CallTimeout"/>. Thread-safe.</summary>
internal sealed class CallAdmission(NodeClock clock, SlotTable slots, ILoggingAdapter log)
{
    private readonly Once _once = new();

    /// <summary>Returns null if the call is admitted, otherwise the circuit that refuses it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Circuit? Admit(CircuitGate gate, CallOptions? options, out AdmittedCall call) =>
        gate.Peer.Settings.MaxConcurrentCalls is { } max && IsLimited(gate.Circuit, options)
            ? AdmitWithinLimit(gate, options, max, out call)
            : AskCircuit(gate, options, out call);

    /// <summary>Returns the details of a refusal by <see cref="Admit"/>, and traces it.</summary>
    public static CircuitRejection Reject(CircuitGate gate, Circuit refusing, in AdmittedCall call)
    {
        var rejection = gate.Rejection(refusing, call.Now.GetValueOrDefault());
        if (call.IsOverLimit)
            rejection = rejection with { IsOverLimit = true, Cause = default, RetryAfter = gate.ProbeInterval };
        CircuitTelemetry.Refuse(rejection);
        ProbeFlow.OnRefusal(gate);
        return rejection;
    }

    private static bool IsLimited(Circuit circuit, CallOptions? options) =>
        circuit.Mode == CircuitMode.Automatic && options is not { IsEndless: true };

    // An open circuit refuses first, because it is the better explanation. The limit comes before a probe's permit,
    // which could not be given back without an outcome.
    [MethodImpl(MethodImplOptions.NoInlining)] // Keeps the common path short.
    private Circuit? AdmitWithinLimit(CircuitGate gate, CallOptions? options, int max, out AdmittedCall call)
    {
        if (!gate.Circuit.AdmitsFreely && options is not { WaitsForPeer: true })
        {
            call = new() { Now = clock.Now };
            if (gate.RefuseWhileOpen(call.Now.Value) is { } open)
                return open;
        }
        if (!gate.Peer.CallLimit.TryAcquire(max))
        {
            call = new() { IsOverLimit = true };
            ReportOverLimit(gate, max);
            return gate.Circuit;
        }
        var refusing = AskCircuit(gate, options, out call);
        if (refusing is null)
            call = call with { Limit = gate.Peer.CallLimit };
        else
            gate.Peer.CallLimit.Release();
        return refusing;
    }

    private void ReportOverLimit(CircuitGate gate, int max)
    {
        gate.Peer.Counters.IncrementRejected();
        FunctionCheckRun.OnOverLimit();
        if (gate.Peer.CallLimit.RecordRefusal(clock.Now))
            log.Warning(
                "Calls to {Peer} are refused, because {Max} already wait for it. Find out why the peer is slow. If it "
                + "is healthy, raise creto.circuit-breaker.max-concurrent-calls",
                gate.Peer.Id, max);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private Circuit? AskCircuit(CircuitGate gate, CallOptions? options, out AdmittedCall call)
    {
        gate.Peer.OnCalled();
        var samples = options?.Kind is { Length: > 0 } kind ? RecorderOf(gate, kind) : gate.Latency;
        var isClosed = gate.TryAdmitFreely(out var admission);
        var timeout = TimeoutOf(gate, samples, options, isClosed);
        TimeSpan? now = isClosed ? null
            : options is { WaitsForPeer: true } or { MaxWait: not null } ? gate.AdvanceToCall()
            : clock.Now;
        var refusing = now is { } at ? AdmitProbe(gate, options, at, ref timeout, out admission) : null;
        call = new(admission, samples, now, timeout);
        return refusing;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private CallTimeout TimeoutOf(CircuitGate gate, LatencyRecorder samples, CallOptions? options, bool isClosed)
    {
        var (settings, now) = (gate.Peer.Settings, slots.SweptAt);
        var isHttp = options is { HasTimeoutFloor: true, Timeout: null } && samples == gate.Latency;
        if (isHttp)
            samples.Calls.IncludesHttp = true;
        return CallTimeout.Choose(settings, new(
            samples.Timeout,
            samples.Calls.FloorAt(now),
            NeedsBase: isHttp || !isClosed || gate.Latency.MayReconnect(now) || samples.Calls.NeedsBase(settings),
            options?.Timeout,
            options is { WaitsForPeer: true }));
    }

    private static Circuit? AdmitProbe(
        CircuitGate gate, CallOptions? options, TimeSpan now, ref CallTimeout timeout, out Admission admission)
    {
        admission = new(gate.Circuit.Generation, Counter: null, HasPermit: false);
        if (options is { WaitsForPeer: true } && gate.Circuit.Mode == CircuitMode.Automatic)
            return null;
        var usual = Core.Times.Max(gate.Latency.Timeout, gate.Peer.Settings.AdaptiveTimeout?.BaseTimeout ?? default);
        // The circuit waits for a probe as long as its timeout, so that must be finite even if the caller ends it.
        var longest = NodeClock.SaturatingAdd(usual, usual);
        if (options?.MaxWait <= usual && timeout.Duration > longest)
            timeout = new(longest, TimeoutSource.Latencies);
        if (options?.MaxWait is null || options.MaxWait <= usual)
            return gate.Admit(now, timeout.Duration, out admission);
        return gate.AdmitWithoutPermit(options.IsEndless ? null : (now, usual));
    }

    private LatencyRecorder RecorderOf(CircuitGate gate, string kind)
    {
        if (gate.Peer.Settings.AdaptiveTimeout is null)
            return gate.Latency;
        if (gate.Calls.Kinds.Find(kind) is { } known)
            return known;
        if (gate.Calls.Kinds.TryAdd(kind, gate.Peer.Settings) is { } added)
        {
            gate.Latency.Reader?.OnNewSamples(); // Makes the peer's sample reader pick up the new kind.
            return added;
        }
        if (_once.IsFirst())
            log.Warning(
                "Calls to {Peer} have more than {Max} kinds. {Kind} and further kinds share the timeout of calls "
                + "without a kind. Name fewer kinds",
                gate.Peer.Id, CallKinds.Max, Printable.Quote(kind));
        return gate.Latency;
    }
}

/// <summary>The decision about a call, with the arguments of <see cref="PermitSlot.Start"/>.</summary>
internal readonly record struct AdmittedCall(
    Admission Admission, LatencyRecorder? Samples, TimeSpan? Now, CallTimeout Timeout)
{
    /// <summary>The limit in which the call holds a place. Null if the call is not limited.</summary>
    public CallLimit? Limit { get; init; }

    /// <summary>Whether the call was refused because all places are taken.</summary>
    public bool IsOverLimit { get; init; }
}
