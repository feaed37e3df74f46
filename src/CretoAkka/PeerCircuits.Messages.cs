using System.Reflection;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka;

/// <content>One-way messages, and the application's own connections that may carry them.</content>
public sealed partial class PeerCircuits
{
    /// <summary>
    /// Sends a one-way message to a peer. If the peer's circuit is open, the message waits, is sent at a limited rate,
    /// or goes to another peer, as its traits allow.
    /// </summary>
    /// <param name="peer">
    /// The peer. It is added if it is unknown, but it can receive messages only if it has an address: see
    /// <see cref="AddPeer(PeerId, string)"/>.
    /// </param>
    /// <param name="payload">
    /// The message. It must be immutable. A record of the application needs no serializer: see
    /// <see cref="RegisterMessages"/>.
    /// </param>
    /// <param name="traits">
    /// How the message may be treated while the peer is unreachable. If null, the traits declared for the message's
    /// type apply, or else <see cref="MessageTraits.Default"/>.
    /// </param>
    /// <remarks>
    /// <para>
    /// Messages of one class that one thread sends to a peer arrive in the order of sending, broadcasts included. Order
    /// is not kept between this method and messages told to <see cref="Supervisor"/>. If an actor calls this method,
    /// that actor is the sender of the message and gets the replies.
    /// </para>
    /// <para>
    /// This method does not throw if a message cannot be sent. Instead, the log and
    /// <see cref="Circuits.CircuitProtocol.MessageRefused"/> give the reason. To get a reply for each message, tell
    /// <see cref="Supervisor"/> a <see cref="Circuits.CircuitProtocol.Send"/> that asks for a receipt.
    /// </para>
    /// </remarks>
    /// <exception cref="ArgumentNullException">The message is null.</exception>
    public void Send(PeerId peer, object payload, MessageTraits? traits = null) =>
        Parts.Sender.Send(peer, payload, traits);

