namespace CretoAkka.Calls;

/// <summary>The outcome of <c>TryExecuteAsync</c>: a result, an error or a refusal.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
public readonly record struct CallResult<T>
{
    private CallResult(T? value, Exception? error, CircuitRejection? rejection) =>
        (Value, Error, Rejection) = (value, error, rejection);

    /// <summary>The result of the operation, or <c>default</c> if the call failed or was refused.</summary>
    public T? Value { get; }

    /// <summary>
    /// The exception that ended the call, or null if there was none. For a call that missed its deadline, this is a
    /// <see cref="CircuitTimeoutException"/>.
    /// </summary>
    public Exception? Error { get; }

    /// <summary>Why the circuit refused the call. Null if the call was not refused.</summary>
    public CircuitRejection? Rejection { get; }

    /// <summary>
    /// Whether the operation returned a result. <see cref="CallOptions.ClassifyResult"/> may still count it as a
    /// failure.
    /// </summary>
    public bool Succeeded => Error is null && Rejection is null;

    internal static CallResult<T> Of(T value) => new(value, null, null);

    internal static CallResult<T> Failed(Exception error) => new(default, error, null);

    internal static CallResult<T> Refused(in CircuitRejection rejection) => new(default, null, rejection);
}

/// <summary>The outcome of <c>TryExecuteAsync</c> for an operation without a result.</summary>
public readonly record struct CallResult
{
    private readonly CallResult<Nothing> _call;

    private CallResult(CallResult<Nothing> call) => _call = call;

    /// <inheritdoc cref="CallResult{T}.Error"/>
    public Exception? Error => _call.Error;

    /// <inheritdoc cref="CallResult{T}.Rejection"/>
    public CircuitRejection? Rejection => _call.Rejection;

    /// <summary>Whether the operation ran, and ended in time without an exception.</summary>
    public bool Succeeded => _call.Succeeded;

    internal static async ValueTask<CallResult> Of(ValueTask<CallResult<Nothing>> call) =>
        new(await call.ConfigureAwait(false));
}
