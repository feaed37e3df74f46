
namespace CretoAkka.Pbft.Messages;

/// <summary>
/// A committed slot, sent on request. It includes its certificate, so the sender need not be trusted.
/// </summary>
/// <param name="Sender">The replica that answers.</param>
/// <param name="Slot">The batch, its sequence number and its commit certificate.</param>
public sealed record Committed(string Sender, CommittedSlot Slot) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Committed;

    private protected override void WriteFields(ByteWriter writer) => Slot.Write(writer);

    internal static Committed Read(string sender, ref ByteReader reader) =>
        new(sender, CommittedSlot.Read(ref reader));
}

/// <summary>
/// A batch committed at a sequence number. The COMMITs cover the digest of the signed requests, so the primary's and
/// the clients' signatures need not be verified again.
/// </summary>
/// <param name="View">The view it was committed in.</param>
/// <param name="Sequence">The sequence number.</param>
/// <param name="Batch">The requests as their clients signed them.</param>
/// <param name="Commits">
/// The COMMITs of a quorum of distinct replicas for this view, sequence number and batch, in group order. Untrusted
/// until <see cref="Groups.Certificates"/> has validated them.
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
