using System.Runtime.CompilerServices;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;
using CretoAkka.Metrics;
using CretoAkka.Peers;

namespace CretoAkka.Calls;

/// <summary>
/// Runs calls to peers: asks the circuit for a permit, starts the operation, ends the call at its deadline and reports
/// its outcome. Thread-safe.
/// </summary>
internal sealed class CallRunner(PeerTable peers, NodeClock clock, SlotTable slots, ILoggingAdapter log)
{
    private readonly CallAdmission _admission = new(clock, slots, log);

    /// <summary>Runs an operation. The task carries refusals, timeouts and exceptions.</summary>
    public ValueTask<T> Run<TState, T>(
        PeerId peer,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller)
    {
        if (caller.IsCancellationRequested)
            return ValueTask.FromCanceled<T>(caller);
        if (slots.IsClosed)
            return ValueTask.FromException<T>(Terminated());
        if (peers.TryGetOrAdd(peer, PeerUse.Call) is not { } gate)
            return ValueTask.FromException<T>(peers.Full(peer));

        return _admission.Admit(gate, options, out var call) is { } refusing
            ? Refuse<T>(gate, refusing, call, options, caller)
            : Start(gate, call, operation, state, options, caller);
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
        if (peers.TryGetOrAdd(peer, PeerUse.Call) is not { } gate)
            return new(CallResult<T>.Failed(peers.Full(peer)));

        if (_admission.Admit(gate, options, out var call) is { } refusing)
            return new(CallResult<T>.Refused(CallAdmission.Reject(gate, refusing, call)));
        var running = Start(gate, call, operation, state, options, caller);
        return running.IsCompletedSuccessfully ? new(CallResult<T>.Of(running.Result)) : Await(running);
    }

    /// <summary>Runs a health check. Without a permit, its failure does not open a closed circuit.</summary>
    /// <returns>Whether the peer passed the check.</returns>
    public async Task<bool> Check(CircuitGate gate, HealthCheck check, Admission admission)
    {
        var run = check.Begin();
        var outcome = Outcome.Neutral;
        var options = new CallOptions
        {
            ClassifyResult = _ => Judge(),
            ClassifyException = _ => Judge(),
            ClassifyTimeout = Judge,
            WaitsForOperation = false,
        };
        var timeout = new CallTimeout(peers.Settings.Session.MinTimeout, TimeoutSource.Options);
        var running = StartInSlot(
            gate, new(admission, Samples: null, clock.Now, timeout),
            static (run, token) => Nothing.Of(new(run.RunAsync(token))), run, options, CancellationToken.None);
        await Await(running).ConfigureAwait(false);
        return outcome == Outcome.Success;

        Outcome Judge() => outcome = Record(gate, check, run.Result);
    }

    /// <summary>Asks for a permit that the application completes itself.</summary>
    public bool TryAcquire(PeerId peer, out Permit permit)
    {
        var gate = peers.GetOrAdd(peer, PeerUse.Call);
        if (_admission.Admit(gate, options: null, out var call) is not null)
        {
            ProbeFlow.OnRefusal(gate);
            permit = default;
            return false;
        }
        if (call.Now is not null)
            gate.Probes?.MarkPermit();
        var slot = ManualSlot.Rent(slots);
        slot.Limit = call.Limit;
        permit = new(slot, slot.Start(gate, call.Admission, call.Samples, call.Now ?? clock.Now, call.Timeout));
        return true;
    }

    /// <summary>Reports how the use of a permit ended. Only the first report counts.</summary>
    public CompletionReply Complete(Permit permit, Outcome outcome)
    {
        if (permit.Slot is not ManualSlot slot || slot.Table != slots)
            return CompletionReply.UnknownPermit;
        return slot.TryEnd(permit.Version) ? slot.Finish(outcome) : CompletionReply.Stale;
    }

