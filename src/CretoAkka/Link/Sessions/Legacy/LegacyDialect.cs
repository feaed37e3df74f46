using Akka.Actor;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Payloads;
using CretoAkka.References;
using CretoAkka.Wire;
using static System.FormattableString;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions.Legacy;

/// <summary>Sending to a peer of wire version 1 to 3, which has no streams, chunks or reply routes.</summary>
internal sealed class LegacyDialect(int version, PeerId peer, NodeContext node) : Dialect(version)
{
    // The window holds a fixed number of messages, so a larger byte limit gains nothing.
    private const int DefaultMaxWindow = 768 * 1024;

    public override bool AllowsCredit => false;

    public override SessionPolicy Agree(SessionPolicy own, int largest)
    {
        var maxWindow = node.Settings.Session.WindowMaxBytes == 0 ? DefaultMaxWindow : int.MaxValue;
        return own with
        {
            UnorderedMaxBytes = node.Codec.MaxFrameBytes,
            WindowMaxBytes = Math.Min(own.WindowMaxBytes, maxWindow),
        };
    }

    // Only one bulk message is in flight at a time.
    public override bool LeavesAtOnce(MessageClass of, OutboundQueue<Outgoing> queue) =>
        of != MessageClass.Bulk || queue.Stats(of) is { InFlight: 0, Waiting: 1 };

    // A message for another actor may have been queued before the version was known. The target must not get it.
    public override (int Serializer, string Manifest) HeaderOf(Outgoing message) =>
        message is RoutedMessage { Path: not null } ? (PathHeader.Number, "") : (message.Serializer, message.Manifest);

    public override void Tell(Frame frame, IPeerTransport transport, IActorRef sender)
    {
        if (Version == 3 && transport.PrefersFragments && Fragments.AreNeededFor(frame))
        {
            foreach (var fragment in Fragments.Split(frame))
                transport.Tell(fragment, sender);
        }
        else
            transport.Tell(frame, sender);
    }

    public override string? WhyTooNew(Outgoing message)
    {
        if (message is RoutedMessage { Path: { } path })
            return $"{peer} runs an older version of CretoAkka, which cannot deliver to {path}. Upgrade it.";
        var maxBytes = node.Codec.MaxFrameBytes;
        if (message.Data.Length + message.Manifest.Length > maxBytes)
            return $"{peer} runs an older version of CretoAkka, which takes messages of at most"
                + Invariant($" {maxBytes} bytes. Upgrade it, or send smaller messages.");
        return Version == 1 && message.Serializer == PayloadCodec.JsonMessage
            ? $"{peer} runs an older version of CretoAkka, which needs a serializer for each message. Upgrade"
                + " it, or name a serializer in akka.actor.serialization-bindings on both nodes."
            : null;
    }

    // Version 1 does not tell a missing target from an unreadable message.
    public override string? WhyUndelivered(Outgoing message, DeliveryStatus status, string target) => WhyTooNew(message)
        ?? (Version == 1 && status == DeliveryStatus.NoTarget
            ? $"{peer} has no actor at {target}, or cannot read it."
            : null);
}
