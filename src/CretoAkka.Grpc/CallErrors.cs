using System.Net.Sockets;
using CretoAkka.Calls;
using Grpc.Core;
using Grpc.Net.Client;
using static System.StringComparison;

namespace CretoAkka.Grpc;

/// <summary>Translates between the errors of gRPC and those of a circuit.</summary>
/// <remarks>
/// The peer's own Cancelled counts for nothing, and its own DeadlineExceeded counts like the client's. Errors of call
/// credentials, handlers and parsers count only if they end a unary call after CancellationFailsAfter.
/// </remarks>
internal static class CallErrors
{
    private static readonly string ChannelCode = $"{typeof(GrpcChannel).Namespace}.";

    /// <summary>Returns the error that the caller gets for a refusal or a timeout.</summary>
    public static RpcException Translate(Exception error) => new(new Status(
        error is CircuitOpenException ? StatusCode.Unavailable : StatusCode.DeadlineExceeded, error.Message, error));

    /// <summary>Returns whether an error comes from <see cref="Translate"/>.</summary>
    public static bool IsOwn(Status status) => status.DebugException is CircuitOpenException or CircuitTimeoutException;

    /// <summary>Returns whether the peer has answered with the status Cancelled.</summary>
    public static bool IsCancelledByPeer(Exception error) => error is RpcException
    {
        Status: { StatusCode: StatusCode.Cancelled, DebugException: null },
        Status.Detail: not PrivateNames.DisposedGrpcCallText,
    };

    /// <summary>Returns whether an expired deadline throws such an error.</summary>
    public static bool MayBeDeadline(Exception error) => error
        is RpcException { StatusCode: StatusCode.DeadlineExceeded }
        or OperationCanceledException; // With ThrowOperationCanceledOnCancellation.

    /// <summary>Returns the status of a call that has ended with an error.</summary>
    public static Status StatusOf(Exception error) =>
        (error as RpcException)?.Status ?? new(StatusCode.Unknown, "", error);

    /// <summary>Returns whether a status comes from the client, because no response has come.</summary>
    public static bool LacksResponse(Status status) =>
        status is { DebugException: not null } or { StatusCode: StatusCode.DeadlineExceeded or StatusCode.Cancelled };

    /// <summary>Returns whether a status says that the peer is away. A proxy may answer in its place.</summary>
    public static bool IsUnavailable(Status status) =>
        LacksResponse(status) || status.StatusCode == StatusCode.Unavailable;

    /// <summary>Returns how an error counts for the peer, regardless of when it came.</summary>
    public static Outcome OutcomeOf(Status status, Func<Status, bool> isFailure) => status switch
    {
        { DebugException: null, StatusCode: not StatusCode.OK, Detail: not PrivateNames.DisposedGrpcCallText }
            when isFailure(status) => Outcome.Failure,
        _ when !LacksResponse(status) => Outcome.Success, // The peer has answered, if only with an error.
        _ when HttpRejections.IsRejected(status.DebugException) => Outcome.Neutral,
        { StatusCode: StatusCode.Unavailable }
            or { DebugException: HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError } } =>
            IsLocal(status.DebugException) ? Outcome.Neutral : Outcome.Failure,
        _ => Outcome.Neutral,
    };

    /// <summary>Marks a task's exception as observed, because a caller need not await each part of a call.</summary>
    public static Task<T> Observed<T>(Task<T> task)
    {
        _ = task.ContinueWith(
            static failed => failed.Exception,
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return task;
    }

    // gRPC reports Unavailable if any cause is a socket error or an IOException. The error is local if other code has
    // wrapped it, if it is not from the network, if call credentials threw it, or if another HttpClient did.
    private static bool IsLocal(Exception? error) =>
        error is { InnerException: not null } and not (HttpRequestException or IOException or TimeoutException)
        || (error is IOException && !ExceptionChain.Of(error).Any(IsOfNetwork))
        || ExceptionChain.HasPassed(error, PrivateNames.ReadsGrpcCredentials)
        || ExceptionChain.CallerOf(error, $"{typeof(HttpClient)}.")?.Contains(ChannelCode, Ordinal) is false;

    private static bool IsOfNetwork(Exception error) => error is SocketException or HttpIOException;
}