    /// <summary>
    /// Waits until the peer's queue has room, and then sends a message as <see cref="Send"/> does. Await the result to
    /// produce messages no faster than the peer accepts them.
    /// </summary>
    /// <remarks>
    /// The queue has room while the message's class is below <c>max-queue-size</c> and the byte limits, whatever the
    /// state of the circuit. The task completes when the message is queued, not when it is delivered. A message queued
    /// this way is never dropped to make room for another message. Waiting callers are served in the order of their
    /// calls, but <see cref="Send"/> does not wait for them.
    /// </remarks>
    /// <param name="peer">The peer that receives the message. It is added if it is unknown.</param>
    /// <param name="payload">
    /// The message. When the task has completed, you may reuse its buffers, unless you added the peer as an actor.
    /// </param>
    /// <param name="traits">
    /// How the message may be treated while its receiver is unreachable. If null, the traits declared for the message's
    /// type apply, or else <c>MessageTraits.Default</c>.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for room in the queue. The message is then not sent.</param>
    /// <exception cref="ArgumentNullException">The message is null.</exception>
    /// <exception cref="MessageRefusedException">
    /// The message cannot be sent, or the peer was removed. Or the call waits for a stuck target; the messages that
    /// are already queued then stay.
    /// </exception>
    /// <exception cref="TimeoutException">
    /// The queue had no room before the message expired, or the peer has acknowledged nothing of the message's class
    /// for <c>max-queue-time</c>. Or an earlier message of this method reached that limit while the call waited.
    /// </exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public ValueTask SendAsync(
        PeerId peer, object payload, MessageTraits? traits = null, CancellationToken cancellationToken = default) =>
        Parts.Sender.SendAsync(peer, payload, traits, cancellationToken);

    /// <inheritdoc cref="SendAsync(PeerId, object, MessageTraits, CancellationToken)"/>
    public ValueTask SendAsync(PeerId peer, object payload, CancellationToken cancellationToken) =>
        SendAsync(peer, payload, null, cancellationToken);

    /// <summary>
    /// Sends a message through another peer if the addressee's circuit is open or the addressee is suspected. Otherwise
    /// sends the message directly.
    /// </summary>
    /// <remarks>
    /// A message passes through at most one other peer. If no peer can relay it, the message waits until a peer can, or
    /// until the addressee is reachable again. Relayed messages may arrive out of order.
    /// </remarks>
    /// <param name="peer">The peer that receives the message.</param>
    /// <param name="payload">
    /// The message. It must be immutable, and signed by its author, because the relaying peer may change it.
    /// </param>
    /// <param name="traits">
    /// How the message may be treated while its receiver is unreachable. If null, the traits declared for the message's
    /// type apply, or else <c>MessageTraits.Default</c>.
    /// </param>
    /// <exception cref="ArgumentNullException">The message is null.</exception>
    public void Relay(PeerId peer, object payload, MessageTraits? traits = null) =>
        Parts.Sender.Tell(peer, new Relay(peer, payload, traits));

    /// <summary>
    /// Sends a message to every peer that can receive messages: peers with an address or a connection, and peers that
    /// are actors of this node. This node itself gets no copy, unless you have called <c>AddPeer(Self, actor)</c>.
    /// </summary>
    /// <param name="payload">The message. It must be immutable.</param>
    /// <param name="traits">
    /// How the message may be treated while its receiver is unreachable. If null, the traits declared for the message's
    /// type apply, or else <c>MessageTraits.Default</c>.
    /// </param>
    /// <exception cref="ArgumentNullException">The message is null.</exception>
    public void Broadcast(object payload, MessageTraits? traits = null) =>
        Parts.Sender.Broadcast(payload, traits, Route.OfCaller());

    void IPeerCommands.Broadcast(object payload, MessageTraits? traits, Route? route) =>
        Parts.Sender.Broadcast(payload, traits, route);

    /// <summary>
    /// Declares that the protocol no longer needs the instances of a lane up to <paramref name="instance"/>. Waiting
    /// messages of these instances end as superseded, in the queues of all peers. Messages of these instances that are
    /// sent later are not affected. Messages that have already left this node are not recalled.
    /// </summary>
    /// <remarks>
    /// Call it at each checkpoint. The event <c>PeerRecovered</c> comes too late, because the queue has begun to drain
    /// by then.
    /// </remarks>
    /// <param name="lane">
    /// The lane: see <see cref="MessageTraits.Lane"/>. Each peer's queue tracks only the first 1,000 lanes that it
    /// sees. Watermarks for other lanes are ignored, and the log warns once.
    /// </param>
    /// <param name="instance">The last instance that is no longer needed.</param>
    /// <exception cref="ArgumentNullException">The lane is null.</exception>
    public void AdvanceWatermark(string lane, long instance)
    {
        ArgumentNullException.ThrowIfNull(lane);
        _peers.Actors.AdvanceWatermark(new AdvanceWatermark(lane, instance));
    }

    /// <summary>
    /// Declares the traits of all messages of type <typeparamref name="T"/>, from now on. Traits that are passed to
    /// <see cref="Send"/> come first, then those of the most derived class, and then those of the most derived
    /// interface. A message that has only the traits of two unrelated interfaces is refused. The traits of a union
    /// come last, and apply whether you send the union or only its case.
    /// </summary>
    /// <typeparam name="T">A class, a struct, an interface or a union.</typeparam>
    /// <param name="traits">
    /// Returns the traits of a message. The function must be thread-safe and must not block. If it throws, the message
    /// is refused.
    /// </param>
    /// <exception cref="ArgumentNullException">The function is null.</exception>
    public void DeclareTraits<T>(Func<T, MessageTraits> traits)
        where T : notnull => Parts.Context.Traits.Declare(traits);

    /// <summary>
    /// Allows the records of an assembly to be sent and received without a serializer of their own. Register them on
    /// every node. Its classes that only hold data are included, unless the node has keys, untrusted mode, the filter
    /// or connections of its own.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Takes effect from this call on, so a message that arrives earlier cannot be read. To register types before any
    /// message arrives, use <see cref="PeerCircuitsSetup"/> or the setting <c>creto.session.messages</c>.
    /// </para>
    /// <para>
    /// A data class keeps its state in auto-properties or public fields that are all serialized, and is neither
    /// disposable nor finalizable. It may also have private fields, if its constructors and setters only store them.
    /// The library checks that by reading the compiled code. A tool that measures test coverage inserts calls into that
    /// code, so the class then needs <c>RegisterMessage&lt;T&gt;()</c>.
    /// </para>
    /// <para>
    /// A class without state that has a static <c>Instance</c> arrives as the receiver's singleton. An
    /// <c>ImmutableArray</c> that the sender's version of a message lacks is <c>default</c>. A serializer does not
    /// apply to a list of its messages, so send Protobuf messages one by one, or inside another Protobuf message.
    /// </para>
    /// <para>
    /// A field with <c>[JsonIgnore]</c>, a private or get-only <c>Lazy&lt;T&gt;</c>, and a private mutable field that
    /// Akka's serializer would leave out are taken for caches, and are not sent. Comparers are not sent either, so a
    /// sorted collection must have the default comparer.
    /// </para>
    /// </remarks>
    /// <param name="assembly">The assembly that declares the records.</param>
    /// <exception cref="ArgumentNullException">The assembly is null.</exception>
    public void RegisterMessages(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        Parts.Context.Codec.Register(messages => messages.With(assembly));
        Parts.Registrations.CheckSoon(MessageTable.Empty.With(assembly).Types);
    }

    /// <summary>
    /// Allows one type to be sent and received without a serializer of its own, from now on. Register it on every node.
    /// </summary>
    /// <typeparam name="T">A concrete type. It does not have to be a record. A union brings its cases.</typeparam>
    public void RegisterMessage<T>()
        where T : notnull
    {
        Parts.Context.Codec.Register(static messages => messages.With(typeof(T)));
        Parts.Registrations.CheckSoon([typeof(T)]);
    }

    /// <summary>
    /// Returns the number of messages that wait for a peer, and the outcomes of earlier messages. The numbers are
    /// updated as the peer's circuit handles messages. For an unknown peer, all numbers are zero.
    /// </summary>
    public MessageStats GetMessages(PeerId peer) =>
        _peers.Find(peer)?.Peer.Counters.MessageStats ?? MessageStats.Nothing;

    /// <summary>
    /// Returns the statistics of the messages that are held until any peer can answer or relay them. In the result,
    /// <see cref="Core.Queues.PendingLedger.Forwarded"/> counts the messages that were passed to a peer.
    /// </summary>
    public MessageStats GetHeldMessages() => Parts.Alternatives.Held;

    /// <summary>
    /// The number of messages from other nodes that failed authentication and were dropped, summed over all claimed
    /// senders.
    /// </summary>
    public long UnauthenticatedMessages => Parts.Context.Authentication.Dropped;

    /// <summary>
    /// Sends a peer's messages over a connection that the application provides, replacing any earlier connection.
    /// Waiting messages are sent in order, and messages that were lost with the earlier connection are sent again. Adds
    /// the peer if it is unknown.
    /// </summary>
    /// <remarks>
    /// Both nodes call this method for each other, and pass each frame that arrives to
    /// <see cref="Receive(PeerId, ReadOnlySpan{byte})"/>. The application must know who is at the other end of a
    /// connection, for example from a certificate or from its own handshake.
    /// </remarks>
    /// <param name="peer">The name of the peer, as set in the peer's own <c>creto.node</c>.</param>
    /// <param name="target">
    /// The path of the actor that receives the messages on the peer's node, such as <c>/user/replica</c>.
    /// </param>
    /// <param name="connection">The connection.</param>
    /// <exception cref="ArgumentException">
    /// The peer has an address, or is an actor of this node, or has no session.
    /// </exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void Connect(PeerId peer, string target, IPeerConnection connection)
    {
        ArgumentException.ThrowIfNullOrEmpty(target);
        Parts.Connections.Use(peer, target, connection ?? throw new ArgumentNullException(nameof(connection)));
    }

    /// <summary>
    /// Adds a peer whose first connection is still to come. Its messages wait for that connection, or take a detour.
    /// Does nothing if the peer already has a connection.
    /// </summary>
    /// <param name="peer">The name of the peer, as set in the peer's own <c>creto.node</c>.</param>
    /// <param name="target">The path of the actor that receives the messages on the peer's node.</param>
    /// <exception cref="ArgumentException">
    /// The peer has an address, or is an actor of this node, or has no session.
    /// </exception>
    /// <exception cref="PeerLimitException">The limit on peers is reached.</exception>
    public void ExpectConnection(PeerId peer, string target) => Parts.Connections.Use(peer, target, connection: null);

    /// <summary>
    /// Stops using a connection that was closed. If an earlier connection to the peer is still open, that connection is
    /// used again. Otherwise the circuit opens after 100 ms, and messages wait for the next connection within the
    /// limits of <c>creto.circuit-breaker.fallback</c>.
    /// </summary>
    /// <param name="peer">The name of the peer.</param>
    /// <param name="connection">The connection that was closed.</param>
    /// <returns>Whether the connection was in use. A connection that was replaced is no longer in use.</returns>
    public bool Disconnect(PeerId peer, IPeerConnection connection) => Parts.Connections.Disconnect(peer, connection);

    /// <summary>Handles a frame that came from a peer over a connection of the application. Thread-safe.</summary>
    /// <remarks>Without an authenticator, a frame has no checksum, so not all damage is noticed.</remarks>
    /// <param name="peer">The peer at the other end of the connection.</param>
    /// <param name="frame">The frame, exactly as the peer passed it to its <see cref="IPeerConnection"/>.</param>
    /// <returns>
    /// False if the frame was dropped: it is damaged, it names another peer as its sender, or <paramref name="peer"/>
    /// has no connection. The log gives the reason, and the caller should close the connection.
    /// </returns>
    public bool Receive(PeerId peer, ReadOnlySpan<byte> frame) => Parts.Connections.Receive(peer, frame);
}
