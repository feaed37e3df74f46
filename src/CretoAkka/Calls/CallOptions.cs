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
    /// <summary>How long the call may take, longer than zero; null: the timeout that applies to the peer now.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not longer than zero.</exception>
    public TimeSpan? Timeout
    {
        get;
        init => field = value <= TimeSpan.Zero
            ? throw new ArgumentOutOfRangeException(nameof(value), value, "The timeout of a call must be above zero.")
            : value;
    }

    /// <summary>
    /// The kind of the call, such as <c>"heartbeat"</c> or <c>"snapshot"</c>; null or empty: none. Each kind has its
    /// own latencies and adaptive timeout, so fast calls do not shorten the timeout of slow ones.
    /// </summary>
    /// <remarks>A peer has at most 16 kinds. Calls of further kinds count as calls without a kind.</remarks>
    public string? Kind { get; init; }

    /// <summary>
    /// If the caller cancels after the call has run for this long, the call counts as a timeout of the peer; null: a
    /// cancelled call is always neutral. Set it if the caller's token carries your protocol's own timeout.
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
    /// Decides what an exception of the operation says about the peer; null: every exception is a failure.
    /// </summary>
    /// <remarks>
    /// Not called if the caller has cancelled the call: see <see cref="CancellationFailsAfter"/>.
    /// </remarks>
    public Func<Exception, Outcome>? ClassifyException { get; init; }

    /// <summary>Decides what a result of the operation says about the peer; null: every result is a success.</summary>
    /// <remarks>The caller gets the result in any case. A result of a value type is boxed for this function.</remarks>
    public Func<object?, Outcome>? ClassifyResult { get; init; }

    /// <summary>
    /// As <see cref="ClassifyException"/>, but it also gets how long the call took. If both are set, only this one is
    /// called.
    /// </summary>
    public Func<Exception, TimeSpan, Outcome>? ClassifyTimedException { get; init; }

    /// <summary>
    /// As <see cref="ClassifyResult"/>, but it also gets how long the call took. If both are set, only this one is
    /// called.
    /// </summary>
    public Func<object?, TimeSpan, Outcome>? ClassifyTimedResult { get; init; }

    /// <summary>
    /// Runs instead of an operation without a result if the circuit refuses the call; null: the call fails with a
    /// <see cref="CircuitOpenException"/>.
    /// </summary>
    /// <remarks>For an operation with a result, use <see cref="CallOptions{T}.FallbackResult"/>.</remarks>
    public Func<CircuitRejection, CancellationToken, ValueTask>? Fallback { get; init; }

    /// <summary>Whether the outcome depends on how long the call took.</summary>
    internal bool NeedsTime =>
        ClassifyTimedException is not null || ClassifyTimedResult is not null || CancellationFailsAfter is not null;

    internal static Outcome Of(CallOptions? options, Exception exception, TimeSpan took) => options switch
    {
        { ClassifyTimedException: { } classify } => classify(exception, took),
        { ClassifyException: { } classify } => classify(exception),
        _ => Outcome.Failure,
    };

    internal static Outcome Of<T>(CallOptions? options, T result, TimeSpan took) => options switch
    {
        { ClassifyTimedResult: { } classify } => classify(result, took),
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
    /// Returns a result instead of the operation if the circuit refuses the call; null: the call fails with a
    /// <see cref="CircuitOpenException"/>.
    /// </summary>
    public Func<CircuitRejection, CancellationToken, ValueTask<T>>? FallbackResult { get; init; }
}
