using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// Is sent in place of a reply that its sender has refused, so that the <c>Ask</c> can fail at once. It is never part
/// of another message.
/// </summary>
/// <remarks>The marker interface keeps it out of the table of messages, and away from Akka's serializers.</remarks>
/// <param name="Reason">Why the reply was refused. The peer chooses this text.</param>
internal sealed record RefusedReply(string Reason) : INoSerializationVerificationNeeded
{
    /// <summary>The name of this message on the wire.</summary>
    public const string Manifest = "CretoAkka.RefusedReply";

    /// <summary>The maximum number of characters of the reason that travel.</summary>
    public const int MaxLength = 2000;

    /// <summary>Returns this reply with a reason of at most the given length, and of at most MaxLength.</summary>
    public RefusedReply Shortened(int length = MaxLength) =>
        new(Reason[..Math.Clamp(length, 0, Math.Min(Reason.Length, MaxLength))]);
}
