namespace CretoAkka.Payloads;

/// <summary>
/// Serializes a message once for several peers, when the first peer needs it. A failure to serialize is cached too.
/// Thread-safe: concurrent callers wait for the result.
/// </summary>
internal sealed class SerializeOnce(PayloadCodec codec, object payload)
{
    private readonly Lock _lock = new();
    private Written? _forSessions;
    private Written? _plain;

    /// <summary>The message.</summary>
    public object Payload => payload;

    /// <summary>
    /// Whether the first bytes are the message from then on, because its sender may reuse a buffer in the object.
    /// </summary>
    public bool IsSnapshot { get; init; }

    /// <summary>Creates a snapshot from the bytes that were written for a message earlier.</summary>
    public static SerializeOnce Snapshot(PayloadCodec codec, object payload, Outgoing bytes, bool isPlain)
    {
        var snapshot = new SerializeOnce(codec, payload) { IsSnapshot = true };
        var withoutRoute = new Outgoing(bytes.Serializer, bytes.Manifest, bytes.Data, payload);
        snapshot.Cached(isPlain) = new(withoutRoute, Refusal: null);
        return snapshot;
    }

    /// <inheritdoc cref="PayloadCodec.TryWrite"/>
    public bool TryWrite(bool isPlain, out Outgoing? written, out string? refusal)
    {
        lock (_lock)
        {
            var cached = Cached(isPlain) ??= Write(isPlain);
            (written, refusal) = (cached.Message, cached.Refusal);
        }
        return written is not null;
    }

    private ref Written? Cached(bool isPlain) => ref isPlain ? ref _plain : ref _forSessions;

    private Written Write(bool isPlain)
    {
        var source = IsSnapshot && Cached(!isPlain)?.Message is { } first ? codec.CopyOf(first, !isPlain) : payload;
        codec.TryWrite(source, isPlain, out var message, out var refusal);
        return new(message is null ? null : message with { Message = payload, Holders = new() }, refusal);
    }

    private sealed record Written(Outgoing? Message, string? Refusal);
}
