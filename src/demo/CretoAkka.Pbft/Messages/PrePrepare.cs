namespace CretoAkka.Pbft.Messages;

/// <summary>The primary assigns a sequence number to a batch.</summary>
/// <param name="Sender">The primary of <paramref name="View"/>.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The sequence number, starting at 1.</param>
/// <param name="Digest">The digest of the batch.</param>
/// <param name="Batch">The requests as their clients signed them; at least one.</param>
public sealed record PrePrepare(string Sender, long View, long Sequence, Digest Digest, Batch Batch)
    : SlotMessage(Sender, View, Sequence, Digest)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.PrePrepare;

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        Batch.Write(writer);
    }

    internal static PrePrepare Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Number(), reader.Digest(), Batch.Read(ref reader));
}

/// <summary>A backup accepts the primary's proposal. The primary itself sends no PREPARE.</summary>
/// <param name="Sender">The backup.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The sequence number.</param>
/// <param name="Digest">The digest of the batch.</param>
public sealed record Prepare(string Sender, long View, long Sequence, Digest Digest)
    : SlotMessage(Sender, View, Sequence, Digest)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Prepare;

    internal static Prepare Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Number(), reader.Digest());
}

/// <summary>A replica has prepared a proposal: a quorum, including itself, has accepted it.</summary>
/// <param name="Sender">The replica.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The sequence number.</param>
/// <param name="Digest">The digest of the batch.</param>
public sealed record Commit(string Sender, long View, long Sequence, Digest Digest)
    : SlotMessage(Sender, View, Sequence, Digest)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Commit;

    internal static Commit Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Number(), reader.Digest());
}
