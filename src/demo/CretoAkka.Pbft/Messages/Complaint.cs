namespace CretoAkka.Pbft.Messages;

/// <summary>
/// Asks for a view change. Unlike a VIEW-CHANGE, it promises nothing: the sender keeps voting in its view until f + 1
/// replicas have asked. The original PBFT has no such message; BFT-SMaRt calls it STOP.
/// </summary>
/// <param name="Sender">The replica that has waited too long for the primary.</param>
/// <param name="View">The view that it asks for. Above 0.</param>
public sealed record Complaint(string Sender, long View) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Complaint;

    private protected override void WriteFields(ByteWriter writer) => writer.Number(View);

    internal static Complaint Read(string sender, ref ByteReader reader)
    {
        var complaint = new Complaint(sender, reader.Number());
        if (complaint.View == 0)
            reader.Fail(DecodeError.OutOfBounds);
        return complaint;
    }
}
