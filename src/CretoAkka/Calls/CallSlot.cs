using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using Akka.Event;
using CretoAkka.Core;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.Calls;

namespace CretoAkka.Calls;

/// <summary>
/// The state of one running call: its permit, its deadline, the operation's token and the source of the caller's value
/// task. Slots are reused for later calls. The slot of a call that timed out or was cancelled is not reused, because
/// the operation may still be running.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing to dispose.")]
internal sealed class CallSlot<T> : PermitSlot, IValueTaskSource<T>
{
    // Longer than the 30 s for which database drivers usually wait for a command.
    private static readonly TimeSpan MaxWaitForOperation = TimeSpan.FromMinutes(1);

    // Longer than a driver usually needs to cancel a command.
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(5);

    [ThreadStatic]
    private static CallSlot<T>? _cached;

    private readonly Action _onCompleted;

    // Each call gets a new token source, because work that the operation began, such as a stream, may keep the token
    // after the call has ended.
    private CancellationTokenSource _cancellation = null!;
    private ManualResetValueTaskSourceCore<T> _source;
    private ValueTask<T> _running;
    private CancellationTokenRegistration _registration;
    private CancellationToken _caller;
    private CallOptions? _options;
    private CallLimit? _limit;
    private long _version;
    private bool _abandoned;
    private volatile bool _hasTimedOut;

    // The caller of an abandoned call gets this exception when the operation has ended, or at _waitsUntil.
    private Exception? _withheld;
    private TimeSpan _waitsUntil;
    private TimeSpan _warnsAt;
    private volatile bool _hasOperationEnded;

    // True while a call uses this slot, but the slot is still stored in _cached. Rent sets this flag instead of
    // clearing _cached, so a call that completes synchronously need not put the slot back, which saves a thread-local
    // look-up. The flag needs no synchronization: only the calling thread uses it, and that thread clears the flag when
    // the operation returns.
    private bool _isLent;

    private CallSlot(SlotTable table)
        : base(table)
    {
        _onCompleted = OnCompleted;
        table.Add(this);
    }

    /// <summary>The token that the operation gets.</summary>
    public CancellationToken Token => _cancellation.Token;

    /// <summary>The flow of the call, if the call is a probe.</summary>
    public ProbeFlow? Probe { get; set; }

    /// <inheritdoc/>
    protected override bool IsAdaptive => base.IsAdaptive
        && _options is not { WaitsForPeer: true } && !(_options is { HasTimeoutFloor: true } && HasNoKind);

    private bool MayRefuse => !Gate.Circuit.AdmitsFreely || Gate.Peer.Settings.MaxConcurrentCalls is not null;

    /// <summary>Returns a slot that is not in use.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)] // Inlining saves about 2 ns of the 100 ns that a call costs.
    public static CallSlot<T> Rent(SlotTable table)
    {
        if (_cached is { _isLent: false } cached && ReferenceEquals(cached.Table, table))
        {
            cached._isLent = true;
            return cached;
        }
        return FromPool(table);
    }

    [MethodImpl(MethodImplOptions.NoInlining)] // Keeps the common path short.
    private static CallSlot<T> FromPool(SlotTable table) =>
        table.TryRent<CallSlot<T>>(out var pooled) ? pooled : new CallSlot<T>(table);

    /// <summary>Starts a call.</summary>
    public void Begin(
        CircuitGate gate,
        in Admission admission,
        LatencyRecorder? samples,
        TimeSpan? now,
        CallTimeout timeout,
        CallOptions? options,
        CancellationToken caller,
        in CallTrace trace = default)
    {
        _cancellation = new();
        if (!trace.IsNone)
            Trace = trace;
        if (options is not null)
            _options = options;
        // Register the callback before Start: from then on another thread may end the call, and that thread must find
        // the registration to remove it. A callback that fires before Start finds no running call and does nothing, so
        // the token is checked again after Start.
        if (caller.CanBeCanceled)
        {
            _caller = caller;
            _registration = caller.UnsafeRegister(static slot => ((CallSlot<T>)slot!).OnCancelled(), this);
        }
        var isTimed = options is { NeedsTime: true } || gate.IsTimed;
        Volatile.Write(ref _version, Start(gate, admission, samples, now, timeout, isTimed));
        if (caller.IsCancellationRequested)
            TryCancel();
        if (Table.IsClosed)
            Close();
    }

