using CretoAkka.Calls;
using Grpc.Core;
using Grpc.Core.Interceptors;
using CallOptions = CretoAkka.Calls.CallOptions;

namespace CretoAkka.Grpc;

/// <summary>Sends the calls of a gRPC client through the circuit of one peer. Thread-safe.</summary>
/// <remarks>
/// <para>
/// The status <see cref="StatusCode.Unavailable"/> is a failure of the peer. A call that the circuit refuses fails with
/// that status too, and has a <see cref="CircuitOpenException"/> as its <see cref="Status.DebugException"/>.
/// </para>
/// <para>
/// gRPC enforces the deadline of a call. A unary call without a deadline gets at least <c>request-timeout</c>, and then
/// fails with <see cref="StatusCode.DeadlineExceeded"/>. A stream has no timeout. Its first response is a success.
/// Later ones count only if the stream began while the circuit was half-open or the peer was suspected, and until that
/// is over.
/// </para>
/// <para>
/// A call that also passes the HTTP handler counts once. That handler's health checks need their own connections. So
/// let the functions that create the client's handlers return a new one each time, or list the peer in a separate
/// handler if you build the channel by hand. gRPC's C core resets every GET, so call the health service of such a peer
/// from a check of your own, without the interceptor.
/// </para>
/// <para>
/// A bare <see cref="RpcException"/> or socket error from your own handlers or credentials looks like the peer's. Wrap
/// it in another type.
/// </para>
/// <para>
/// A call with <c>WaitForReady</c> is refused only by <c>max-concurrent-calls</c>, or if its peer is forced open or
/// quarantined. Give such a call a deadline.
/// </para>
/// <para>
/// The HTTP handler cannot replace this interceptor. A gRPC channel connects outside its HTTP handlers, so the handler
/// would not see a dead peer. The handler also cannot tell a stream from a unary call.
/// </para>
/// </remarks>
/// <example>
/// <code>
/// using var channel = Grpc.Net.Client.GrpcChannel.ForAddress("http://127.0.0.1:5002");
/// var invoker = Grpc.Core.Interceptors.ChannelExtensions.Intercept(
///     channel, new PeerCircuitInterceptor(circuits, "node-2"));
/// </code>
/// </example>
public sealed class PeerCircuitInterceptor : Interceptor
{
    private readonly ClientCalls _calls;
    private readonly PeerId _peer;
    private readonly Metadata.Entry _sender;
    private readonly CallOptions _withoutDeadline;
    private readonly Func<Status, bool> _isFailure;

