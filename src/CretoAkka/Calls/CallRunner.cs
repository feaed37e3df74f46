using System.Runtime.CompilerServices;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Gates;
using CretoAkka.Metrics;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Runs calls to peers: asks the circuit, starts the operation, ends the call at its deadline and reports its outcome.
/// Thread-safe.
/// </summary>
internal sealed class CallRunner(PeerTable peers, NodeClock clock, SlotTable slots)
{
    /// <summary>Runs an operation. The task carries refusals, timeouts and exceptions.</summary>
    public ValueTask<T> Run<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller)
    {
        CircuitGate? known = null;
        if (options is null && !caller.CanBeCanceled && TryBeginSimple<T>(peer, ref known) is { } slot)
            return slot.RunSimple(operation, state, out var result, out var task) ? new(result) : task;

        if (caller.IsCancellationRequested)
            return ValueTask.FromCanceled<T>(caller);
        if (slots.IsClosed)
            return ValueTask.FromException<T>(Terminated());
        if ((known ?? peers.TryGetOrAdd(peer)) is not { } gate)
            return ValueTask.FromException<T>(peers.Full(peer));

        var timeout = TimeoutOf(gate, options);
        if (gate.TryAdmitFreely(out var admission))
            return Start(gate, admission, null, timeout, operation, state, options, caller);
        var now = clock.Now;
        return gate.Admit(now, timeout, out admission) is not { } refusing
            ? Start(gate, admission, now, timeout, operation, state, options, caller)
            : Refuse<T>(gate, refusing, now, options, caller);
    }

    /// <summary>Runs an operation, and returns refusals, timeouts and exceptions as a value.</summary>
    public ValueTask<CallResult<T>> TryRun<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller)
    {
        if (caller.IsCancellationRequested)
            return new(CallResult<T>.Failed(new OperationCanceledException(caller)));
        if (slots.IsClosed)
            return new(CallResult<T>.Failed(Terminated()));
        if (peers.TryGetOrAdd(peer) is not { } gate)
            return new(CallResult<T>.Failed(peers.Full(peer)));

        var timeout = TimeoutOf(gate, options);
        TimeSpan? now = null;
        if (!gate.TryAdmitFreely(out var admission)
            && gate.Admit((now = clock.Now).Value, timeout, out admission) is { } refusing)
        {
            CircuitTelemetry.Refuse(refusing, peer);
            return new(CallResult<T>.Refused(gate.Rejection(refusing, now.Value)));
        }
        var running = Start(gate, admission, now, timeout, operation, state, options, caller);
        return running.IsCompletedSuccessfully ? new(CallResult<T>.Of(running.Result)) : Await(running);
    }

    /// <summary>Asks for a permit that the application completes itself.</summary>
    public bool TryAcquire(PeerId peer, out Permit permit)
    {
        var gate = peers.GetOrAdd(peer);
        var (now, timeout) = (clock.Now, gate.Latency.Timeout);
        if (!gate.TryAdmit(now, timeout, out var admission))
        {
            permit = default;
            return false;
        }
        var slot = PlainSlot.Rent(slots);
        permit = new Permit(slot, slot.Start(gate, admission, now, timeout));
        return true;
    }

    /// <summary>Reports how the use of a permit ended. Only the first report counts.</summary>
    public CompletionReply Complete(Permit permit, Outcome outcome)
    {
        if (permit.Slot is not PlainSlot slot || !slot.BelongsTo(slots))
            return CompletionReply.UnknownPermit;
        return slot.TryEnd(permit.Version) ? slot.Finish(outcome) : CompletionReply.Stale;
    }

    // A call without options or cancellation is simple if the circuit of a known peer is closed, and nobody needs its
    // duration or its trace. It then takes fewer steps. Otherwise returns null, and "known" gets the gate, if any.
    [MethodImpl(MethodImplOptions.NoInlining)] // Inside a large caller, it would run out of registers.
    private CallSlot<T>? TryBeginSimple<T>(PeerId peer, ref CircuitGate? known)
    {
        var gate = peers.Find(peer);
        if (gate is null || slots.IsClosed || gate.IsTimed || CircuitTelemetry.Source.HasListeners()
            || !gate.TryAdmitFreely(out var admission))
        {
            known = gate;
            return null;
        }
        var slot = CallSlot<T>.Rent(slots);
        slot.BeginSimple(gate, admission);
        return slot;
    }

    private ValueTask<T> Start<TState, T>(
        CircuitGate gate,
        in Admission admission,
        TimeSpan? now,
        TimeSpan timeout,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller)
    {
        var slot = CallSlot<T>.Rent(slots);
        var trace = CallTrace.Begin(gate);
        slot.Begin(gate, admission, now, timeout, options, caller, trace);
        T result;
        try
        {
            var running = operation(state, slot.Token);
            trace.Leave();
            if (!running.IsCompletedSuccessfully)
                return running.IsFaulted ? slot.Fail(running) : slot.Follow(running);
            result = running.Result; // Inside the try block: the source may be the caller's own, and may throw.
        }
        catch (Exception e)
        {
            trace.Leave();
            return slot.Fail(e);
        }
        return slot.Complete(result);
    }

    // Not inlined: every call would have to clear the stack space of this method.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ValueTask<T> Refuse<T>(
        CircuitGate gate,
        Circuit refusing,
        TimeSpan now,
        CallOptions? options,
        CancellationToken caller)
    {
        var rejection = gate.Rejection(refusing, now);
        CircuitTelemetry.Refuse(refusing, gate.Peer.Id);
        try
        {
            switch (options)
            {
                case CallOptions<T> { FallbackResult: { } fallback }:
                    gate.Peer.Counters.Increment(FallbackKind.Answered);
                    return fallback(rejection, caller);
                case { Fallback: { } fallback } when typeof(T) == typeof(Nothing):
                    gate.Peer.Counters.Increment(FallbackKind.Answered);
                    return Instead<T>(fallback, rejection, caller);
                default:
                    return ValueTask.FromException<T>(new CircuitOpenException(rejection));
            }
        }
        catch (Exception e)
        {
            return ValueTask.FromException<T>(e);
        }
    }

    // For an operation without a result. Its result type is Nothing, which has only one value.
    private static async ValueTask<T> Instead<T>(
        Func<CircuitRejection, CancellationToken, ValueTask> fallback,
        CircuitRejection rejection,
        CancellationToken caller)
    {
        await fallback(rejection, caller).ConfigureAwait(false);
        return default!;
    }

    private static async ValueTask<CallResult<T>> Await<T>(ValueTask<T> running)
    {
        try
        {
            return CallResult<T>.Of(await running.ConfigureAwait(false));
        }
        catch (Exception e)
        {
            return CallResult<T>.Failed(e);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static TimeSpan TimeoutOf(CircuitGate gate, CallOptions? options) =>
        options?.Timeout ?? gate.Latency.Timeout;

    private static OperationCanceledException Terminated() => new("The actor system has terminated.");
}

/// <summary>The result type of operations without a result.</summary>
internal readonly struct Nothing
{
    /// <summary>Gives an operation this result type.</summary>
    public static ValueTask<Nothing> Of(ValueTask operation) =>
        operation.IsCompletedSuccessfully ? Consumed(operation) : Await(operation);

    private static ValueTask<Nothing> Consumed(ValueTask operation)
    {
        operation.GetAwaiter().GetResult();
        return default;
    }

    private static async ValueTask<Nothing> Await(ValueTask operation)
    {
        await operation.ConfigureAwait(false);
        return default;
    }
}
