using Grpc.Core;

namespace CretoAkka.Grpc;

/// <summary>A unary call that a circuit may refuse or end. Its status and headers then show that error too.</summary>
internal sealed class UnaryCall<TResponse>
{
    private readonly Task<TResponse> _response;
    private AsyncUnaryCall<TResponse>? _inner;

    /// <summary>Starts the call.</summary>
    /// <param name="start">Starts the gRPC call with a token.</param>
    /// <param name="run">Runs a function through the circuit. It calls the function at once, or not at all.</param>
    public UnaryCall(
        Func<CancellationToken, AsyncUnaryCall<TResponse>> start,
        Func<Func<CancellationToken, Task<TResponse>>, Task<TResponse>> run)
    {
        _response = CallErrors.Observed(run(token => (_inner = start(token)).ResponseAsync));
        if (_inner is null && OwnStatus is null)
            _response.GetAwaiter().GetResult(); // Starting the call has thrown, as it would without the interceptor.
    }

    private Status? OwnStatus => _response.Exception?.InnerException is RpcException { Status: var status }
        && CallErrors.IsOwn(status) ? status : null;

    public AsyncUnaryCall<TResponse> ToCall() => new(
        _response,
        static call => CallErrors.Observed(((UnaryCall<TResponse>)call).HeadersAsync()),
        static call => ((UnaryCall<TResponse>)call).Status(),
        static call => ((UnaryCall<TResponse>)call).Trailers(),
        static call => ((UnaryCall<TResponse>)call)._inner?.Dispose(),
        this);

    private Status Status() => OwnStatus ?? _inner!.GetStatus();

    private Metadata Trailers() => OwnStatus is null ? _inner!.GetTrailers() : [];

    private async Task<Metadata> HeadersAsync()
    {
        if (_inner is null)
            await _response.ConfigureAwait(false);
        try
        {
            return await _inner!.ResponseHeadersAsync.ConfigureAwait(false);
        }
        catch (Exception)
        {
            await _response.ConfigureAwait(false); // Throws the timeout that has cancelled the call, if there was one.
            throw;
        }
    }
}