    /// <summary>Ends the call with a result that the operation returned synchronously.</summary>
    public ValueTask<T> Complete(T result)
    {
        if (!TryEnd(_version))
        {
            EndLate(result);
            return Pending();
        }
        _registration.Dispose();
        var thrown = Report(result);
        ReturnUnread();
        return thrown is null ? new(result) : ValueTask.FromException<T>(thrown);
    }

    /// <summary>
    /// Ends the call with a task that had already failed when the operation returned it. If no classifier needs the
    /// exception, the caller gets that same task.
    /// </summary>
    public ValueTask<T> Fail(in ValueTask<T> faulted)
    {
        if (_options is { ClassifyException: not null } or { ClassifyTimedException: not null }
            || _caller.IsCancellationRequested || MayRefuse || !TryEnd(_version))
            return Fail(FaultOf(faulted));
        _registration.Dispose();
        var task = faulted.AsTask();
        Report(Outcome.Failure, new CallError(Thrown: null, task), Now);
        ReturnUnread();
        return new(task);
    }

    /// <summary>Ends the call with an exception that the operation threw before it returned a task.</summary>
    public ValueTask<T> Fail(Exception exception)
    {
        if (!TryEnd(_version))
        {
            EndLate();
            return Pending();
        }
        _registration.Dispose();
        var thrown = Report(exception);
        ReturnUnread();
        return ValueTask.FromException<T>(thrown);
    }

    /// <summary>Waits for an operation that is still running.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="limit">The limit in which the operation holds a place until it ends or times out, if any.</param>
    public ValueTask<T> AwaitOperation(ValueTask<T> operation, CallLimit? limit = null)
    {
        var task = Pending();
        StartDeadline();
        if (limit is not null)
        {
            // With this fence, either the thread that ends the call finds the limit, or this thread sees the end.
            Interlocked.Exchange(ref _limit, limit);
            if (!IsRunning)
                ReleasePlaceAtTimeout();
        }
        try
        {
            _running = operation;
            var awaiter = operation.ConfigureAwait(false).GetAwaiter();
            if (!awaiter.IsCompleted)
            {
                awaiter.UnsafeOnCompleted(_onCompleted);
                return task;
            }
        }
        catch (Exception e)
        {
            // The operation's value task was already awaited, or its source is faulty. The task may still invoke the
            // callback later, so this slot must not be reused.
            ReleasePlace();
            EndLate();
            if (TryEnd(_version))
                Abandon(Report(e));
            return task;
        }
        OnCompleted();
        return task;
    }

    /// <inheritdoc/>
    public override bool SweepAbandoned(TimeSpan now)
    {
        if (IsPastDeadline(now))
            ReleasePlace();
        if (Volatile.Read(ref _withheld) is not null && (now >= _waitsUntil || Table.IsClosed))
            ReleaseCaller();
        if (Volatile.Read(ref _withheld) is not null && now >= _warnsAt)
            Table.WarnOfIgnoredToken(Gate.Peer.Id, WarnAfter);
        return Volatile.Read(ref _limit) is not null || Volatile.Read(ref _withheld) is not null;
    }

    /// <inheritdoc/>
    public T GetResult(short token)
    {
        // Refuse a caller that reads the result too early or a second time. Check this before the try block, whose
        // finally clause would release a slot that may belong to another call by now.
        if (_source.GetStatus(token) == ValueTaskSourceStatus.Pending)
            throw new InvalidOperationException("The call has not ended: await it.");
        try
        {
            return _source.GetResult(token);
        }
        finally
        {
            if (!_abandoned)
                Return();
        }
    }

