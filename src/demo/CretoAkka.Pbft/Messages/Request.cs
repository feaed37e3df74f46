namespace CretoAkka.Pbft.Messages;

/// <summary>A client asks for an operation. A client has at most one request outstanding.</summary>
/// <param name="Sender">The client.</param>
/// <param name="Timestamp">
/// Must increase with each request of the client, even across restarts. Older requests are not executed.
/// </param>
/// <param name="Operation">
/// The operation for the state machine; at most <see cref="MessageLimits.Operation"/> bytes.
/// </param>
public sealed record Request(string Sender, long Timestamp, Bytes Operation) : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Request;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(Timestamp);
        writer.Block(Operation, MessageLimits.Operation);
    }

    internal static Request Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Block(MessageLimits.Operation));
}

/// <summary>A replica has executed a client's request.</summary>
/// <param name="Sender">The replica.</param>
/// <param name="View">Its view, from which the client may guess the primary.</param>
/// <param name="Client">The client that sent the request.</param>
/// <param name="Timestamp">The timestamp of the request.</param>
/// <param name="Result">The result of the operation; at most <see cref="MessageLimits.Result"/> bytes.</param>
public sealed record Reply(string Sender, long View, string Client, long Timestamp, Bytes Result)
    : ProtocolMessage(Sender)
{
    /// <inheritdoc/>
    public override MessageKind Kind => MessageKind.Reply;

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Number(View);
        writer.Id(Client);
        writer.Number(Timestamp);
        writer.Block(Result, MessageLimits.Result);
    }

    internal static Reply Read(string sender, ref ByteReader reader) =>
        new(sender, reader.Number(), reader.Id(), reader.Number(), reader.Block(MessageLimits.Result));
}
