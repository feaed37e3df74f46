using System.Globalization;
using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.Authentication;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Quorums;
using CretoAkka.References;
using CretoAkka.Sessions;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Peers.PeerProtocol;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Peers;

/// <summary>
/// The parent of all circuit actors: <c>/user/creto</c>, or <c>/user/creto.bulk</c> for the instance <c>bulk</c>.
/// Handles the commands that manage peers, and forwards every other command to the circuit named in the command.
/// </summary>
/// <remarks>A command for an unknown peer adds that peer, up to <c>max-peers</c>. A query never adds a peer.</remarks>
internal sealed class PeerSupervisor : ReceiveActor, IWithTimers
{
    private const int TicksPerWindow = 8;

    // Limits the set of unknown peers that were logged. Their names come from the network, so the set could otherwise
    // grow without bound.
    private const int MaxLoggedUnknownPeers = 1000;

    // The minimum time between two replacements of one circuit's actor. If the new actor also stops within this time,
    // the supervisor waits for this time before it starts another actor.
    private static readonly TimeSpan ReplacementPause = TimeSpan.FromSeconds(1);

    private readonly Once _once = new(MaxLoggedUnknownPeers);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly IPeerCommands _commands;
    private readonly PeerTable _peers;
    private readonly QuorumWatch _quorum;
    private readonly QuorumLog _quorumLog;
    private readonly NodeContext _node;
    private readonly InboundNames _names;
    private readonly LateMessages _late;
    private bool _isStopping;

    internal static Props Props(IPeerCommands commands, PeerTable peers, QuorumWatch quorum, NodeContext node) =>
        Akka.Actor.Props.Create(() => new PeerSupervisor(commands, peers, quorum, node));

    /// <summary>Creates the supervisor. Only <see cref="Props"/> should call this constructor.</summary>
    public PeerSupervisor(IPeerCommands commands, PeerTable peers, QuorumWatch quorum, NodeContext node)
    {
        (_commands, _peers, _quorum, _node) = (commands, peers, quorum, node);
        _names = new(peers, node);
        _quorumLog = new(_log, (change, detail, age) =>
            Context.System.EventStream.Publish(new QuorumNotice(quorum.Instance, change, detail, age)));
        _late = new(Self, node.MessageLog.AtStop, _log);
        Receive<SessionProtocol.IInbound>(HandleInbound);
        Receive<QuarantineWanted>(_ => quorum.QuarantineProvenFaulty());
        Receive<BudgetFreed>(_ => quorum.QuarantineProvenFaulty());
        Receive<IsolationChanged>(Announce);
        Receive<Tick>(_ =>
        {
            quorum.CheckLocalIsolation();
            // A node that leaves its cluster loses its peers before the flush begins.
            if (!_isStopping && !ShutdownTasks.Get(Context.System).HasShutdownBegun)
                quorum.Report(_quorumLog, node.Settings.Session.KeepAlive);
            peers.ForgetUnused();
        });
        Receive<ActorStopped>(Replace);
        Receive<PauseOver>(static _ => { });
        Receive<ShutdownFlush.Begin>(Flush);
        Receive<ShutdownFlush.Done>(done => Sender.Tell(done)); // From the router, behind the messages it passed on.
        Receive<CircuitActor.WithoutAddress>(Return);
        Receive<SenderEnded>(ended => Sender.Tell(ended with { HasReturned = true }));
        Receive<Broadcast>(m => commands.Broadcast(m.Payload, m.Traits, Route.Of(Sender)));
        Receive<AdvanceWatermark>(peers.Actors.AdvanceWatermark);
        Receive<ChannelProtocol.RelayToPeer>(m => peers.Find(m.Message.Addressee)?.Peer.Actor.Tell(m));
        Receive<ChannelProtocol.Hinted>(m => peers.Find(m.Peer)?.Peer.Actor.Tell(m));
        Receive<IPeerCommand>(Handle);
        Receive<ICommand>(Handle);
        var window = node.Settings.Quorum.LocalIsolationWindow;
        Timers.StartPeriodicTimer(new Tick(), new Tick(), window / TicksPerWindow);
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Creates the actor of a circuit as a child of the supervisor. Thread-safe.</summary>
    /// <param name="gate">The gate of the circuit.</param>
    /// <param name="handover">The state that the new actor takes over from the circuit's previous actor.</param>
    /// <param name="context">The supervisor and the other actors that all circuits share.</param>
    /// <param name="number">Makes the actor's name unique.</param>
    /// <remarks>
    /// This is a method rather than a message to the supervisor, so that <c>AddPeer</c> never waits for a reply and the
    /// new actor can be used at once.
    /// </remarks>
    public static IActorRef SpawnCircuit(CircuitGate gate, Handover handover, CircuitContext context, long number) =>
        ActorCreation.Create(
            context.Supervisor,
            CircuitActor.Props(gate, handover, context).BesideRemoting(context.Supervisor),
            CircuitName.Of(gate.Peer.Id, number));

    /// <summary>Resumes a circuit's actor after an exception, because a restart would lose the actor's timer.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new ReportingStrategy(
        static e => e is ActorInitializationException ? Directive.Stop : Directive.Resume,
        static child => new ActorStopped(child));