    /// <inheritdoc/>
    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    /// <inheritdoc/>
    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    /// <inheritdoc/>
    protected override void Expire()
    {
        IsUnanswered = _options?.IsUnavailable is not null
            || (!Timeout.IsFixed && BareTimeout < Gate.Peer.Settings.AdaptiveTimeout?.BaseTimeout);
        var timeout = new CircuitTimeoutException(Gate.Peer.Id, Timeout.Duration)
        {
            Setting = Timeout.Source == TimeoutSource.Options && _options is { HasTimeoutFloor: true }
                ? "PeerCircuitHandlerOptions.TimeoutOf"
                : Timeout.Setting,
        };
        Error = new(timeout); // The slot is not used again.
        base.Expire();
        _hasTimedOut = true;
        Abandon(timeout);
    }

    /// <inheritdoc/>
    protected override Outcome ClassifyTimeout() => _options?.ClassifyTimeout?.Invoke() ?? Outcome.Failure;

    /// <inheritdoc/>
    protected override void Closed() =>
        Abandon(new OperationCanceledException("The actor system has terminated."));

    // Returns the value task through which the caller gets the result, now or later.
    private ValueTask<T> Pending()
    {
        LeaveCache();
        return new(this, _source.Version);
    }

    private void LeaveCache()
    {
        if (_isLent)
        {
            _cached = null;
            _isLent = false;
        }
    }

    // The methods below report the end of the operation to the caller and to the circuit.

    /// <summary>
    /// Returns the exception of a failed task without throwing it, because throwing costs several times as much.
    /// </summary>
    private static Exception FaultOf(in ValueTask<T> faulted) => faulted.AsTask().Exception!.InnerException!;

    private void OnCompleted()
    {
        var won = TryEnd(_version);
        // Read the outcome even if the deadline or the caller has ended the call already: otherwise an exception would
        // stay unobserved.
        var fault = ConsumeResult(out var result);
        if (!won)
        {
            ReleasePlace();
            if (fault is null)
                EndLate(result);
            else
                EndLate();
            return;
        }
        if (fault is not null)
            End(Report(fault));
        else if (Report(result) is { } thrown)
            End(thrown);
        else
            End(result);
    }

    // Consumes the operation's task. Returns its exception, or null if it has a result.
    private Exception? ConsumeResult(out T result)
    {
        result = default!;
        try
        {
            if (_running.IsFaulted)
                return FaultOf(_running);
            result = _running.GetAwaiter().GetResult();
            return null;
        }
        catch (Exception e)
        {
            return e;
        }
    }

    private void End(T result)
    {
        _registration.Dispose();
        ReleasePlace();
        _source.SetResult(result); // Must be last: it runs the caller's continuation.
    }

    private void End(Exception exception)
    {
        _registration.Dispose();
        ReleasePlace();
        _source.SetException(exception);
    }

    // The caller also waits until the result is disposed, because a reader or a transaction uses its connection.
    private void EndLate(T result)
    {
        if (_options is { WaitsForOperation: true }) // Such a call gives the result to its caller.
            return;
        var release = LateResults.ReleaseAsync(result, _options);
        if (release.IsCompleted)
            EndLate();
        else
            release.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(EndLate);
    }

    private void EndLate()
    {
        _hasOperationEnded = true;
        ReleaseCaller();
    }

    private void ReleasePlace()
    {
        if (_limit is not null)
            Interlocked.Exchange(ref _limit, null)?.Release();
    }

    // A cancellation is no failure, so only the limit bounds the operations that ignore their token.
    private void ReleasePlaceAtTimeout()
    {
        if (_hasTimedOut)
            ReleasePlace();
        else if (_limit is not null)
            Table.AddAbandoned(this);
    }

