using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Budget;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Diagnostics;
using CretoAkka.Metrics;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions;
using CretoAkka.Sessions.Inbound;
using CretoAkka.Transports;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Quorums;

/// <summary>
/// Starts the calls of <see cref="PeerCircuits.AskQuorum"/>, and connects them to the node. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The token source has no timer, and later calls still read it.")]
internal sealed class QuorumAsks(
    ExtendedActorSystem system, NodeContext node, PeerTable peers, MetricsExport metrics, FaultModelAdvice faultModel,
    Action<Action>? schedule)
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(24); // Longer ones overflow some timers.

    private readonly PeerAnswers _ownAnswers = new();
    private readonly TargetFinder _ownActors = new(system); // Used only under the lock of the peer table.
    private readonly CancellationTokenSource _stopped = new();
    private Electorate? _declared; // Of the latest call to all members. Used only under the same lock.
    private long _senders;

    public CallerErrors Errors { get; } = new(Logging.GetLogger(system, typeof(QuorumAsks)));

    public TimeSpan Now => node.Clock.Now;

    public TimeSpan RequestTimeout => peers.Settings.Default.RequestTimeout;

    /// <summary>Is cancelled when the actor system has ended.</summary>
    public CancellationToken Stopped => _stopped.Token;

    /// <summary>The address of this node's replica, if the settings do not list it. The test kit sets it.</summary>
    public string? OwnAddress { get; set; }

    private IActorRef Supervisor => peers.Actors.Context.Supervisor;

    private bool HasKeys => node.Authentication.Authenticator is not null;

    // Random, because a reply over plain Akka.Remote finds its recipient by name, also in the next process.
    private string NamePrefix => field ??= string.Create(CultureInfo.InvariantCulture, $"quorum-{node.NextNonce():x}-");

    /// <inheritdoc cref="PeerCircuits.AskQuorum"/>
    public Task<IReadOnlyDictionary<PeerId, T>> Start<T>(
        object request, AskQuorumOptions<T> options, CancellationToken cancellationToken)
    {
        if (PeerRef.IsForCircuit(request))
            throw new ArgumentException($"A {request.GetType().Name} is never sent to a peer.", nameof(request));
        var timeout = options.Timeout ?? RequestTimeout;
        if (timeout <= TimeSpan.Zero || timeout > MaxTimeout)
            throw new ArgumentException("Timeout must be above zero, and at most 24 days.", nameof(options));
        var (electorate, members) = FindMembers(options);
        var replies = new QuorumReplies<T>(electorate, members, options, Errors);
        var notices = options.OnAnswer is { } onAnswer ? new AnswerNotices(this, onAnswer) : null;
        if (cancellationToken.IsCancellationRequested)
        {
            foreach (var member in options.Hedge ? [] : members)
                notices?.Send(member.Name, reply: null);
            return Task.FromCanceled<IReadOnlyDictionary<PeerId, T>>(cancellationToken);
        }
        foreach (var rule in electorate.Rules)
            faultModel.Check(rule);
        foreach (var member in options.Hedge ? [] : members)
        {
            if (member.IsAbsent)
                node.MessageLog.RefuseUnknownPeer(
                    member.Name, request, $"AskQuorum skips it, because {member.WhyNotAsked}.", Supervisor);
        }
        var send = new Send(node.Name, request, TraitsOf(request, options.Hedge ? timeout : null))
        {
            SerializeOnce = new(node.Codec, request),
        };
        return new QuorumRound<T>(this, members, Unions.ContentOf(request).GetType(), notices)
            .Start(send, replies, options.Hedge, timeout, cancellationToken);
    }

    /// <summary>Ends the running calls and all later ones.</summary>
    public void Close() => _stopped.Cancel();

    public MemberRequest CreateSender(IReplyListener round, int number, in AskedMember member, Asked asked)
    {
        var sender = new MemberRequest(system, NamePrefix, Interlocked.Increment(ref _senders), round)
        {
            Member = number,
            Asked = asked,
            OwnName = member.Own is null ? (PeerId?)null : member.Name,
        };
        if (!HasKeys && member.Gate is not { Peer.HasSession: true })
            sender.Publish();
        return sender;
    }

    public void Send(in AskedMember member, Send request, MemberRequest sender, TimeSpan deadline)
    {
        if (member.Gate?.Peer is { } peer)
        {
            var until = request.Traits?.Expiry is null ? deadline : TimeSpan.MaxValue;
            var route = new Route(sender) { IsDirectAsk = true, QuorumDeadline = until };
            peer.Send(request with { Peer = peer.Id, Route = route });
        }
        else
            member.Own!.Tell(node.ForOwnReplica(request.Payload), sender);
    }

    /// <summary>
    /// Returns whether the member's key proves a reply. Local actors and nodes without keys need no proof.
    /// </summary>
    /// <remarks>With keys, a reply finds its request only in the table of the peer that has sent it.</remarks>
    public bool IsProven(in AskedMember member, IActorRef? sender) =>
        !HasKeys
        || member.Gate is null or { Peer.OwnTransport: LocalTransport }
        || sender is PeerRef { IsProven: true };

    /// <summary>Returns what is known about the actor behind a member's reply.</summary>
    /// <remarks>Keys already tell processes apart, and a liar could claim the process of another member.</remarks>
    public Responder ResponderOf(in AskedMember member, IActorRef? sender)
    {
        var peer = member.Gate?.Peer;
        var actor = member.Own ?? (peer?.OwnTransport as LocalTransport)?.Actor;
        var address = actor?.Path.Address ?? peer?.Node;
        var process = address == system.Provider.RootPath.Address || address == system.Provider.DefaultAddress
            ? node.Incarnation
            : HasKeys ? 0 : (sender as PeerRef)?.Session?.Process ?? 0;
        return new(process, address, actor is null ? peer?.Target : null, actor);
    }

    public ITimer CreateTimer(TimerCallback callback, object state, TimeSpan delay)
    {
        using (ExecutionContext.SuppressFlow()) // The timer outlives the call, and must not hold its caller's state.
            return node.Clock.Provider.CreateTimer(callback, state, delay, Timeout.InfiniteTimeSpan);
    }

    /// <summary>
    /// Runs the end of a call on the thread pool, so that its caller holds up no actor, dispatcher or lock.
    /// </summary>
    public void Schedule(Action end)
    {
        if (schedule is null)
            ThreadPool.UnsafeQueueUserWorkItem(static end => end(), end, preferLocal: false);
        else
            schedule(end);
    }

    public void Report(QuorumOutcome outcome, TimeSpan duration, Activity? activity)
    {
        metrics.OnQuorumAsk(outcome, duration);
        CircuitTelemetry.EndAskQuorum(activity, outcome);
    }

    // A stand-in would answer twice: for itself, and for the member that it replaces. A member outside the quorum still
    // needs a write, so its expiry is a loss, but none can rely on getting a hedged request. If the traits are invalid,
    // the circuits refuse the request and say why.
    private MessageTraits? TraitsOf(object request, TimeSpan? hedgedFor) =>
        node.Traits.TryGet(request, given: null, out var declared, out _)
            ? declared with
            {
                Substitutable = false,
                Expiry = declared.Expiry ?? hedgedFor,
                ExpiresByAge = hedgedFor is null && declared.Expiry is not null,
            }
            : null;

    private (Electorate, AskedMember[]) FindMembers<T>(AskQuorumOptions<T> options)
    {
        using var still = peers.HoldStill();
        var (declared, model) = (peers.Membership, peers.Settings.Quorum.FaultModel);
        var electorate = options is { Among: null, AndAmong: null } && _declared?.IsOf(declared, model) == true
            ? _declared
            : Electorate.Of(options, declared, model);
        if (options is { Among: null, AndAmong: null })
            _declared = electorate;
        return (electorate, Array.ConvertAll(electorate.Names, name => Locate(new(name))));
    }

    private AskedMember Locate(AskedMember member) => peers.Find(member.Name) switch
    {
        null or { Peer.TakesMessages: false } when peers.IsSelf(member.Name) => LocateOwn(member),
        null => member with { WhyNotAsked = "it is no peer of this node. Add it with its address", IsAbsent = true },
        { Circuit.Mode: CircuitMode.Quarantined } => member with { WhyNotAsked = "it is quarantined" },
        var gate => member with { Gate = gate, Answers = gate.Peer.Answers },
    };

    // The node is not added as its own peer, because Broadcast would then reach it too.
    private AskedMember LocateOwn(AskedMember self)
    {
        var address = peers.Settings.Peers.GetValueOrDefault(self.Name)?.Address ?? OwnAddress
            ?? throw new InvalidOperationException(
                $"This node, {self.Name}, is a member, so its own replica must answer too. List its address in "
                + "creto.circuit-breaker.peers, or call circuits.AddPeer(circuits.Self, replica).");
        var path = RemoteTransport.Parse(address).ToStringWithoutAddress();
        return _ownActors.Find(path) is { } replica
            ? self with { Own = replica, Answers = _ownAnswers }
            : self with { WhyNotAsked = $"this node has no actor at {path}", IsAbsent = true };
    }
}