    /// <summary>Creates an interceptor for the calls to one peer.</summary>
    /// <param name="circuits">The circuits of this node.</param>
    /// <param name="peer">The name of the peer. It is added at its first call if it is unknown.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public PeerCircuitInterceptor(PeerCircuits circuits, PeerId peer, PeerCircuitInterceptorOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(circuits);
        ArgumentException.ThrowIfNullOrEmpty(peer.Value, nameof(peer));
        _calls = circuits.Clients;
        _peer = peer;
        _sender = new(ClientCalls.SenderHeader, Uri.EscapeDataString(circuits.Self.Value));
        var failsAfter = (options ??= new()).CancellationFailsAfter;
        _isFailure = options.IsFailure;
        _withoutDeadline = new()
        {
            HasTimeoutFloor = true,
            WaitsForOperation = false,
            IsUnavailable = static end =>
                end is Exception error && CallErrors.IsUnavailable(CallErrors.StatusOf(error)),
            CancellationFailsAfter = failsAfter,
            IsShortDeadline = options.HasOwnCancellationTime ? null : CallErrors.MayBeDeadline,
            ClassifyTimedException = (error, duration) => IsUnanswered(error) && duration >= failsAfter
                ? Outcome.Failure
                : CallErrors.OutcomeOf(CallErrors.StatusOf(error), _isFailure),
        };
    }

    /// <inheritdoc/>
    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        BlockingUnaryCallContinuation<TRequest, TResponse> continuation) => RunAsync(
            context, token => Task.FromResult(Start(context, token, next => continuation(request, next))))
            .GetAwaiter().GetResult();

    /// <inheritdoc/>
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) => new UnaryCall<TResponse>(
            token => Start(context, token, next => continuation(request, next)), send => RunAsync(context, send))
            .ToCall();

    /// <inheritdoc/>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (Admit<TRequest, TResponse>(context.Options.IsWaitForReady, out var stream) is { } refused)
            return refused.AsServerStreaming();
        var call = Start(context, context.Options.CancellationToken, next => continuation(request, next));
        var headers = call.ResponseHeadersAsync;
        var watch = new StreamWatch(stream, call, headers, call.GetStatus, _isFailure);
        return new(watch.Watch(call.ResponseStream), headers, call.GetStatus, call.GetTrailers, watch.End);
    }

    /// <inheritdoc/>
    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (Admit<TRequest, TResponse>(context.Options.IsWaitForReady, out var stream) is { } refused)
            return refused.AsClientStreaming();
        var call = Start(context, context.Options.CancellationToken, next => continuation(next));
        var headers = call.ResponseHeadersAsync;
        var watch = new StreamWatch(stream, call, headers, call.GetStatus, _isFailure);
        var response = CallErrors.Observed(watch.WatchAsync(call.ResponseAsync));
        return new(watch.Watch(call.RequestStream), response, headers, call.GetStatus, call.GetTrailers, watch.End);
    }

    /// <inheritdoc/>
    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
    {
        if (Admit<TRequest, TResponse>(context.Options.IsWaitForReady, out var stream) is { } refused)
            return refused.AsDuplexStreaming();
        var call = Start(context, context.Options.CancellationToken, next => continuation(next));
        var headers = call.ResponseHeadersAsync;
        var watch = new StreamWatch(stream, call, headers, call.GetStatus, _isFailure);
        var responses = watch.Watch(call.ResponseStream);
        return new(watch.Watch(call.RequestStream), responses, headers, call.GetStatus, call.GetTrailers, watch.End);
    }

    // A local timeout or a disposal may end the call first, and is then the only sign that the peer hangs.
    private static bool IsUnanswered(Exception error) =>
        CallErrors.LacksResponse(CallErrors.StatusOf(error)) && !CallErrors.IsCancelledByPeer(error)
        && !HttpRejections.IsRejected(error);

    private Task<TResponse> RunAsync<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context, Func<CancellationToken, Task<TResponse>> send)
        where TRequest : class
        where TResponse : class
    {
        // gRPC enforces a deadline itself, and by the system's clock.
        var options = context.Options.Deadline is { } deadline && deadline < DateTime.MaxValue
            ? _withoutDeadline with
            {
                Timeout = TimeSpan.MaxValue,
                MaxWait = deadline - TimeProvider.System.GetUtcNow().UtcDateTime,
            }
            : _withoutDeadline;
        if (context.Options.IsWaitForReady)
            options = options with { WaitsForPeer = true };
        return _calls.RunAsync(_peer, send, options, CallErrors.Translate, context.Options.CancellationToken);
    }

    // Returns null if the stream may start.
    private RefusedStream<TRequest, TResponse>? Admit<TRequest, TResponse>(bool waitsForPeer, out ClientStream? stream)
    {
        try
        {
            stream = _calls.BeginStream(_peer, waitsForPeer);
            return null;
        }
        catch (CircuitOpenException refusal)
        {
            stream = null;
            return new(refusal);
        }
    }

    // The headers are copied, because the caller may share its own between calls.
    private TCall Start<TRequest, TResponse, TCall>(
        ClientInterceptorContext<TRequest, TResponse> context,
        CancellationToken token,
        Func<ClientInterceptorContext<TRequest, TResponse>, TCall> start)
        where TRequest : class
        where TResponse : class
    {
        Metadata headers = [.. (context.Options.Headers ?? []).Where(header => header.Key != _sender.Key), _sender];
        var options = context.Options.WithHeaders(headers).WithCancellationToken(token);
        return _calls.Intercept(() => start(new(context.Method, context.Host, options)));
    }
}
