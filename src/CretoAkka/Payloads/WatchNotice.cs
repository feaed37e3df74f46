using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// Asks a peer to report the end of one of its senders, or reports such an end. The notice is sent like a reply, with
/// the token of that sender as its recipient.
/// </summary>
/// <remarks>The marker interface keeps it out of the table of messages, and away from Akka's serializers.</remarks>
internal sealed record WatchNotice(bool HasEnded) : INoSerializationVerificationNeeded
{
    /// <summary>The name of this message on the wire. Its data is one byte, which is 1 for an end.</summary>
    public const string Manifest = "CretoAkka.WatchNotice";
}
