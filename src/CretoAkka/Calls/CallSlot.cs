using System.Diagnostics.CodeAnalysis;
using System.Threading.Tasks.Sources;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Gates.CallRules;

namespace CretoAkka.Calls;

/// <summary>
/// The state of one running call: its permit, its deadline, the operation's token and the source of the caller's value
/// task. Slots are reused for later calls. The slot of a call that timed out or was cancelled is not reused, because
/// the operation may still be running.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing to dispose.")]
internal sealed class CallSlot<T> : ClassifyingSlot, IValueTaskSource<T>
{
    private readonly Action _onCompleted;

    // Each call gets a new token source, because work that the operation began, such as a stream, may keep the token
    // after the call has ended.
    private CancellationTokenSource _cancellation = null!;
    private ManualResetValueTaskSourceCore<T> _source;
    private ValueTask<T> _running;
    private CancellationTokenRegistration _registration;
    private CallLimit? _limit;
    private long _version;
    private bool _abandoned;
    private volatile bool _hasTimedOut;
    private AbandonedOperation _operation;

    public CallSlot(SlotTable table)
        : base(table)
    {
        _onCompleted = OnCompleted;
        table.Add(this);
    }

    /// <summary>Used only by <see cref="SlotCache{T}"/>, on the thread of the call.</summary>
    public bool IsLent { get; set; }

    /// <summary>The token that the operation gets.</summary>
    public CancellationToken Token => _cancellation.Token;

    private bool MayRefuse => !Gate.Circuit.AdmitsFreely || Gate.Peer.Settings.MaxConcurrentCalls is not null;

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
            Options = options;
        // Register the callback before Start: from then on another thread may end the call, and that thread must find
        // the registration to remove it. A callback that fires before Start finds no running call and does nothing, so
        // the token is checked again after Start.
        if (caller.CanBeCanceled)
        {
            Caller = caller;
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
        if (Options is { ClassifyException: not null } or { ClassifyTimedException: not null }
            || Caller.IsCancellationRequested || MayRefuse || !TryEnd(_version))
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
        if (_operation.IsOver(now) || Table.IsClosed)
            ReleaseCaller();
        if (_operation.IgnoresToken(now))
            Table.WarnOfIgnoredToken(Gate.Peer.Id, AbandonedOperation.WarnAfter);
        return Volatile.Read(ref _limit) is not null || _operation.IsWaiting;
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
        var timeout = ReportTimeout();
        _hasTimedOut = true;
        Abandon(timeout);
    }

    /// <inheritdoc/>
    protected override void Closed() =>
        Abandon(new OperationCanceledException("The actor system has terminated."));

    // Returns the value task through which the caller gets the result, now or later.
    private ValueTask<T> Pending()
    {
        SlotCache<T>.Leave(this);
        return new(this, _source.Version);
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
        if (Options is { WaitsForOperation: true }) // Such a call gives the result to its caller.
            return;
        var release = LateResults.ReleaseAsync(result, Options);
        if (release.IsCompleted)
            EndLate();
        else
            release.ConfigureAwait(false).GetAwaiter().UnsafeOnCompleted(EndLate);
    }

    private void EndLate()
    {
        _operation.OnEnded();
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
        if (Caller.CanBeCanceled && MayUseToken(result))
            OperationTokens.KeepLinked(_cancellation, result, Caller);
        if (Options is not null)
            return ReportClassified(result);
        Report(Outcome.Success, FailureCause.Result, Now);
        return null;
    }

    // Whether the operation has left something behind that may still use its token, such as a stream. The HTTP and gRPC
    // clients pass the caller's token on themselves.
    private bool MayUseToken(T result) => Options?.IsUnavailable is null
        && (result is IDisposable or IAsyncDisposable || OperationTokens.HasCallback(_cancellation));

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
        Abandon(new OperationCanceledException(Caller));
        return true;
    }

    // Ends the call before its operation: the operation's token is cancelled, and any later result is released.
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
        TimeSpan? deadline = usesToken ? null : _hasTimedOut ? now : LatestDeadline(now);
        if (!_operation.Begin(reason, deadline, now) || Options?.WaitsForOperation is not null)
            ReleaseCaller();
        else
            Table.AddAbandoned(this);
    }

    private void ReleaseCaller()
    {
        if (_operation.End() is not { } reason)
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
        if (Caller.CanBeCanceled)
        {
            _registration = default;
            Caller = default;
        }
        Options = null;
        Probe = null;
        SlotCache<T>.Return(this);
    }
}
