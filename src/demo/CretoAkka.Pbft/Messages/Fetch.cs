namespace CretoAkka.Pbft.Messages;

/// <summary>A replica asks for committed slots. It gets as many of them as one answer may hold.</summary>
/// <param name="Sender">The replica that asks.</param>
/// <param name="First">The first sequence number.</param>
/// <param name="Last">The last sequence number, not less than the first.</param>
public sealed record Fetch(string Sender, long First, long Last) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Fetch;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(First);
        writer.Number(Last);
    }

    internal static Fetch Read(string sender, ref ByteReader reader)
    {
        var fetch = new Fetch(sender, reader.Number(), reader.Number());
        if (fetch.Last < fetch.First)
            reader.Fail(DecodeError.OutOfBounds);
        return fetch;
    }
}

/// <summary>
/// Requests batches, VIEW-CHANGEs or parts of a checkpoint's state by digest. Answers are verified against the digest,
/// so their sender need not be trusted.
/// </summary>
/// <param name="Sender">The replica that asks.</param>
/// <param name="Digests">From 1 to <see cref="MessageLimits.Digests"/> digests.</param>
public sealed record FetchByDigest(string Sender, ValueList<Digest> Digests) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.FetchByDigest;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Count(Digests.Count, MessageLimits.Digests);
        foreach (var digest in Digests)
            writer.Digest(digest);
    }

    internal static FetchByDigest Read(string sender, ref ByteReader reader)
    {
        var digests = new Digest[reader.Count(MessageLimits.Digests)];
        for (var i = 0; i < digests.Length && !reader.Failed; i++)
            digests[i] = reader.Digest();
        if (digests.Length == 0)
            reader.Fail(DecodeError.OutOfBounds);
        return new(sender, [.. digests]);
    }
}

/// <summary>A batch, sent to a replica that asked for its digest.</summary>
/// <param name="Sender">The replica that answers.</param>
/// <param name="Batch">The batch.</param>
public sealed record FetchedBatch(string Sender, Batch Batch) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.FetchedBatch;

    private protected override void WriteFields(ByteWriter writer) => Batch.Write(writer);

    internal static FetchedBatch Read(string sender, ref ByteReader reader) => new(sender, Batch.Read(ref reader));
}

/// <summary>A part of a checkpoint's state, sent to a replica that asked for its digest.</summary>
/// <param name="Sender">The replica that answers.</param>
/// <param name="Content">At most <see cref="MessageLimits.Chunk"/> bytes; their digest says which part it is.</param>
public sealed record StateChunk(string Sender, Bytes Content) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.StateChunk;

    private protected override void WriteFields(ByteWriter writer) => writer.Block(Content, MessageLimits.Chunk);

    internal static StateChunk Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Block(MessageLimits.Chunk));
}
