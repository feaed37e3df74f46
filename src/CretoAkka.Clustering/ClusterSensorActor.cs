using System.Text.Encodings.Web;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Akka.Remote;
using CretoAkka.Peers;
using CretoAkka.Quorums;
using static Akka.Cluster.ClusterEvent;

namespace CretoAkka.Clustering;

/// <summary>
/// Applies the events of the cluster to a <see cref="MemberTable"/>, and the changes of that table to the circuits.
/// </summary>
internal sealed class ClusterSensorActor : ReceiveActor, IWithTimers
{
    // A restarted process makes the cluster down its predecessor, and joins at its next attempt. Advice waits for two.
    private const int JoinAttempts = 2;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly PeerCircuits _circuits;
    private readonly ClusterSensorOptions _options;
    private readonly MemberTable _table;
    private readonly HashSet<Address> _unnamed = [];
    private readonly HashSet<PeerId> _withWaitingSuccessor = [];

    // The members that are up or have taken over a name, including those whose name a later one has taken.
    private readonly Dictionary<Address, Member> _up = [];
    private readonly LeavingNodes _leaving;
    private readonly EarlyPeers _early;
    private readonly AbsentMembers _absent;
    private readonly Successors _successors;

    /// <summary>Returns the props of the actor.</summary>
    public static Props Props(PeerCircuits circuits, ClusterSensorOptions options) =>
        Akka.Actor.Props.Create(() => new ClusterSensorActor(circuits, options)).WithDeploy(Deploy.Local);

    /// <summary>Public only so that <see cref="Props"/> can create the actor.</summary>
    public ClusterSensorActor(PeerCircuits circuits, ClusterSensorOptions options)
    {
        (_circuits, _options) = (circuits, options);
        _table = new(_circuits.Self, _cluster.SelfAddress, NameOf);
        _absent = new(circuits, this);
        _successors = new(NameOfMember, _circuits.Parts.Members.IsDeclaredMember);
        _early = new(circuits, _absent, this);
        _leaving = new(_early.RemoveUnlessRestarted, this);
        ReceiveChange<CurrentClusterState>(OnSnapshot);
        ReceiveChange<MemberUp>(m => OnMembersUp([m.Member]));
        ReceiveChange<MemberLeft>(m => OnLeaving(m.Member.Address));
        ReceiveChange<MemberRemoved>(Remove);
        ReceiveChange<MemberExited>(m => OnLeaving(m.Member.Address));
        ReceiveChange<MemberJoined>(m => OnNewProcess(m.Member));
        ReceiveChange<IMemberEvent>(_ => { });
        Receive<StillDown>(m => _log.Warning(
            "Akka.Cluster has downed {Peer}, and no new process has joined in its place. Restart that process. Until "
            + "then it counts as a failed member. If it will not return under that name, set "
            + "ClusterSensorOptions.KeepsDownedMembers to false, or take it out of the members that you declare",
            m.Peer));
        ReceiveChange<UnreachableMember>(m => Hint(m.Member.Address, PeerHint.MayBeGone));
        ReceiveChange<ReachableMember>(m => Hint(m.Member.Address, PeerHint.MayBeBack));
        Receive<DisassociatedEvent>(m => _leaving.OnDisconnected(m.RemoteAddress));
        Receive<LeavingNodes.StopIsOverdue>(m => _leaving.Remove(m.Address));
        Receive<PeerSupervisor.ClusterHello>(OnHello);
        Receive<EarlyPeers.Due>(m => _early.RemoveIfGone(m.Peer));
        Receive<AbsentMembers.Due>(m => _absent.RemoveUnlessDeclared(m.Peer));
        Receive<ClusterShuttingDown>(_ => OnClusterShutdown());
    }

