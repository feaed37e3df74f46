using CretoAkka.Authentication;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Gates;
using CretoAkka.Logs;
using CretoAkka.Payloads;
using CretoAkka.Queues;
using CretoAkka.References;
using CretoAkka.Sessions.Detours;
using CretoAkka.Sessions.Inbound;
using CretoAkka.Sessions.Outbound;
using CretoAkka.Transports;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>Everything that the channels of one node share. Thread-safe.</summary>
/// <param name="Name">The name of this node.</param>
/// <param name="Incarnation">Identifies this process. The number changes when the node restarts.</param>
/// <param name="Settings">The settings of the node.</param>
/// <param name="Codec">Writes and reads messages.</param>
/// <param name="Traits">The declared traits of message types.</param>
/// <param name="Queues">The byte limit that the send queues of all peers share.</param>
/// <param name="Connect">Creates the transport to an address.</param>
/// <param name="NextNonce">Returns a number that no peer can guess.</param>
/// <param name="Authentication">
/// Holds this node's authenticator, if it has one, and reports failed authentications.
/// </param>
/// <param name="Publish">Publishes an event.</param>
/// <param name="MessageLog">Reports why messages do not arrive.</param>
internal sealed record NodeContext(
    string Name,
    long Incarnation,
    CretoSettings Settings,
    PayloadCodec Codec,
    TraitsTable Traits,
    QueueBudget Queues,
    Func<string, IPeerTransport> Connect,
    Func<ulong> NextNonce,
    NodeAuthentication Authentication,
    Action<object> Publish,
    MessageLog MessageLog)
{
    private long _ownDelivery = long.MaxValue; // Far from the numbers of the deliveries that await a confirmation.

    /// <summary>
    /// Whether the node knows its members, its peers and their quarantines. Until then it hears no other node.
    /// </summary>
    public volatile bool HasStarted;

    public required NodeClock Clock { get; init; }

    /// <summary>The peers and the members.</summary>
    public required IPeerDirectory Peers { get; init; }

    /// <summary>The peers that can answer in place of another.</summary>
    public required IStandIns StandIns { get; init; }

    /// <summary>Passes messages between members whose direct link has failed.</summary>
    public required Carriers Carriers { get; init; }

    /// <inheritdoc cref="DirectStreams"/>
    public required DirectStreams Streams { get; init; }

    /// <inheritdoc cref="Inbound.OpenPaths"/>
    public required OpenPaths OpenPaths { get; init; }

    /// <summary>The target actors of this node that take no messages.</summary>
    public required StuckTargets StuckTargets { get; init; }

    /// <summary>This node's place in an Akka.Cluster.</summary>
    public required ClusterStatus Cluster { get; init; }

    /// <summary>How late this node's timers may fire.</summary>
    public TimeSpan TimerLateness { get; init; }

    /// <inheritdoc cref="ReceivingNode"/>
    public ReceivingNode Receiving { get; } = new(
        Incarnation,
        new(
            Math.Max(Settings.Fallback.Sizes.AssuredBytes, (long)Codec.MaxMessageBytes + RouteEnvelope.Characters),
            Settings.Session.DeliveryTimeoutFor(Settings.Default)),
        Settings.Session.StuckTimeout,
        Settings.Session.AcknowledgeProcessed ? new() : null);

    /// <inheritdoc cref="HeapGuard"/>
    public required HeapGuard Heap { get; init; }

    /// <summary>Keeps the memory of a backlog close to its counted bytes.</summary>
    public BacklogCompactor Compactor => field ??= new(Codec, Queues);

    /// <summary>The local actors that get messages from peers.</summary>
    public required Recipients Recipients { get; init; }

    /// <summary>The sessions that this node has opened.</summary>
    public OpenSessions OpenSessions { get; } = new();

    /// <summary>The sessions that other nodes have opened.</summary>
    public SessionTable InboundSessions { get; } = new(Settings.MaxPeers);

    /// <summary>Gives a request of <c>AskQuorum</c> the form in which the other members' replicas get it.</summary>
    public object ForOwnReplica(object request) =>
        Settings is { Session.AcknowledgeProcessed: true, Default.Session: true }
            ? new CircuitProtocol.Delivery(Name, request, Interlocked.Decrement(ref _ownDelivery))
            : request;

    /// <summary>Handles the confirmation of a delivery, also if its sender is no peer at the moment.</summary>
    public void Confirm(PeerId sender, long delivery, TimeSpan now)
    {
        var state = InboundSessions.Find(sender);
        if (state?.IsRepeated(delivery) == true)
            return;
        Receiving.Confirmations?.OnConfirmed(delivery, now);
        state?.Confirm(delivery, now);
    }
}
