using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;

namespace CretoAkka.Testing;

/// <summary>
/// An actor reference that records every message it receives. Use it as the target of a peer's messages, as the sender
/// of a command, or as a subscriber of the event stream. It records on the sending thread, before <c>Tell</c> returns.
/// Thread-safe.
/// </summary>
/// <param name="system">The actor system that the reference belongs to.</param>
/// <param name="taken">
/// An optional callback that gets each message after it is recorded. The callback must not block.
/// </param>
public sealed class RecordingRef(ActorSystem system, Action<object>? taken = null) : MinimalActorRef
{
    private static long _made;
    private readonly ConcurrentQueue<(object Message, IActorRef Sender)> _received = [];

    /// <summary>The messages received so far, in order.</summary>
    public IReadOnlyList<object> Messages => [.. _received.Select(entry => entry.Message)];

    /// <summary>The sender of each message, in the same order.</summary>
    public IReadOnlyList<IActorRef> Senders => [.. _received.Select(entry => entry.Sender)];

    /// <inheritdoc/>
    // Each reference needs a unique path, because Akka treats references with the same path as equal, for example in
    // the event stream.
    public override ActorPath Path { get; } =
        new RootActorPath(Address.AllSystems) / "recording"
            / Interlocked.Increment(ref _made).ToString(CultureInfo.InvariantCulture);

    /// <inheritdoc/>
    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender)
    {
        _received.Enqueue((message, sender));
        taken?.Invoke(message);
    }
}
