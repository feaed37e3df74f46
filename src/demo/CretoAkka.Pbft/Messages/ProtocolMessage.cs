namespace CretoAkka.Pbft.Messages;

/// <summary>
/// A message from a replica or client. The names follow Castro and Liskov, "Practical Byzantine Fault Tolerance", 1999.
/// The set of subtypes is closed. Immutable.
/// </summary>
/// <param name="Sender">
/// The sender. Part of the signed bytes, so that a message cannot be attributed to anyone else.
/// </param>
public abstract record ProtocolMessage(string Sender)
{
    /// <summary>The kind of message.</summary>
    public abstract MessageKind Kind { get; }

    private protected abstract void WriteFields(ByteWriter writer);

    internal void Write(ByteWriter writer)
    {
        writer.Byte(MessageCodec.Version);
        writer.Byte((byte)Kind);
        writer.Id(Sender);
        WriteFields(writer);
    }
}

/// <summary>A message about one sequence number: PRE-PREPARE, PREPARE or COMMIT.</summary>
/// <param name="Sender">The sending replica.</param>
/// <param name="View">The view in which the message is sent.</param>
/// <param name="Sequence">The sequence number, starting at 1.</param>
/// <param name="Digest">The digest of the batch.</param>
public abstract record SlotMessage(string Sender, long View, long Sequence, Digest Digest) : ProtocolMessage(Sender)
{
    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(View);
        writer.Number(Sequence);
        writer.Digest(Digest);
    }
}

/// <summary>The kind of a message. The values are part of the wire format: never reuse one.</summary>
public enum MessageKind : byte
{
    /// <summary>A client asks for an operation.</summary>
    Request = 1,

    /// <summary>The primary assigns a sequence number to a batch.</summary>
    PrePrepare = 2,

    /// <summary>A backup accepts the primary's proposal.</summary>
    Prepare = 3,

    /// <summary>A replica knows that a quorum has accepted the proposal.</summary>
    Commit = 4,

    /// <summary>A replica tells a client the result.</summary>
    Reply = 5,

    /// <summary>A replica reports its progress, so that peers resend the messages it is missing.</summary>
    Status = 6,

    /// <summary>A replica asks for a range of committed slots.</summary>
    Fetch = 7,

    /// <summary>A committed slot with its certificate.</summary>
    Committed = 8,

    /// <summary>Announces that a replica has executed every sequence number up to a checkpoint.</summary>
    Checkpoint = 9,

    /// <summary>A replica leaves a view.</summary>
    ViewChange = 10,

    /// <summary>The new primary starts its view.</summary>
    NewView = 11,

    /// <summary>A replica shows that a checkpoint is stable.</summary>
    Stable = 12,

    /// <summary>A replica that lost its log asks for the others' stable checkpoints.</summary>
    Recover = 13,

    /// <summary>A replica requests content by digest.</summary>
    FetchByDigest = 14,

    /// <summary>A batch that was asked for by its digest.</summary>
    FetchedBatch = 15,

    /// <summary>A part of a checkpoint's state.</summary>
    StateChunk = 16,

    // 17 is reserved.

    /// <summary>A replica asks for a view change, but stays in its view.</summary>
    Complaint = 18,
}
