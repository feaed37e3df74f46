using CretoAkka.Calls;
using Grpc.Core;

namespace CretoAkka.Grpc;

/// <summary>
/// Reports the first response of a streaming call to its circuit, or the error that comes before it. Thread-safe.
/// </summary>
/// <remarks>
/// gRPC does not announce the end of a call. So this class watches everything in which an error may show: the headers,
/// the responses, the writes, and the status when the call is disposed.
/// </remarks>
internal sealed class StreamWatch
{
    private readonly ClientStream? _stream;
    private readonly Func<Status> _status;
    private readonly IDisposable _call;
    private readonly Func<Status, bool> _isFailure;

    /// <summary>Begins to watch a call.</summary>
    /// <param name="stream">Takes the outcome. Null if the call has no circuit.</param>
    /// <param name="call">The call.</param>
    /// <param name="headers">The response headers of the call.</param>
    /// <param name="status">Returns the status of the call, and throws if the call is still running.</param>
    /// <param name="isFailure">Judges a status of the peer.</param>
    public StreamWatch(
        ClientStream? stream, IDisposable call, Task<Metadata> headers, Func<Status> status,
        Func<Status, bool> isFailure)
    {
        (_stream, _call, _status, _isFailure) = (stream, call, status, isFailure);
        _ = WatchHeadersAsync(headers);
    }

    /// <summary>Returns a task that ends like the given one, after its outcome has been reported.</summary>
    public async Task<T> WatchAsync<T>(Task<T> response)
    {
        try
        {
            var result = await response.ConfigureAwait(false);
            if (result is not false || _stream is { HasOutcome: false }) // The end is no further response.
                _stream?.Report(Outcome.Success);
            return result;
        }
        catch (Exception e)
        {
            Report(CallErrors.StatusOf(e));
            throw;
        }
    }

    /// <summary>Returns a reader that reports its results as long as the circuit wants them.</summary>
    public IAsyncStreamReader<T> Watch<T>(IAsyncStreamReader<T> responses) => new Reader<T>(responses, this);

    /// <summary>Returns a writer whose failure is reported. A successful write says nothing about the peer.</summary>
    public IClientStreamWriter<T> Watch<T>(IClientStreamWriter<T> requests) => new Writer<T>(requests, this);

    /// <summary>Disposes the call.</summary>
    public void End()
    {
        try
        {
            if (_stream is { HasOutcome: false })
                Report(_status());
        }
        catch (InvalidOperationException)
        {
            _stream!.Report(Outcome.Neutral); // The call is still running.
        }
        finally
        {
            _call.Dispose();
        }
    }

    private void Report(Status status) => _stream?.Report(
        CallErrors.OutcomeOf(status, _isFailure), CallErrors.IsUnavailable(status), new RpcException(status));

    private async Task WatchHeadersAsync(Task<Metadata> headers)
    {
        try
        {
            await headers.ConfigureAwait(false);
        }
        catch (Exception e)
        {
            Report(CallErrors.StatusOf(e));
        }
    }

    private Task WatchWrite(Task write) => _stream is { HasOutcome: false } ? WatchWriteAsync(write) : write;

    private async Task WatchWriteAsync(Task write)
    {
        try
        {
            await write.ConfigureAwait(false);
        }
        catch (RpcException e)
        {
            Report(CallErrors.StatusOf(e));
            throw;
        }
    }

    private sealed class Writer<T>(IClientStreamWriter<T> inner, StreamWatch watch) : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get => inner.WriteOptions; set => inner.WriteOptions = value; }

        public Task WriteAsync(T message) => watch.WatchWrite(inner.WriteAsync(message));

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            watch.WatchWrite(inner.WriteAsync(message, cancellationToken));

        public Task CompleteAsync() => watch.WatchWrite(inner.CompleteAsync());
    }

    private sealed class Reader<T>(IAsyncStreamReader<T> inner, StreamWatch watch) : IAsyncStreamReader<T>
    {
        public T Current => inner.Current;

        public Task<bool> MoveNext(CancellationToken cancellationToken) => watch._stream is { WantsResponse: true }
            ? watch.WatchAsync(inner.MoveNext(cancellationToken))
            : inner.MoveNext(cancellationToken);
    }
}
