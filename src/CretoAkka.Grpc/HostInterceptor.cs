using Grpc.Core;
using Grpc.Core.Interceptors;

namespace CretoAkka.Grpc;

/// <summary>Acts as a <see cref="PeerCircuitInterceptor"/> once the host has its circuits. Thread-safe.</summary>
internal sealed class HostInterceptor : Interceptor
{
    private static readonly Interceptor Unprotected = new PassThrough();

    private readonly HostCircuits _host;
    private volatile PeerCircuitInterceptor? _interceptor;

    public HostInterceptor(HostCircuits host, PeerId peer, PeerCircuitInterceptorOptions options)
    {
        _host = host;
        host.WhenFound(circuits => _interceptor = new(circuits, peer, options));
    }

    private Interceptor Current => (_host.ForRequest() is null ? null : _interceptor) ?? Unprotected;

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        BlockingUnaryCallContinuation<TRequest, TResponse> continuation) =>
        Current.BlockingUnaryCall(request, context, continuation);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation) =>
        Current.AsyncUnaryCall(request, context, continuation);

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation) =>
        Current.AsyncServerStreamingCall(request, context, continuation);

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation) =>
        Current.AsyncClientStreamingCall(context, continuation);

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation) =>
        Current.AsyncDuplexStreamingCall(context, continuation);

    private sealed class PassThrough : Interceptor;
}