    private Exception? Report(T result)
    {
        if (_caller.CanBeCanceled && MayUseToken(result))
            OperationTokens.KeepLinked(_cancellation, result, _caller);
        if (_options is not null)
            return ReportClassified(result);
        Report(Outcome.Success, FailureCause.Result, Now);
        return null;
    }

    // Whether the operation has left something behind that may still use its token, such as a stream. The HTTP and gRPC
    // clients pass the caller's token on themselves.
    private bool MayUseToken(T result) => _options?.IsUnavailable is null
        && (result is IDisposable or IAsyncDisposable || OperationTokens.HasCallback(_cancellation));

    // Catches and returns the exception of a user's classifier, because the permit must be released in any case.
    private Exception? ReportClassified(T result)
    {
        var (outcome, thrown) = (Outcome.Neutral, (Exception?)null);
        var now = Now;
        try
        {
            outcome = CallOptions.Of(_options, result, now - StartedAt);
            if (outcome == Outcome.Failure && Probe is { HadRefusal: true })
                (outcome, IsRefusedInside) = (Outcome.Neutral, true);
            IsUnanswered = outcome == Outcome.Failure && _options?.IsUnavailable?.Invoke(result) is true;
        }
        catch (Exception e)
        {
            thrown = e;
            _ = LateResults.ReleaseAsync(result, _options);
        }
        Report(outcome, FailureCause.Result, now);
        return thrown;
    }

