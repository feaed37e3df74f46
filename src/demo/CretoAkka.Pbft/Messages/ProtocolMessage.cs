namespace CretoAkka.Pbft.Messages;

/// <summary>
/// Something said by one replica or client. The names are those of Castro and Liskov, "Practical Byzantine Fault
/// Tolerance", 1999. A closed set; immutable.
/// </summary>
/// <param name="Sender">Who says it. Part of the signed bytes, so that no message passes for another's.</param>
public abstract record ProtocolMessage(string Sender)
{
    /// <summary>What it says.</summary>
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

/// <summary>What is said of one place in the order: the messages of the three phases.</summary>
/// <param name="Sender">The replica that says it.</param>
/// <param name="View">The view it is said in.</param>
/// <param name="Sequence">The place, from 1.</param>
/// <param name="Digest">The batch that has the place.</param>
public abstract record SlotMessage(string Sender, long View, long Sequence, Digest Digest) : ProtocolMessage(Sender)
{
    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(View);
        writer.Number(Sequence);
        writer.Digest(Digest);
    }
}

/// <summary>What a message says. The values are on the wire: never reuse one.</summary>
public enum MessageKind : byte
{
    /// <summary>A client asks for an operation.</summary>
    Request = 1,

    /// <summary>The primary gives a batch its place in the order.</summary>
    PrePrepare = 2,

    /// <summary>A backup agrees with the place.</summary>
    Prepare = 3,

    /// <summary>A replica knows that a quorum agrees with the place.</summary>
    Commit = 4,

    /// <summary>A replica tells a client the result.</summary>
    Reply = 5,

    /// <summary>A replica tells what it has, to be sent what it lacks.</summary>
    Status = 6,

    /// <summary>A replica asks for a range of committed slots.</summary>
    Fetch = 7,

    /// <summary>A committed slot with its certificate.</summary>
    Committed = 8,

    /// <summary>A replica has executed every place up to a checkpoint.</summary>
    Checkpoint = 9,

    /// <summary>A replica leaves a view.</summary>
    ViewChange = 10,

    /// <summary>The primary of a view opens it.</summary>
    NewView = 11,

    /// <summary>A replica shows that a checkpoint is stable.</summary>
    Stable = 12,

    /// <summary>A replica that lost its log asks how far the others are.</summary>
    Recover = 13,

    /// <summary>A replica asks for what digests name.</summary>
    FetchByDigest = 14,

    /// <summary>A batch that was asked for by its digest.</summary>
    FetchedBatch = 15,

    /// <summary>A part of a checkpoint's state.</summary>
    StateChunk = 16,

    /// <summary>Half of a part of a checkpoint's state.</summary>
    StateHalf = 17,
}
