namespace CretoAkka.Pbft.Messages;

/// <summary>Announces that a replica has executed every sequence number up to a checkpoint.</summary>
/// <param name="Sender">The replica.</param>
/// <param name="Sequence">The sequence number.</param>
/// <param name="State">The digest of the replicated state.</param>
public sealed record Checkpoint(string Sender, long Sequence, Digest State) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Checkpoint;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(Sequence);
        writer.Digest(State);
    }

    internal static Checkpoint Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Digest());
}

/// <summary>
/// Proves that a checkpoint is stable. Sent to a lagging replica, or in answer to <see cref="Recover"/>.
/// </summary>
/// <param name="Sender">The replica.</param>
/// <param name="Nonce">The nonce of the RECOVER being answered; otherwise 0.</param>
/// <param name="Proof">The proof of the sender's latest stable checkpoint.</param>
public sealed record Stable(string Sender, long Nonce, StableProof Proof) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Stable;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(Nonce);
        Proof.Write(writer);
    }

    internal static Stable Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), StableProof.Read(ref reader));
}

/// <summary>
/// Sent by a replica that lost its log, to ask all others for their stable checkpoints. Each answers with
/// <see cref="Stable"/>.
/// </summary>
/// <param name="Sender">The replica.</param>
/// <param name="Nonce">Differs at each start, so that answers to an earlier run are ignored. Above 0.</param>
public sealed record Recover(string Sender, long Nonce) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Recover;

    private protected override void WriteFields(ByteWriter writer) => writer.Number(Nonce);

    internal static Recover Read(string sender, ref ByteReader reader)
    {
        var recover = new Recover(sender, reader.Number());
        if (recover.Nonce == 0)
            reader.Fail(DecodeError.OutOfBounds);
        return recover;
    }
}

/// <summary>
/// Proof that a checkpoint is stable. The initial checkpoint, at sequence number 0, needs no signatures.
/// </summary>
/// <param name="Sequence">The sequence number.</param>
/// <param name="State">The digest of the replicated state after executing that sequence number.</param>
/// <param name="Checkpoints">The CHECKPOINTs of a quorum of different replicas, in the order of the group.</param>
public sealed record StableProof(long Sequence, Digest State, ValueList<Voucher> Checkpoints)
{
    /// <summary>The initial checkpoint.</summary>
    public static readonly StableProof Beginning = new(0, default, []);

    internal void Write(ByteWriter writer)
    {
        writer.Number(Sequence);
        writer.Digest(State);
        Voucher.WriteAll(writer, Checkpoints);
    }

    internal static StableProof Read(ref ByteReader reader) =>
        new(reader.Number(), reader.Digest(), Voucher.ReadAll(ref reader));
}