    private Exception Report(Exception exception)
    {
        // The exception's type is not checked, because some client libraries throw their own exception type on
        // cancellation.
        if (_caller.IsCancellationRequested)
        {
            ReportCancellation();
            return exception;
        }
        var outcome = Outcome.Neutral;
        var now = Now;
        try
        {
            IsUnanswered = _options?.IsUnavailable?.Invoke(exception) is true;
            outcome = CallOptions.Of(_options, exception, now - StartedAt);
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
        _options is { MaxWait: { } deadline, IsShortDeadline: { } isDeadline } && isDeadline(exception)
        && now - StartedAt >= deadline * 0.9 && TryReportDeadline(deadline * 0.9);

    private void Report(Outcome outcome, CallError error, TimeSpan now)
    {
        Error = error;
        Report(outcome, FailureCause.Exception, now);
        Error = default;
    }

    private void ReportCancellation()
    {
        var now = Now;
        IsUnanswered = _options?.IsUnavailable is not null;
        RecordGivingUp(now);
        Report(IsLate(now) ? ClassifyTimeout() : Outcome.Neutral, FailureCause.Timeout, now);
    }

    private bool IsLate(TimeSpan now) => now - StartedAt >= _options?.CancellationFailsAfter;

    private void RecordGivingUp(TimeSpan now)
    {
        if (IsOrdinary && !IsOverdue(now) && !IsLate(now) && _options is not { IsEndless: true }
            && Gate.Calls.Cancelled.Record(now - StartedAt, now))
            Table.Log.Warning(
                "Callers keep giving up on {Peer} before it answers, last after {Waited}. Such calls do not count, so "
                + "the circuit stays closed if the peer hangs. If that time is your timeout, set "
                + "CancellationFailsAfter a little below it",
                Gate.Peer.Id, now - StartedAt);
    }

    // The caller may cancel while Begin is starting the call on another thread, and each thread could miss the other's
    // write. The process-wide fence prevents that: either the second TryCancel finds the call running, or Begin sees
    // the cancellation. A fence in Begin would work too, but would slow down every call.
    private void OnCancelled()
    {
        if (TryCancel())
            return;
        Interlocked.MemoryBarrierProcessWide();
        TryCancel();
    }

    private bool TryCancel()
    {
        if (!TryEnd(Volatile.Read(ref _version)))
            return false;
        ReportCancellation();
        Abandon(new OperationCanceledException(_caller));
        return true;
    }

    // Ends the call before its operation: the operation's token is cancelled, and any later result is released. The
    // caller waits for the operation, because it may next dispose something that the operation still uses.
    private void Abandon(Exception reason)
    {
        _abandoned = true;
        Table.Remove(this);
        _registration.Unregister();
        ReleasePlaceAtTimeout();
        // A caller's code must not hold up the sweep. The continuation of a check only tells an actor, so it runs here:
        // virtual time would not wait for a pool thread.
        _source.RunContinuationsAsynchronously = !IsCheck;
        var (now, usesToken) = (Gate.Now, OperationTokens.Cancel(_cancellation));
        var end = NodeClock.SaturatingAdd(now, MaxWaitForOperation);
        _waitsUntil = usesToken ? end : Times.Min(end, _hasTimedOut ? now : LatestDeadline(now));
        _warnsAt = usesToken ? NodeClock.SaturatingAdd(now, WarnAfter) : TimeSpan.MaxValue;
        // With this fence, either the thread that ends the operation finds the reason, or this thread sees the end.
        Interlocked.Exchange(ref _withheld, reason);
        if (_options?.WaitsForOperation is not null || _hasOperationEnded || now >= _waitsUntil)
            ReleaseCaller();
        else
            Table.AddAbandoned(this);
    }

    private void ReleaseCaller()
    {
        if (Interlocked.Exchange(ref _withheld, null) is not { } reason)
            return;
        try
        {
            _source.SetException(reason);
        }
        catch (Exception)
        {
            // The caller's synchronization context has refused the continuation. Ignore the exception, because this
            // thread may have other calls to end.
        }
    }

    private void Return()
    {
        _source.Reset();
        _running = default;
        ReturnUnread();
    }

    // Releases the slot without resetting _source or _running. That is enough for a call that completed synchronously,
    // because it used neither.
    private void ReturnUnread()
    {
        if (_caller.CanBeCanceled)
        {
            _registration = default;
            _caller = default;
        }
        _options = null;
        Probe = null;
        if (_isLent)
            _isLent = false;
        else
            EnterCache();
    }

    private void EnterCache()
    {
        var displaced = _cached;
        _cached = this;
        if (displaced is { _isLent: true })
            displaced._isLent = false; // An outer call still uses that slot, and returns it later.
        else
            displaced?.Table.Release(displaced); // The displaced slot may belong to another actor system.
    }
}

/// <summary>The slot of a permit that the application completes itself.</summary>
internal sealed class PlainSlot : PermitSlot
{
    [ThreadStatic]
    private static PlainSlot? _cached;

    private PlainSlot(SlotTable table)
        : base(table) => table.Add(this);

    /// <summary>The limit in which the permit holds a place, if any. Set before the permit starts.</summary>
    public CallLimit? Limit { get; set; }

    /// <summary>Returns a slot that is not in use.</summary>
    public static PlainSlot Rent(SlotTable table)
    {
        if (_cached is { } cached && cached.BelongsTo(table))
        {
            _cached = null;
            return cached;
        }
        return table.TryRent<PlainSlot>(out var pooled) ? pooled : new PlainSlot(table);
    }

    /// <summary>Returns whether this slot belongs to the given table.</summary>
    public bool BelongsTo(SlotTable other) => ReferenceEquals(Table, other);

    /// <summary>
    /// Reports the outcome and releases the slot. Call this only after <see cref="PermitSlot.TryEnd"/> has returned
    /// true.
    /// </summary>
    public CompletionReply Finish(Outcome outcome)
    {
        var reply = Report(outcome, FailureCause.Reported, Now);
        Limit?.Release();
        var displaced = _cached;
        _cached = this;
        displaced?.Table.Release(displaced);
        return reply;
    }

    /// <inheritdoc/>
    protected override void Expire()
    {
        base.Expire();
        Limit?.Release();
        Table.Release(this);
    }
}
