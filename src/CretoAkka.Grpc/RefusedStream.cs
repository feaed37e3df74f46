using Grpc.Core;

namespace CretoAkka.Grpc;

/// <summary>
/// A streaming call that its circuit has refused. As with a dead peer, creating the call succeeds and using it fails.
/// </summary>
internal sealed class RefusedStream<TRequest, TResponse>(CircuitOpenException refusal)
    : IClientStreamWriter<TRequest>, IAsyncStreamReader<TResponse>
{
    private readonly RpcException _error = CallErrors.Translate(refusal);

    public WriteOptions? WriteOptions { get; set; }

    public TResponse Current => throw new InvalidOperationException("The call was refused, and has no response.");

    public AsyncServerStreamingCall<TResponse> AsServerStreaming() =>
        new(this, Failed<Metadata>(), () => _error.Status, () => [], () => { });

    public AsyncClientStreamingCall<TRequest, TResponse> AsClientStreaming() =>
        new(this, Failed<TResponse>(), Failed<Metadata>(), () => _error.Status, () => [], () => { });

    public AsyncDuplexStreamingCall<TRequest, TResponse> AsDuplexStreaming() =>
        new(this, this, Failed<Metadata>(), () => _error.Status, () => [], () => { });

    public Task<bool> MoveNext(CancellationToken cancellationToken) => Failed<bool>();

    public Task WriteAsync(TRequest message) => Failed<bool>();

    public Task WriteAsync(TRequest message, CancellationToken cancellationToken) => Failed<bool>();

    public Task CompleteAsync() => Task.CompletedTask;

    private Task<T> Failed<T>() => CallErrors.Observed(Task.FromException<T>(_error));
}
