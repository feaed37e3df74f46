namespace CretoAkka.Delivery.Tests.Twins;

/// <summary>The only message that crosses the network.</summary>
/// <param name="Number">Identifies its <see cref="Letter"/>. A later message has a higher number.</param>
/// <param name="Text">Gives the message its size.</param>
/// <param name="Enclosure">Gives the message one of the usual shapes.</param>
internal sealed record Note(long Number, string Text, IEnclosure? Enclosure);

/// <summary>The test's metadata for a message. All nodes share one process, so it is never serialized.</summary>
/// <param name="Id">Names the message by the steps that led to it. It is the same in both runs.</param>
/// <param name="Handle">Runs in the actor that receives the message.</param>
internal sealed record Letter(string Id, ActorName Author, int Size, Action<Turn> Handle)
{
    /// <summary>Messages of one lane reach each receiver in order. Null if Akka promises no order.</summary>
    public string? Lane { get; init; }

    /// <summary>The request that this message carries or answers.</summary>
    public ReturnAddress? ReturnAddress { get; init; }

    public bool IsReply { get; init; }

    /// <summary>Whether chance decides which actors get the message. Its arrival is then not compared.</summary>
    public bool IsOptional { get; init; }

    /// <summary>For a reply, the ID of the last message that its author told to the requester's target.</summary>
    public string? Follows { get; init; }

    public bool IsDetour => ReturnAddress is { IsDetour: true };

    /// <summary>Whether it answers a request that another node has forwarded back to the requester's node.</summary>
    public bool IsDetourToOwnNode => IsReply && IsDetour && ReturnAddress!.Requester.Node == Author.Node;
}

/// <summary>The origin of a request.</summary>
internal sealed record ReturnAddress(ActorName Requester, string ReplyId)
{
    /// <summary>Whether a node other than the requester's has forwarded the request over the network.</summary>
    public bool IsDetour { get; init; }

    public Action OnReply { get; init; } = () => { };
}
