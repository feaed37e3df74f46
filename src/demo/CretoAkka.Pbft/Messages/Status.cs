namespace CretoAkka.Pbft.Messages;

/// <summary>A replica's progress on one slot. The values are part of the wire format.</summary>
public enum SlotProgress : byte
{
    /// <summary>The replica has no pre-prepare.</summary>
    None = 0,

    /// <summary>The replica has a pre-prepare.</summary>
    PrePrepared = 1,

    /// <summary>The replica has a pre-prepare and Q - 1 matching prepares.</summary>
    Prepared = 2,

    /// <summary>The replica has the commit certificate, but is missing an earlier slot.</summary>
    Committed = 3,
}

/// <summary>
/// Reports a replica's progress, so that peers resend the messages it is missing. This is the only trigger for
/// resending proposals and their votes.
/// </summary>
/// <param name="Sender">The replica.</param>
/// <param name="View">The view that the replica is in or is changing to.</param>
/// <param name="InView">Whether it has entered the view; false while it waits for the NEW-VIEW.</param>
/// <param name="Stable">Its last stable checkpoint.</param>
/// <param name="Executed">Its last executed sequence number.</param>
/// <param name="Progress">
/// One <see cref="SlotProgress"/> for each sequence number after <paramref name="Executed"/>, without trailing None
/// values; at most <see cref="MessageLimits.StatusSlots"/>.
/// </param>
public sealed record Status(
    string Sender, long View, bool InView, long Stable, long Executed, Bytes Progress) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Status;

    /// <summary>
    /// The sender's progress on <paramref name="sequence"/>, a sequence number that it has not executed.
    /// </summary>
    public SlotProgress ProgressOf(long sequence)
    {
        var index = sequence - Executed - 1;
        return index >= 0 && index < Progress.Length ? (SlotProgress)Progress.Span[(int)index] : SlotProgress.None;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(View);
        writer.Byte(InView ? (byte)1 : (byte)0);
        writer.Number(Stable);
        writer.Number(Executed);
        writer.Block(Progress, MessageLimits.StatusSlots);
    }

    internal static Status Read(string sender, ref ByteReader reader)
    {
        var status = new Status(
            sender, reader.Number(), reader.Flag(), reader.Number(), reader.Number(),
            reader.Block(MessageLimits.StatusSlots));
        if (status.Progress.Span is [.., (byte)SlotProgress.None])
            reader.Fail(DecodeError.NotCanonical);
        if (status.Progress.Span.ContainsAnyExceptInRange((byte)SlotProgress.None, (byte)SlotProgress.Committed))
            reader.Fail(DecodeError.OutOfBounds);
        return status;
    }
}
