using Akka.Actor;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Replicas.Actors;

/// <summary>The replicated key-value store as a user of one node sees it. Thread-safe.</summary>
/// <param name="actor">The node's <see cref="GatewayActor"/>.</param>
/// <param name="limit">The maximum wait, in case the actor has stopped.</param>
internal sealed class Gateway(IActorRef actor, TimeSpan limit)
{
    /// <summary>Writes a value. Completes once f + 1 replicas have executed the write.</summary>
    /// <exception cref="ArgumentException">The key or the value is out of bounds.</exception>
    /// <exception cref="TimeoutException">No agreement in time; whether the write took effect is not known.</exception>
    public Task<KeyValueResult> PutAsync(string key, ReadOnlyMemory<byte> value, CancellationToken cancellation) =>
        RunAsync(new KeyValueOperation.Put(key, Bytes.Of(value.Span)), cancellation);

    /// <summary>Reads a value, ordered with all writes. Completes once f + 1 replicas agree.</summary>
    /// <exception cref="ArgumentException">The key is out of bounds.</exception>
    /// <exception cref="TimeoutException">No agreement in time.</exception>
    public Task<KeyValueResult> GetAsync(string key, CancellationToken cancellation) =>
        RunAsync(new KeyValueOperation.Get(key), cancellation);

    private async Task<KeyValueResult> RunAsync(KeyValueOperation operation, CancellationToken cancellation)
    {
        var done = new TaskCompletionSource<Bytes>(TaskCreationOptions.RunContinuationsAsynchronously);
        actor.Tell(new GatewayProtocol.Run(operation.Encode(), done));
        var result = await done.Task.WaitAsync(limit, cancellation);
        return KeyValueResult.TryDecode(result.Span)
            ?? throw new InvalidOperationException("the replicas agreed on a result that cannot be read.");
    }
}

/// <summary>The timeouts and the queue limit of a gateway.</summary>
internal sealed record GatewaySettings
{
    /// <summary>The interval at which a request without an agreed result is resent to all replicas.</summary>
    public TimeSpan RetryInterval { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The time after which a request without an agreed result fails.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The maximum number of requests that may wait for a free client.</summary>
    public int MaxWaiting { get; init; } = 256;
}