    /// <summary>
    /// Handles a message and logs any exception. The supervisor must not fail, because all circuit actors would stop
    /// with it.
    /// </summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        try
        {
            // Fast path: most messages are a Send to a known peer, so forward those without looking up a handler.
            if (message is not Send send || _peers.Find(send.Peer) is not { } gate)
                return base.AroundReceive(receive, message);
            Forward(send, gate);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            _log.Error(e, "A {Message} cannot be handled", message.GetType().Name);
        }
        return true;
    }

    /// <summary>
    /// Ends the messages that are still queued with the outcome ShutDown, so that the statistics count them. All
    /// circuit actors have stopped by now.
    /// </summary>
    protected override void PostStop()
    {
        _late.OnSupervisorStopped(Context.Parent);
        _late.Listen((ExtendedActorSystem)Context.System); // In case there was no flush.
        _peers.Actors.EndMessages();
        _node.MessageLog.AtStop.Log(); // Now, because another actor may never stop.
        _node.MessageLog.Flush();
    }

    private void Handle(ICommand command)
    {
        var peer = command.Peer;
        var isQuery = CircuitCommands.IsQuery(command);
        if (_peers.Find(peer) is { } known)
            Forward(command, known);
        else if (command is Processed processed && peer.Value.Length > 0)
            _peers.ConfirmAfterRemoval(peer, processed);
        else if (peer.Value.Length > 0 && !isQuery && _peers.TryGetOrAdd(peer, command.Use()) is { } added)
            Forward(command, added);
        else if (peer.Value.Length > 0 && isQuery && _peers.TryPeek(peer) is { } unknown)
            Answer(CircuitCommands.Answer(command, unknown));
        else if (command is Send or Relay)
            Refuse(command, _peers.WhyNoRecipient(peer));
        else
            Answer(new PeerUnknown(peer));
    }

    // Another thread may remove the peer at any moment, and its actor then stops. A SendAsync must end all the same.
    private static void Forward(object message, CircuitGate gate)
    {
        gate.Peer.Actor.Forward(message);
        var command = message is CircuitActor.WithoutAddress asked ? asked.Message : message;
        if (command is Send { Request: { } request } && gate.IsRetired)
            request.Refuse(DropReporter.WasRemoved(gate.Peer.Id));
    }

    private void Refuse(ICommand command, string reason)
    {
        var (payload, isReceiptWanted) = command is Relay relay
            ? (relay.Payload, relay.Receipt)
            : (((Send)command).Payload, ((Send)command).Receipt);
        _node.MessageLog.RefuseUnknownPeer(command.Peer, payload, reason, Self);
        (command as Send)?.Request?.Refuse(reason);
        if (isReceiptWanted)
            Answer(new Rejected(command.Peer, reason, null));
    }

    // A circuit actor whose peer has no address sends each message on a round trip through this mailbox, so that a
    // pending AddPeer is handled first. This method sends the message back, or to the actor that has replaced that one.
    // A peer that is gone is not added again: it would have no address, and could evict the peer of the next message.
    private void Return(CircuitActor.WithoutAddress asked)
    {
        if (_peers.Find(asked.Message.Peer) is { } gate)
            Forward(gate.Peer.Actor.Equals(asked.Circuit) ? asked : asked.Message, gate);
        else
            Refuse(asked.Message, _peers.WhyAbsent(asked.Message.Peer));
    }

    private void Answer(object? reply)
    {
        if (reply is not null && !Sender.IsNobody())
            Sender.Tell(reply);
    }

    // The remote node chooses the peer name in the message, so the name is not trusted. An unknown name gets a circuit
    // only within the peer limits, and evicts only a peer that is gone.
    private void HandleInbound(SessionProtocol.IInbound message)
    {
        if (_names.Of(message, Sender) is not { } peer)
            return;
        if (_peers.FindSender(peer) is { } known)
            ForwardInbound(message, known.Peer);
        else if (TryAddInbound(peer))
            HandleInbound(message); // Again, so that the new peer learns where the message came from.
        else if (message.Ack is { } ack)
            _node.OpenSessions.TryPass(ack);
    }

    // A node of the cluster often speaks before the gossip about it has arrived. The sensor then supplies its address
    // before the session opens, so that even its first message can be answered by name.
    private void ForwardInbound(SessionProtocol.IInbound message, Peer peer)
    {
        if (message is SessionProtocol.Hello { Cluster: not null } hello && _node.Cluster.Sensor is { } sensor)
            sensor.Forward(new ClusterHello(peer, hello));
        else
            peer.Actor.Forward(message);
    }

    private bool TryAddInbound(PeerId peer)
    {
        if (peer.Value == _node.Name)
            _node.MessageLog.Sessions.DuplicateNodeName(peer, Sender.Path.Address, known: null);
        else if (!_node.Authentication.Knows(peer))
            _node.Authentication.Drop(peer, AuthenticationFailure.NoKey);
        else if (_peers.TryGetOrAdd(peer, PeerUse.Inbound) is not null)
            return true;
        else if (_once.IsFirst(peer))
            LogUnknown(peer);
        return false;
    }

    private void LogUnknown(PeerId peer)
    {
        // A joining node learns of the others before they see it up, so this happens at most starts of a cluster.
        if (_node.Cluster.AddsPeers)
            _log.Info("Messages from {Peer} are refused until a node of that name is up in Akka.Cluster", peer);
        else
            _log.Warning(
                "Messages from {Peer} are dropped: it is no member, and the limit on unknown peers is reached. It "
                + "may be a member, even the leader, that joined while this node was away. Add it as a peer, or raise "
                + "creto.quorum.max-unknown-peers or creto.circuit-breaker.max-peers",
                peer);
    }

    private void Flush(ShutdownFlush.Begin begin)
    {
        _isStopping = true;
        _late.Listen((ExtendedActorSystem)Context.System);
        var circuits = _peers.Gates.Select(gate => gate.Peer.Actor);
        var flush = ShutdownFlush.Props(circuits, _peers.Actors.Context.Router, _node, begin, Sender);
        Context.ActorOf(flush.WithDispatcher(Context.Props.Dispatcher).AsLocal());
    }

    private void Announce(IsolationChanged changed)
    {
        if (_isStopping)
            return; // If a whole group stops, the last node to stop hears from nobody.
        if (changed.IsSuspected)
        {
            if (_quorum.AwaitedMembers is [_, ..] members)
                _quorumLog.OnWaiting(members);
            _node.Publish(new LocalIsolationSuspected());
            return;
        }
        _node.Publish(new LocalIsolationEnded());
        _quorum.Reconsider();
    }

    private void Replace(ActorStopped stopped)
    {
        if (_peers.Actors.FindBy(stopped.Actor) is not { } gate)
            return; // The peer was removed.
        if (Timers.IsTimerActive(gate.Peer.Id))
        {
            Timers.StartSingleTimer(gate.Peer.Id, stopped, ReplacementPause);
            return;
        }
        _log.Error("The actor of circuit {Peer} stopped. A new one replaces it", gate.Peer.Id);
        _peers.Actors.Replace(gate);
        Timers.StartSingleTimer(gate.Peer.Id, new PauseOver(), ReplacementPause);
    }

    private void Handle(IPeerCommand command)
    {
        var reply = ReplyTo(command);
        if (!Sender.IsNobody())
            Sender.Tell(reply);
    }

    private IReply ReplyTo(IPeerCommand command)
    {
        try
        {
            return Execute(command);
        }
        catch (Exception e) when (e is ArgumentException or PeerLimitException or CretoConfigurationException)
        {
            return new PeerRefused(command.Peer, Sentence(e));
        }
    }

    private IReply Execute(IPeerCommand command)
    {
        switch (command)
        {
            case AddPeer { Address: null }:
                _commands.AddPeer(command.Peer);
                return new PeerAdded(command.Peer);
            case AddPeer { Address: { } address }:
                _commands.AddPeer(command.Peer, address);
                return new PeerAdded(command.Peer);
            case UpdatePeer m:
                _commands.UpdatePeer(m.Peer, m.Address);
                return new PeerUpdated(m.Peer);
            case UpdateSettings m:
                return new SettingsUpdated(m.Peer, _commands.UpdateSettings(m.Peer, m.Settings));
            case RemovePeer:
                return _peers.Remove(command.Peer)
                    ? new PeerRemoved(command.Peer)
                    : new PeerRefused(command.Peer, $"There is no peer '{command.Peer}'.");
            case ReportEvidence m:
                return new CommandTaken(m.Peer, _commands.ReportEvidence(m.Peer, m.Kind, m.Proof));
            default:
                return new PeerRefused(command.Peer, $"A {command.GetType().Name} is not a command for peers.");
        }
    }

    // Returns the text of an exception without the parameter name, which means nothing to the sender of a command.
    private static string Sentence(Exception e) => e switch
    {
        CretoConfigurationException wrong => string.Join(' ', wrong.Problems.Select(p => p.Sentence)),
        ArgumentException { ParamName: { } name } =>
            e.Message.Replace($" (Parameter '{name}')", "", StringComparison.Ordinal),
        _ => e.Message,
    };

    /// <summary>A slot in the isolation budget may be free, or may be taken over now.</summary>
    internal sealed record BudgetFreed : ILocalMessage;

    /// <summary>This node has begun or ceased to suspect that it is cut off from its peers.</summary>
    internal sealed record IsolationChanged(bool IsSuspected) : ILocalMessage;

    /// <summary>A hello of a cluster node. The sensor passes it on.</summary>
    internal sealed record ClusterHello(Peer Peer, SessionProtocol.Hello Hello) : ILocalMessage;

    /// <summary>A child actor has stopped.</summary>
    internal sealed record ActorStopped(IActorRef Actor) : ILocalMessage, IDeadLetterSuppression;

    private sealed record PauseOver : ILocalMessage;

    private sealed record Tick : ILocalMessage;
}

