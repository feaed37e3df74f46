namespace CretoAkka.Pbft.Messages;

/// <summary>The primary gives a batch its place.</summary>
/// <param name="Sender">The primary of <paramref name="View"/>.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The place, from 1.</param>
/// <param name="Digest">Of the batch.</param>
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

/// <summary>A backup agrees with the place that the primary gave. The primary sends none.</summary>
/// <param name="Sender">The backup.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The place.</param>
/// <param name="Digest">The batch that has the place.</param>
public sealed record Prepare(string Sender, long View, long Sequence, Digest Digest)
    : SlotMessage(Sender, View, Sequence, Digest)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Prepare;

    internal static Prepare Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Number(), reader.Digest());
}

/// <summary>A replica has prepared the place: a quorum, itself included, agrees with it.</summary>
/// <param name="Sender">The replica.</param>
/// <param name="View">The view.</param>
/// <param name="Sequence">The place.</param>
/// <param name="Digest">The batch that has the place.</param>
public sealed record Commit(string Sender, long View, long Sequence, Digest Digest)
    : SlotMessage(Sender, View, Sequence, Digest)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Commit;

    internal static Commit Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Number(), reader.Digest());
}
