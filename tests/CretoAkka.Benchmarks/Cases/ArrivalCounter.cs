using Akka.Actor;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Counts the messages that an actor receives, so that a sender can limit its backlog. Thread-safe.</summary>
/// <param name="defaultChunk">The default number of messages to send before checking how many have arrived.</param>
internal sealed class ArrivalCounter(int defaultChunk)
{
    private readonly AwaitableCounter _arrived = new();

    /// <summary>Returns the props of an actor that counts its messages.</summary>
    public Props Receiver() => Props.Create(() => new Counter(_arrived));

    /// <summary>
    /// Sends messages with at most two chunks in flight, and waits until the last message has arrived.
    /// </summary>
    public async Task SendAll(int times, Action<int> send, int? chunkSize = null)
    {
        var chunk = chunkSize ?? defaultChunk;
        var before = _arrived.Count;
        for (var sent = 0; sent < times;)
        {
            await _arrived.ReachAsync(before + sent - chunk);
            for (var end = Math.Min(sent + chunk, times); sent < end; sent++)
                send(sent);
        }
        await _arrived.ReachAsync(before + times);
    }

    private sealed class Counter(AwaitableCounter arrived) : UntypedActor
    {
        protected override void OnReceive(object message) => arrived.Add();
    }
}
