namespace CretoAkka.Calls;

/// <summary>
/// Settings for calls to a peer: a timeout, what counts as a failure, and a fallback. Immutable: create them once and
/// reuse them.
/// </summary>
/// <remarks>
/// If a classifier throws, the call ends with that exception, and counts as neither success nor failure of the peer.
/// </remarks>
public record CallOptions
{
    /// <summary>
    /// How long the call may take. Must be longer than zero. If null, the peer's current timeout applies.
    /// <see cref="TimeSpan.MaxValue"/> marks an endless poll, which <c>max-concurrent-calls</c> does not limit.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not longer than zero.</exception>
    public TimeSpan? Timeout
    {
        get;
        init => field = value <= TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "The timeout of a call must be above zero.")
            : value;
    }

    /// <summary>
    /// The kind of the call, such as <c>"heartbeat"</c> or <c>"snapshot"</c>. Null or empty for a call without a kind.
    /// Each kind has its own latencies and adaptive timeout, so fast calls do not make slow calls overdue.
    /// </summary>
    /// <remarks>A peer has at most 16 kinds. Calls of further kinds count as calls without a kind.</remarks>
    public string? Kind { get; init; }

    /// <summary>
    /// If the caller cancels after the call has run for this long, the call counts as a timeout of the peer. If null, a
    /// cancelled call counts as neither success nor failure. Set it if the caller's token carries your protocol's own
    /// timeout.
    /// </summary>
    /// <remarks>The caller still gets an <see cref="OperationCanceledException"/>.</remarks>
    /// <exception cref="ArgumentOutOfRangeException">The value is negative.</exception>
    public TimeSpan? CancellationFailsAfter
    {
        get;
        init => field = value < TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "The time must not be negative.")
            : value;
    }

    /// <summary>
    /// Decides whether an exception of the operation counts as a failure of the peer. If null, every exception is a
    /// failure.
    /// </summary>
    /// <remarks>
    /// Not called if the caller has cancelled the call: see <see cref="CancellationFailsAfter"/>. Classify an answer
    /// such as "not found" as a success. If most calls are neutral, rare failures seem to come in a row, and open the
    /// circuit.
    /// </remarks>
    public Func<Exception, Outcome>? ClassifyException { get; init; }

    /// <summary>
    /// Decides whether a result of the operation counts as a success of the peer. If null, every result is a success.
    /// </summary>
    /// <remarks>The caller gets the result in any case. A result of a value type is boxed for this function.</remarks>
    public Func<object?, Outcome>? ClassifyResult { get; init; }

    /// <summary>
    /// Decides from the operation's exception and the call's duration whether the call counts as a failure of the peer.
    /// If set, <see cref="ClassifyException"/> is not called.
    /// </summary>
    public Func<Exception, TimeSpan, Outcome>? ClassifyTimedException { get; init; }

    /// <summary>
    /// Decides from the operation's result and the call's duration whether the call counts as a success of the peer. If
    /// set, <see cref="ClassifyResult"/> is not called.
    /// </summary>
    public Func<object?, TimeSpan, Outcome>? ClassifyTimedResult { get; init; }

    /// <summary>
    /// Runs instead of the operation if the circuit refuses the call. Applies only to operations without a result. If
    /// null, a refused call fails with a <see cref="CircuitOpenException"/>.
    /// </summary>
    /// <remarks>For an operation with a result, use <see cref="CallOptions{T}.FallbackResult"/>.</remarks>
    public Func<CircuitRejection, CancellationToken, ValueTask>? Fallback { get; init; }

    /// <summary>
    /// Whether to dispose a result that the caller does not get, as after a timeout or a cancellation. True disposes
    /// every disposable result, and false none. If null, only a <c>DbConnection</c>, <c>DbTransaction</c>,
    /// <c>DbDataReader</c> or <c>HttpResponseMessage</c> is disposed, because other results may be shared.
    /// </summary>
    public bool? DisposesLateResult { get; init; }

    /// <summary>
    /// Whether a call that times out or is cancelled waits until its operation has ended. If null, it waits up to a
    /// minute, but not past its timeout if the operation has not used its token. If false, it ends at once, so do not
    /// dispose what the operation uses. If true, it waits without a limit, and returns a late result.
    /// </summary>
    /// <remarks>
    /// In each case the operation's token is cancelled at once, and a timeout counts for the circuit at its deadline.
    /// An operation uses its token if it registers a callback, as drivers do. Merely reading the token is not enough.
    /// </remarks>
    public bool? WaitsForOperation { get; init; }

    /// <summary>
    /// Whether the call gets at least the base timeout, unless it has a timeout or the latencies of a kind. The calls
    /// of a general client go to fast and slow endpoints, so earlier calls say little about the next one.
    /// </summary>
    internal bool HasTimeoutFloor { get; init; }

    /// <summary>
    /// Decides whether the peer is to blame for a call that is overdue, times out or is cancelled late. If null, it is.
    /// The function must not throw.
    /// </summary>
    internal Func<Outcome>? ClassifyTimeout { get; init; }

    /// <summary>
    /// How long the caller may wait. If that is longer than a probe's timeout, the call takes no permit from a
    /// half-open circuit, because a few long polls would otherwise keep the circuit from closing.
    /// </summary>
    internal TimeSpan? MaxWait { get; init; }

    /// <summary>
    /// Returns whether the exception or the response of an HTTP or gRPC call says that the peer is away, which earns
    /// early probes. Null for other calls.
    /// </summary>
    internal Func<object?, bool>? IsUnavailable { get; init; }

    /// <summary>
    /// Returns whether an exception says that <see cref="MaxWait"/> has expired. Such a call is overdue, although it
    /// is too short to be a failure. Null if no such call counts.
    /// </summary>
    internal Func<Exception, bool>? IsShortDeadline { get; init; }

    /// <summary>Whether the call passes a circuit that has opened by itself, and gets the longest timeout.</summary>
    internal bool WaitsForPeer { get; init; }

    /// <summary>Whether the call is meant to wait without an end, like a long poll.</summary>
    internal bool IsEndless => (MaxWait ?? Timeout) == TimeSpan.MaxValue;

    /// <summary>Whether the outcome depends on how long the call took.</summary>
    internal bool NeedsTime =>
        ClassifyTimedException is not null || ClassifyTimedResult is not null || CancellationFailsAfter is not null;

    internal static Outcome Of(CallOptions? options, Exception exception, TimeSpan duration) => options switch
    {
        { ClassifyTimedException: { } classify } => classify(exception, duration),
        { ClassifyException: { } classify } => classify(exception),
        _ => Outcome.Failure,
    };

    internal static Outcome Of<T>(CallOptions? options, T result, TimeSpan duration) => options switch
    {
        { ClassifyTimedResult: { } classify } => classify(result, duration),
        { ClassifyResult: { } classify } => classify(result),
        _ => Outcome.Success,
    };
}

/// <summary>
/// Settings for calls whose result is a <typeparamref name="T"/>. They add a fallback that returns a result.
/// </summary>
/// <typeparam name="T">The type of the result.</typeparam>
public sealed record CallOptions<T> : CallOptions
{
    /// <summary>
    /// Provides the result if the circuit refuses the call. If null, a refused call fails with a
    /// <see cref="CircuitOpenException"/>.
    /// </summary>
    public Func<CircuitRejection, CancellationToken, ValueTask<T>>? FallbackResult { get; init; }
}
