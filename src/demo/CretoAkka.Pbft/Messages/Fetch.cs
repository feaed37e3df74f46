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
    // A marker, sent as the last digest by a replica that can reassemble halves. It matches no part, so replicas
    // running the first release ignore it.
    private static readonly Digest Halves = Digest.Of("halves"u8);

    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.FetchByDigest;

    /// <summary>
    /// Whether the requester can reassemble halves (<see cref="StateHalf"/>). The flag counts toward the limit on
    /// <see cref="Digests"/>.
    /// </summary>
    public bool TakesHalves { get; init; }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Count(Digests.Count + (TakesHalves ? 1 : 0), MessageLimits.Digests);
        foreach (var digest in Digests)
            writer.Digest(digest);
        if (TakesHalves)
            writer.Digest(Halves);
    }

    internal static FetchByDigest Read(string sender, ref ByteReader reader)
    {
        var digests = new Digest[reader.Count(MessageLimits.Digests)];
        for (var i = 0; i < digests.Length && !reader.Failed; i++)
            digests[i] = reader.Digest();
        var takesHalves = digests is [.., var last] && last == Halves;
        if (takesHalves)
            digests = digests[..^1];
        if (digests.Length == 0)
            reader.Fail(DecodeError.OutOfBounds);
        return new(sender, [.. digests]) { TakesHalves = takesHalves };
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

/// <summary>
/// Half of a checkpoint state part that is larger than <see cref="MessageLimits.Bulk"/>. The digest can verify only the
/// whole part, so the receiver verifies the signature of each half.
/// </summary>
/// <param name="Sender">The replica that answers.</param>
/// <param name="Part">The digest of the whole part.</param>
/// <param name="IsSecond">Whether it is the second half.</param>
/// <param name="Content">At most half of <see cref="MessageLimits.Chunk"/> bytes.</param>
public sealed record StateHalf(string Sender, Digest Part, bool IsSecond, Bytes Content) : ProtocolMessage(Sender)
{
    private const int Most = MessageLimits.Chunk / 2;

    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.StateHalf;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Digest(Part);
        writer.Byte(IsSecond ? (byte)1 : (byte)0);
        writer.Block(Content, Most);
    }

    internal static StateHalf Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Digest(), reader.Flag(), reader.Block(Most));
}
