using Akka.Actor;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;
using CretoAkka.Core.Streams;
using CretoAkka.Payloads;
using CretoAkka.References;
using CretoAkka.Sessions.Legacy;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Sessions;

/// <summary>
/// Everything about sending that depends on the peer's wire version. This class is versions 4 and 5, and
/// <see cref="LegacyDialect"/> overrides it for older ones. A session chooses its dialect when it opens. Immutable.
/// </summary>
internal class Dialect(int version)
{
    /// <summary>The wire version.</summary>
    protected int Version => version;

    /// <summary>Whether the peer's circuit may grant credit to <c>SendAsync</c>, which then skips its checks.</summary>
    public virtual bool AllowsCredit => true;

    /// <inheritdoc cref="Core.Links.IPeerWay{TItem}.JoinsParts"/>
    public bool JoinsParts => Version >= 2;

    /// <summary>Whether the peer can be a carrier or an end of a detour.</summary>
    public bool KnowsDetours => version >= DetoursVersion;

    /// <summary>Returns the dialect of a wire version.</summary>
    public static Dialect Of(int version, PeerId peer, NodeContext node) =>
        version >= StreamsVersion ? new Dialect(version) : new LegacyDialect(version, peer, node);

    /// <summary>Returns the policy with frame and chunk sizes that both nodes support.</summary>
    /// <remarks>
    /// The limit that the peer announces is not signed, so an attacker could forge a tiny one. The chunk size therefore
    /// has a minimum.
    /// </remarks>
    /// <param name="own">The policy of this node.</param>
    /// <param name="largest">The largest frame that both nodes support, or 0 if the peer announced no limit.</param>
    public virtual SessionPolicy Agree(SessionPolicy own, int largest)
    {
        largest = largest > 0 ? Math.Max(largest, Math.Min(own.FrameBytes, StreamWindow.MinBulkBytes)) : own.FrameBytes;
        return own with
        {
            IsOrdered = true,
            DelaysAcks = version >= DelayedAcksVersion,
            ChunkMaxBytes = largest,
            FrameBytes = Math.Min(own.FrameBytes, largest),
        };
    }

    /// <summary>Returns whether the waiting messages of a class leave at once if the window has room.</summary>
    public virtual bool LeavesAtOnce(MessageClass of, OutboundQueue<Outgoing> queue) => true;

    /// <summary>Returns the serializer ID and the manifest with which a message is sent.</summary>
    public virtual (int Serializer, string Manifest) HeaderOf(Outgoing message) => RoutedMessage.HeaderOf(message);

    /// <summary>Gives a frame to the transport.</summary>
    public virtual void Tell(Frame frame, IPeerTransport transport, IActorRef sender) => transport.Tell(frame, sender);

    /// <summary>Returns why the peer's version cannot read a message, or null if it can.</summary>
    public virtual string? WhyTooNew(Outgoing message) => null;

    /// <summary>Returns why the peer did not deliver a message, or null if the usual explanation is right.</summary>
    public virtual string? WhyUndelivered(Outgoing message, DeliveryStatus status, string target) => null;
}