/// <summary>
/// The methods of <see cref="PeerCircuits"/> that the supervisor calls to execute commands. Thread-safe.
/// </summary>
internal interface IPeerCommands
{
    /// <inheritdoc cref="PeerCircuits.AddPeer(PeerId)"/>
    void AddPeer(PeerId peer);

    /// <inheritdoc cref="PeerCircuits.AddPeer(PeerId, string)"/>
    void AddPeer(PeerId peer, string address);

    /// <inheritdoc cref="PeerCircuits.UpdatePeer"/>
    void UpdatePeer(PeerId peer, string address);

    /// <inheritdoc cref="PeerCircuits.UpdateSettings(PeerId, PeerSettings)"/>
    bool UpdateSettings(PeerId peer, PeerSettings settings);

    /// <summary>Sends a message to every peer, as <see cref="PeerCircuits.Broadcast"/> does.</summary>
    void Broadcast(object payload, MessageTraits? traits, Route? route);

    /// <inheritdoc cref="PeerCircuits.ReportEvidence"/>
    CommandReply ReportEvidence(PeerId peer, EvidenceKind kind, object? proof = null);
}

/// <summary>
/// Builds the names of circuit actors. A peer name may contain characters that Akka forbids in an actor name.
/// </summary>
internal static class CircuitName
{
    private const int MaxLength = 120;
    private const int EscapeLength = 3;

    /// <summary>Returns a valid actor name.</summary>
    /// <param name="peer">The peer of the circuit.</param>
    /// <param name="number">
    /// Distinguishes two incarnations of a peer, and two long names with the same beginning.
    /// </param>
    public static string Of(PeerId peer, long number)
    {
        var escaped = Uri.EscapeDataString(peer.Value);
        var name = escaped.Length > MaxLength ? Cut(escaped) : escaped;
        return string.Create(CultureInfo.InvariantCulture, $"circuit-{name}-{number}");
    }

    // An escape sequence must not be cut in half: the name would not be valid.
    private static string Cut(string escaped)
    {
        var escape = escaped.LastIndexOf('%', MaxLength - 1, StringComparison.Ordinal);
        return escape > MaxLength - EscapeLength ? escaped[..escape] : escaped[..MaxLength];
    }
}
