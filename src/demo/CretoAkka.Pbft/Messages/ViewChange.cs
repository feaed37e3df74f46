namespace CretoAkka.Pbft.Messages;

/// <summary>
/// Announces that a replica has left all earlier views, and carries the certificates that the new view must respect.
/// Created once per view; retransmissions are byte-identical.
/// </summary>
/// <param name="Sender">The replica.</param>
/// <param name="View">The view it moves to. Above 0.</param>
/// <param name="Stable">Its last stable checkpoint.</param>
/// <param name="Prepared">
/// For each prepared slot above that checkpoint, the proof from the highest view, ordered by sequence number.
/// </param>
public sealed record ViewChange(string Sender, long View, StableProof Stable, ValueList<PreparedProof> Prepared)
    : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.ViewChange;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(View);
        Stable.Write(writer);
        writer.Count(Prepared.Count, MessageLimits.StatusSlots);
        foreach (var proof in Prepared)
            proof.Write(writer);
    }

    internal static ViewChange Read(string sender, ref ByteReader reader)
    {
        var view = reader.Number();
        var stable = StableProof.Read(ref reader);
        var prepared = new PreparedProof[reader.Count(MessageLimits.StatusSlots)];
        for (var i = 0; i < prepared.Length && !reader.Failed; i++)
        {
            prepared[i] = PreparedProof.Read(ref reader);
            if (prepared[i].Sequence <= (i == 0 ? stable.Sequence : prepared[i - 1].Sequence))
                reader.Fail(DecodeError.NotCanonical);
            if (prepared[i].View >= view)
                reader.Fail(DecodeError.OutOfBounds);
        }

        if (view == 0)
            reader.Fail(DecodeError.OutOfBounds);
        return new(sender, view, stable, reader.Failed ? [] : [.. prepared]);
    }
}

/// <summary>
/// Proof that a slot was prepared in a view. The PRE-PREPARE is omitted: at least one of the Q - 1 backups is correct,
/// and a correct backup prepares only proposals that the primary signed.
/// </summary>
/// <param name="View">The view.</param>
/// <param name="Sequence">The sequence number.</param>
/// <param name="Digest">The digest of the batch.</param>
/// <param name="Prepares">The PREPAREs of Q - 1 different backups, in the order of the group.</param>
public sealed record PreparedProof(long View, long Sequence, Digest Digest, ValueList<Voucher> Prepares)
{
    internal void Write(ByteWriter writer)
    {
        writer.Number(View);
        writer.Number(Sequence);
        writer.Digest(Digest);
        Voucher.WriteAll(writer, Prepares);
    }

    internal static PreparedProof Read(ref ByteReader reader) =>
        new(reader.Number(), reader.Number(), reader.Digest(), Voucher.ReadAll(ref reader));
}