    /// <inheritdoc/>
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc/>
    protected override void PreStart()
    {
        if (_cluster.DowningProvider is not NoDowning)
            _log.Warning(
                "Akka.Cluster downs members that it does not reach, and a process that only hung must then restart. "
                + "To prevent this, set akka.cluster.downing-provider-class = \"\" (now {Provider})",
                _cluster.DowningProvider.GetType().Name);
        CheckOwnName();
        _circuits.Cluster.Self = new(_cluster.SelfUniqueAddress.Uid, _cluster.SelfRoles);
        if (_options.AddsPeers)
            BeginAddingPeers();
        Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));
        _cluster.Subscribe(
            Self,
            SubscriptionInitialStateMode.InitialStateAsSnapshot,
            typeof(IMemberEvent), typeof(IReachabilityEvent), typeof(ClusterShuttingDown));
    }

    /// <inheritdoc/>
    protected override void PostStop()
    {
        _cluster.Unsubscribe(Self);
        if (!_cluster.IsTerminated)
            _leaving.RemoveAll(); // A later sensor would not know of them.
        (_circuits.Cluster.Sensor, _circuits.Cluster.Self) = (null, null);
        _circuits.Cluster.IsOutside &= _cluster.IsTerminated;
        _circuits.Cluster.IsWeaklyUp = false;
    }

    // After any change in the cluster, a node that is weakly up may be able to take over a name.
    private void ReceiveChange<TChange>(Action<TChange> handle)
        where TChange : notnull =>
        Receive<TChange>(change =>
        {
            _successors.Apply(change);
            handle(change);
            if (_successors.All.Where(next => _table.At(next.Address) is null).ToList() is [_, ..] successors)
                OnMembersUp(successors);
        });

    private void CheckOwnName()
    {
        const string Prefix = ClusterSensorOptions.NamePrefix;
        if (OwnName() is not { } name || name == _circuits.Self)
            return;
        if (_circuits.Settings.Node.Length > 0)
            _log.Warning(
                "The other nodes will call this node {Name}, but its creto.node is {Self}. Let the two agree, for "
                + "example with WithClusterSensor, or add the role {Role} to akka.cluster.roles",
                name, _circuits.Self, Prefix + _circuits.Self.Value);
        else if (_cluster.SelfRoles.Contains(Prefix + name.Value)) // Otherwise the nodes go by their addresses.
            _log.Warning("The other nodes will call this node {Name}. Set creto.node to that name", name);
    }

    private PeerId? OwnName()
    {
        try
        {
            return _options.Name(new(_cluster.SelfAddress, _cluster.SelfRoles));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // The application's function may know only the other nodes.
        }
    }

    private PeerId? NameOfMember(Member member) =>
        member.Address == _cluster.SelfAddress ? _circuits.Self : NameOf(new(member.Address, member.Roles));

    // An exception would restart this actor, which would then lose its timers and fail on the same node again.
    private PeerId? NameOf(ClusterNode node)
    {
        try
        {
            return _options.Name(node);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            if (IsFirstTime(_unnamed, node.Address))
                _log.Warning(
                    e,
                    "The node at {Address} is no peer or member, because ClusterSensorOptions.Name threw. Let it "
                    + "return a name, or null for a node that is no peer",
                    JavaScriptEncoder.Default.Encode(node.Address.ToString()));
            return null;
        }
    }

    // No event removes a node that never comes up, so a full set starts again.
    private static bool IsFirstTime<T>(HashSet<T> logged, T node)
    {
        const int MaxLogged = 1000;
        if (logged.Count == MaxLogged)
            logged.Clear();
        return logged.Add(node);
    }

    private void BeginAddingPeers()
    {
        _circuits.Cluster.Sensor = Self;
        foreach (var gate in _circuits.Parts.Peers.Names.Select(_circuits.Find))
        {
            if (gate?.Peer is { Origin: { Address: { } address, Cluster.Roles: { } roles } } peer)
                AddEarly(peer, new(address, roles));
        }
    }

    // If the hello has removed a predecessor, the supervisor decides again whether to let its sender in.
    private void OnHello(PeerSupervisor.ClusterHello early)
    {
        if (MustWait(early.Peer.Id, Sender.Path.Address))
            return; // The sender keeps its messages, and repeats its hello.
        AddEarly(early.Peer, new(Sender.Path.Address, early.Hello.Cluster!.Roles));
        var isPeer = _circuits.Find(early.Peer.Id)?.Peer == early.Peer;
        (isPeer ? early.Peer.Actor : _circuits.Supervisor).Forward(early.Hello);
    }

    // Two processes of one name would keep ending each other's session, and all answers would go to the older one.
    private bool MustWait(PeerId peer, Address address)
    {
        if (_up.ContainsKey(address) || !IsElsewhere(peer, address)
            || _circuits.Find(peer) is not { Reach: PeerReach.Reached } gate
            || gate.Peer.IsSilent(_circuits.Settings.Session.KeepAlive, gate.Now)) // Not every mode opens a circuit.
            return false;
        if (IsFirstTime(_withWaitingSuccessor, peer))
            _log.Info("Messages from a new process of {Peer} wait until it is up, or the old one has gone", peer);
        return true;
    }

    // A declared member keeps the address of its old process after that has left the table.
    private bool IsElsewhere(PeerId peer, Address address) => _table.IsElsewhere(peer, address)
        || (_circuits.Parts.Members.IsDeclaredMember(peer) && _table.At(address) != peer
            && _circuits.Find(peer)?.Peer.Address is { } kept && ActorPath.Parse(kept).Address != address);

    private void AddEarly(Peer peer, ClusterNode node)
    {
        if (node.Address.Host is null || node.Address.System != _cluster.SelfAddress.System
            || _table.At(node.Address) is not null || NameOf(node) != peer.Id)
            return;
        _leaving.RemovePredecessors(peer.Id, node.Address);
        Add(peer.Id, node, target => _early.Add(peer, target));
    }

    private void OnSnapshot(CurrentClusterState state) =>
        OnMembersUp([.. state.Members.Where(m => m.Status == MemberStatus.Up)]);

    private void OnMembersUp(IReadOnlyCollection<Member> members)
    {
        var changed = false;
        foreach (var member in members)
        {
            _up[member.Address] = member;
            OnNewProcess(member);
            var node = new ClusterNode(member.Address, member.Roles);
            if (node.Address != _cluster.SelfAddress && NameOf(node) is { } twin && twin == _circuits.Self)
                _log.Warning(
                    "Another node of the cluster is named {Self} too, so it is no peer of this node. Unless it is an "
                    + "earlier process of this node, give each node its own creto.node",
                    twin);
            var before = _table.At(node.Address);
            if (HasSuccessor(member) || !_table.Up(node))
                continue;
            changed = true;
            if (_options.AddsPeers && before is { } replaced)
                _absent.RemoveUnlessDeclared(replaced);
            if (_options.AddsPeers && _table.At(node.Address) is { } peer)
            {
                _early.Forget(peer);
                _absent.Forget(peer);
                _withWaitingSuccessor.Remove(peer);
                Add(peer, node, target => _circuits.AddPeer(peer, target));
            }
        }
        if (changed)
            DeclareMembers();
        _circuits.Cluster.IsOutside = _options.Supplies && !_table.IsMember;
        _circuits.Cluster.IsWeaklyUp = _up.GetValueOrDefault(_cluster.SelfAddress)?.Status == MemberStatus.WeaklyUp;
    }

    // A node that joins learns of the members in any order, and must choose the same process as the other nodes.
    private bool HasSuccessor(Member member) => member.Address != _cluster.SelfAddress
        && NameOf(new(member.Address, member.Roles)) is { } name
        && _table.AddressOf(name) is { } address
        && _up.TryGetValue(address, out var holder)
        && member.IsOlderThan(holder)
        && !_successors.Contains(member); // Nodes that are weakly up have no age.

    // After this node has left, the cluster reports all members as removed, although they may be healthy. Ignore all
    // further events.
    private void OnClusterShutdown()
    {
        _log.Warning("This node has left the cluster, so its peers and members no longer change");
        _circuits.Cluster.IsOutside = _options.Supplies;
        _circuits.Cluster.Self = null;
        Become(() =>
        {
            Receive<PeerSupervisor.ClusterHello>(m => m.Peer.Actor.Forward(m.Hello));
            ReceiveAny(static _ => { });
        });
    }

    // The hellos of a node that is leaving must not make it a peer again.
    private void OnLeaving(Address address)
    {
        _leaving.OnLeaving(address);
        if (address == _cluster.SelfAddress)
            _circuits.Cluster.Self = null;
    }

    // By default a downed node stays a member, unless it had already begun to leave gracefully.
    private void Remove(MemberRemoved removed)
    {
        var address = removed.Member.Address;
        var wasLeaving = _leaving.OnRemoved(address, out var hasStopped);
        if (_up.TryGetValue(address, out var running) && running.UniqueAddress != removed.Member.UniqueAddress)
            return; // The next process at that address was reported first.
        _unnamed.Remove(address);
        _up.Remove(address);
        if (_table.At(address) is { } name) // An earlier node of that name may still be up, and then gets it back.
            OnMembersUp([.. _up.Values.Where(other => NameOf(new(other.Address, other.Roles)) == name)]);
        var wasDowned = removed.PreviousStatus == MemberStatus.Down;
        if (wasLeaving || !wasDowned || !_options.KeepsDownedMembers)
            Leave(removed.Member.UniqueAddress, hasStopped || wasDowned);
        else if (_table.At(address) is { } peer)
        {
            var retry = _cluster.Settings.RetryUnsuccessfulJoinAfter ?? _cluster.Settings.SeedNodeTimeout;
            Timers.StartSingleTimer(peer, new StillDown(peer), JoinAttempts * retry);
            _circuits.Hint(peer, PeerHint.MayBeGone);
            if (_circuits.Parts.Members.IsDeclaredMember(peer))
                Leave(removed.Member.UniqueAddress, hasStopped: true); // It stays a peer while it is declared.
        }
    }

    // Its predecessor needs no restart any more, and must not get the messages that are meant for the new process.
    private void OnNewProcess(Member joined)
    {
        if (joined.Address == _cluster.SelfAddress)
            return;
        var peer = NameOf(new(joined.Address, joined.Roles));
        if (peer is not null)
            Timers.Cancel(peer.Value);
        _leaving.RemovePredecessors(peer, joined.Address);
    }

    private void Leave(UniqueAddress process, bool hasStopped)
    {
        var peer = _table.At(process.Address);
        if (!_table.Leave(process.Address))
            return;
        DeclareMembers();
        if (!_options.AddsPeers || peer is not { } gone)
            return;
        if (hasStopped)
            _early.RemoveUnlessRestarted(gone, process);
        else
            _leaving.RemoveWhenStopped(gone, process);
    }

    // A node that cannot be added as a peer is still declared as a member, so it counts toward the quorum size.
    private void Add(PeerId peer, ClusterNode node, Action<string> addAt)
    {
        try
        {
            addAt(_options.Target(node));
        }
        catch (Exception e) when (e is not OutOfMemoryException) // Target is the application's function.
        {
            // Gossip may contain any host name, so characters that are not plain text are escaped.
            var address = JavaScriptEncoder.Default.Encode(node.Address.ToString());
            _log.Warning("Peer {Peer} at {Address} is not added: {Reason}", peer, address, e.Message);
        }
    }

    private void DeclareMembers()
    {
        if (_options.DeclaresMembers && _table.IsMember
            && _circuits.Parts.Members.SetMembersOfCluster(_table.Members) is { } epoch)
            _log.Info("Members of epoch {Epoch}: {Members}", epoch, string.Join(", ", _table.Members));
    }

    private void Hint(Address address, PeerHint hint)
    {
        if (_table.At(address) is { } peer)
            _circuits.Hint(peer, hint);
    }

    private sealed record StillDown(PeerId Peer) : INoSerializationVerificationNeeded;
}