    // A failed check gets no warning here, because the warning about the circuit that it opens says why.
    private Outcome Record(CircuitGate gate, HealthCheck check, CheckResult result)
    {
        var outcome = check.Record(result, gate.Peer.Settings.Circuit.FailureThreshold, clock.Now);
        if (outcome != Outcome.Failure && result.Problem is { } problem && check.ShouldLog(result.Verdict))
            log.Warning(
                "A health check of {Peer} {Verdict}: {Why}. Correct the check, or turn it off",
                gate.Peer.Id,
                result.Verdict switch
                {
                    CheckVerdict.Passed => "passes, but may miss a fault",
                    CheckVerdict.NoAnswer => "gets no answer, and is ignored because a call has succeeded",
                    _ => "says nothing about that peer",
                },
                Printable.Line(problem));
        return outcome;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ValueTask<T> Start<TState, T>(
        CircuitGate gate,
        in AdmittedCall call,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller) => options is { WaitsForOperation: true }
            ? StartAndWait(gate, call, operation, state, options, caller)
            : StartInSlot(gate, call, operation, state, options, caller);

    // For the circuit, the call ends at its deadline or its cancellation as usual. Only the caller waits.
    private async ValueTask<T> StartAndWait<TState, T>(
        CircuitGate gate,
        AdmittedCall call,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions options,
        CancellationToken caller)
    {
        Task<T>? running = null;
        try
        {
            return await StartInSlot<TState, T>(
                gate, call, (s, token) => new(running = operation(s, token).AsTask()), state, options, caller)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (running is not null && e is CircuitTimeoutException or OperationCanceledException)
        {
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompletedSuccessfully)
                throw; // Drivers report a cancellation with exceptions of their own, which would hide the timeout.
            return await running.ConfigureAwait(false);
        }
    }

    private ValueTask<T> StartInSlot<TState, T>(
        CircuitGate gate,
        in AdmittedCall call,
        Func<TState, CancellationToken, ValueTask<T>> operation,
        TState state,
        CallOptions? options,
        CancellationToken caller)
    {
        var slot = SlotCache<T>.Rent(slots);
        var trace = call.Samples is null ? default : CallTrace.Begin(gate);
        slot.Begin(gate, call.Admission, call.Samples, call.Now, call.Timeout, options, caller, trace);
        var probe = call is { Samples: not null, Admission: { Counter: null, HasPermit: true } }
            ? slot.Probe = ProbeFlow.Begin(gate, call.Admission.Generation)
            : null;
        T result;
        // The place is freed only after the operation has returned: one that blocks keeps it past the timeout.
        var limit = call.Limit;
        try
        {
            var running = operation(state, slot.Token);
            Leave(probe, trace);
            if (!running.IsCompletedSuccessfully)
            {
                if (running.IsFaulted)
                    return slot.Fail(running);
                var task = slot.AwaitOperation(running, limit);
                limit = null;
                return task;
            }
            // Reading the result may throw, because the application may have its own IValueTaskSource.
            result = running.Result;
        }
        catch (Exception e)
        {
            Leave(probe, trace);
            return slot.Fail(e);
        }
        finally
        {
            limit?.Release();
        }
        return slot.Complete(result);
    }

    // Restores the caller's flow, once the operation has returned.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Leave(ProbeFlow? probe, in CallTrace trace)
    {
        trace.Leave();
        probe?.Leave();
    }

    // Not inlined, because every admitted call would then pay for zeroing the local variables of this method.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static ValueTask<T> Refuse<T>(
        CircuitGate gate,
        Circuit refusing,
        in AdmittedCall call,
        CallOptions? options,
        CancellationToken caller)
    {
        var rejection = CallAdmission.Reject(gate, refusing, call);
        try
        {
            switch (options)
            {
                case CallOptions<T> { FallbackResult: { } fallback }:
                    gate.Peer.Counters.Increment(FallbackKind.Answered);
                    return fallback(rejection, caller);
                case { Fallback: { } fallback } when typeof(T) == typeof(Nothing):
                    gate.Peer.Counters.Increment(FallbackKind.Answered);
                    return RunFallback<T>(fallback, rejection, caller);
                default:
                    return ValueTask.FromException<T>(new CircuitOpenException(rejection));
            }
        }
        catch (Exception e)
        {
            return ValueTask.FromException<T>(e);
        }
    }

    // Runs the fallback of an operation without a result. T is always Nothing here, so default is the right result.
    private static async ValueTask<T> RunFallback<T>(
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

    private static OperationCanceledException Terminated() => new("The actor system has terminated.");
}

/// <summary>The result type of operations without a result.</summary>
internal readonly struct Nothing
{
    /// <summary>Converts a task without a result into a task whose result is <see cref="Nothing"/>.</summary>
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
