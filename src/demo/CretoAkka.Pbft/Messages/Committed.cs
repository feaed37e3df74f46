
namespace CretoAkka.Pbft.Messages;

/// <summary>A committed slot, sent to a replica that asked for it. It proves itself, whoever sends it.</summary>
/// <param name="Sender">The replica that answers.</param>
/// <param name="Slot">The batch in its place and the quorum that committed it.</param>
public sealed record Committed(string Sender, CommittedSlot Slot) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Committed;

    private protected override void WriteFields(ByteWriter writer) => Slot.Write(writer);

    internal static Committed Read(string sender, ref ByteReader reader) =>
        new(sender, CommittedSlot.Read(ref reader));
}

/// <summary>
/// A batch that has its place for good. The commits vouch for the digest of the signed requests, so neither the
/// primary's signature nor the clients' need to be seen again.
/// </summary>
/// <param name="View">The view it was committed in.</param>
/// <param name="Sequence">The place.</param>
/// <param name="Batch">The requests as their clients signed them.</param>
/// <param name="Commits">
/// The COMMITs of a quorum of different replicas, all for this view, place and batch, in the order of the group. They
/// prove it once <see cref="Groups.Certificates"/> has checked them.
/// </param>
public sealed record CommittedSlot(long View, long Sequence, Batch Batch, ValueList<Voucher> Commits)
{
    /// <summary>The digest of the batch.</summary>
    public Digest Digest => Batch.Digest;

    internal void Write(ByteWriter writer)
    {
        writer.Number(View);
        writer.Number(Sequence);
        Batch.Write(writer);
        Voucher.WriteAll(writer, Commits);
    }

    internal static CommittedSlot Read(ref ByteReader reader) =>
        new(reader.Number(), reader.Number(), Batch.Read(ref reader), Voucher.ReadAll(ref reader));
}
