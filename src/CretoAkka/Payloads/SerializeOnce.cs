namespace CretoAkka.Payloads;

/// <summary>
/// Serializes a message for several peers once, when the first of them needs it. A refusal is kept too. Thread-safe:
/// other callers wait for the result.
/// </summary>
internal sealed class SerializeOnce(PayloadCodec codec, object payload)
{
    private readonly Lock _writing = new();
    private Written? _forSessions;
    private Written? _plain;

    /// <summary>The message.</summary>
    public object Payload => payload;

    /// <inheritdoc cref="PayloadCodec.TryWrite"/>
    public bool TryWrite(bool isPlain, out Outgoing? written, out string? refusal)
    {
        lock (_writing)
        {
            ref var kept = ref isPlain ? ref _plain : ref _forSessions;
            kept ??= Write(isPlain);
            (written, refusal) = (kept.Message, kept.Refusal);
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
