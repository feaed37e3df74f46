using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Payloads;

/// <summary>
/// Serializes a message once for several peers, when the first peer needs it. A failure to serialize is cached too.
/// Thread-safe: concurrent callers wait for the result.
/// </summary>
internal sealed class SerializeOnce(PayloadCodec codec, object payload)
{
    // Weak, so that an idle thread does not keep its last message in memory.
    [ThreadStatic]
    private static WeakReference<SerializeOnce?>? _latest;

    private (Outgoing? Message, string? Refusal) _forSessions;
    private (Outgoing? Message, string? Refusal) _plain;
    private string? _firstPeer;
    private Sharing _sharing = Sharing.Shared;

    private enum Sharing
    {
        Alone,
        Shared,
        Begun,
    }

    /// <summary>The message.</summary>
    public object Payload => payload;

    /// <summary>
    /// Whether the first bytes are the message from then on, because its sender may reuse a buffer in the object.
    /// </summary>
    public bool IsSnapshot { get; init; }

    private PayloadCodec Codec => codec;

    /// <summary>
    /// Returns the instance for a message that the current thread tells one peer, and perhaps others.
    /// </summary>
    /// <remarks>
    /// The message shares the bytes of the thread's previous one if that is the same object for another peer, and
    /// nobody has begun to serialize it. So the bytes are never older than the call, even if the application has
    /// changed the object.
    /// </remarks>
    public static SerializeOnce Of(PayloadCodec codec, object payload, PeerId peer)
    {
        var latest = _latest ??= new(null);
        if (latest.TryGetTarget(out var previous) && previous.Payload == payload && previous.Codec == codec
            && previous._firstPeer != peer.Value
            && Interlocked.CompareExchange(ref previous._sharing, Sharing.Shared, Sharing.Alone) != Sharing.Begun)
            return previous;
        var created = new SerializeOnce(codec, payload) { _sharing = Sharing.Alone, _firstPeer = peer.Value };
        latest.SetTarget(created);
        return created;
    }

    /// <summary>Creates a snapshot from the bytes that were written for a message earlier.</summary>
    public static SerializeOnce Snapshot(PayloadCodec codec, object payload, Outgoing bytes, bool isPlain)
    {
        var snapshot = new SerializeOnce(codec, payload) { IsSnapshot = true };
        snapshot.Cached(isPlain).Message = new(bytes.Serializer, bytes.Manifest, bytes.Data, payload);
        return snapshot;
    }

    /// <inheritdoc cref="PayloadCodec.TryWrite"/>
    [SuppressMessage("Reliability", "CA2002", Justification = "A lock of its own would cost each message an object.")]
    [SuppressMessage("Design", "MA0064", Justification = "See CA2002.")]
    public bool TryWrite(bool isPlain, out Outgoing? written, out string? refusal)
    {
        lock (this)
        {
            ref var cached = ref Cached(isPlain);
            if (cached is (null, null))
                cached = Write(isPlain);
            (written, refusal) = cached;
        }
        return written is not null;
    }

    private ref (Outgoing? Message, string? Refusal) Cached(bool isPlain) =>
        ref isPlain ? ref _plain : ref _forSessions;

    private (Outgoing?, string?) Write(bool isPlain)
    {
        var isAlone = Interlocked.Exchange(ref _sharing, Sharing.Begun) == Sharing.Alone;
        var source = IsSnapshot && Cached(!isPlain).Message is { } first ? codec.CopyOf(first, !isPlain) : payload;
        codec.TryWrite(source, isPlain, out var message, out var refusal);
        return (isAlone || message is null ? message : message with { Message = payload, Holders = new() }, refusal);
    }
}
