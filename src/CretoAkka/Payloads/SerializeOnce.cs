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

    /// <inheritdoc cref="PayloadCodec.TryWrite"/>
    public bool TryWrite(bool isPlain, out Outgoing? written, out string? refusal)
    {
        lock (_lock)
        {
            ref var cached = ref isPlain ? ref _plain : ref _forSessions;
            cached ??= Write(isPlain);
            (written, refusal) = (cached.Message, cached.Refusal);
        }
        return written is not null;
    }

    private Written Write(bool isPlain)
    {
        codec.TryWrite(payload, isPlain, out var message, out var refusal);
        return new(message is null ? null : message with { Holders = new() }, refusal);
    }

    private sealed record Written(Outgoing? Message, string? Refusal);
}
