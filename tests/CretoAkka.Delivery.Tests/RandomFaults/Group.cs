using Akka.Actor;
using Akka.Event;
using CretoAkka.Authentication;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Real nodes in virtual time, with an application that sends each message once and keeps a journal.</summary>
internal sealed class Group : IDisposable
{
    public const string TargetName = "target";
    public const string LogName = "log";

    private readonly Dictionary<(string From, string To), Pipe> _pipes = [];
    private readonly List<(TimeSpan At, Action Act)> _agenda = [];
    private readonly Random _random;

    public Group(Scenario scenario, int seed)
    {
        (Scenario, _random) = (scenario, new(seed));
        Names = [.. "abcdefg"[..scenario.Nodes].Select(name => name.ToString())];
        Network = new() { Seed = seed, Hocon = scenario.Hocon };
        if (scenario.HasKeys)
        {
            var keys = Names.ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());
            Network.Authenticators = name => !keys.TryGetValue(name, out var own) ? null : new Ed25519PeerAuthenticator(
                own.PrivateKey, keys.ToDictionary(key => (PeerId)key.Key, key => key.Value.PublicKey));
        }
        foreach (var name in Names)
            Start(name);
        foreach (var (from, to) in Links)
            Join(from, to);
    }

    public Scenario Scenario { get; }

    public VirtualNetwork Network { get; }

    public Journal Journal { get; } = new();

    public string[] Names { get; }

    public IEnumerable<(string From, string To)> Links =>
        from sender in Names from receiver in Names where sender != receiver select (sender, receiver);

    /// <summary>Whether nothing is scheduled any more, so that all faults have ended.</summary>
    public bool IsQuiet => _agenda.Count == 0;

    public PeerCircuits this[string name] => Network.Nodes[name].Circuits;

    /// <summary>Returns the peer names for a node. The last peer addresses its log actor.</summary>
    public string[] PeersAt(string node) => Scenario.Layout == Layout.AsPeers ? [node, $"{node}-{LogName}"] : [node];

    public PendingLedger LedgerOf(string from, string to) =>
        PeersAt(to).Select(peer => this[from].GetMessages(peer).Ledger).Aggregate((sum, ledger) => sum + ledger);

    public Pipe Pipe(string from, string to) => _pipes[(from, to)];

    public void After(TimeSpan delay, Action act) => _agenda.Add((Network.Now + delay, act));

    /// <summary>Turns a fault on, and off again after a while.</summary>
    public void For(TimeSpan duration, Action<bool> set)
    {
        set(true);
        After(duration, () => set(false));
    }

    public void Cut(string from, string to, bool isCut)
    {
        if (Scenario.OwnConnections)
            Pipe(from, to).Loss = isCut ? 1 : 0;
        else
            Network.Wire(from, to).IsCut = isCut;
    }

    public void Cut(string from, string to, TimeSpan duration) => For(duration, on => Cut(from, to, on));

    public void Pause(string name, TimeSpan duration)
    {
        var node = Network.Nodes[name];
        For(duration, on => node.IsPaused = on);
    }

    public void Pass(TimeSpan span) => Network.Pass(span, Step);

    /// <summary>Adds a peer to a node, by address or with a new connection.</summary>
    public void Join(string from, string to)
    {
        if (Scenario.OwnConnections)
            this[from].Connect(to, $"/user/{TargetName}", _pipes[(from, to)] = new(_random));
        else
        {
            foreach (var (peer, actor) in PeersAt(to).Zip([TargetName, LogName]))
                this[from].AddPeer(peer, VirtualNode.AddressOf(to).Replace("replica", actor, StringComparison.Ordinal));
        }
    }

    public void Kill(string name)
    {
        if (Network.Nodes[name].IsDead)
            return;
        Network.Settle();
        foreach (var peer in Names.Where(peer => peer != name))
            Journal.EndLink(name, peer, LedgerOf(name, peer), isKilled: true);
        Journal.AddErrors(Network.Nodes[name]);
        Network.Nodes[name].Kill();
    }

    /// <summary>Kills a node's process if it still runs, and starts another.</summary>
    public void Restart(string name)
    {
        Kill(name);
        Start(name);
        foreach (var (from, to) in Links.Where(
            link => link.From == name || (link.To == name && Scenario.OwnConnections)))
            Join(from, to);
    }

    public void RemoveAndAdd(string from, string to)
    {
        Network.Settle();
        Journal.EndLink(from, to, this[from].GetMessages(to).Ledger, isKilled: false);
        this[from].RemovePeer(to);
        Join(from, to);
    }

    public void Dispose() => Network.Dispose();

    // The target of a node often starts later than its circuits.
    private void Start(string name)
    {
        var node = Network.Start(name);
        if (Scenario.HasMembers)
            node.Circuits.SetMembership(1, Names.Select(member => (PeerId)member));
        var inbox = Journal.StartProcess(name);
        node.System.EventStream.Subscribe(
            new RecordingRef(node.System, dropped => Journal.AddDropped(((Dropped)dropped).Message)), typeof(Dropped));
        if (Scenario.Layout != Layout.OneActor)
            node.System.ActorOf(Props.Create(() => new Target(inbox)), LogName);
        After(TimeSpan.FromMilliseconds(_random.Next(2) * _random.Next(1500)), () =>
        {
            if (!node.IsDead)
                node.System.ActorOf(Props.Create(() => new Target(inbox)), TargetName);
        });
    }

    private void Step()
    {
        foreach (var due in _agenda.Where(entry => entry.At <= Network.Now).ToList())
        {
            _agenda.Remove(due);
            due.Act();
        }
        foreach (var ((from, to), pipe) in _pipes)
        {
            if (!Network.Nodes[to].IsPaused)
                pipe.Deliver(Network.Now, frame => this[to].Receive(from, frame.Span));
        }
    }

    private sealed class Target(Journal.Inbox inbox) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var delivery = message as Circuits.CircuitProtocol.Delivery;
            var isConfirmed = inbox.Add(delivery?.Payload ?? message, Self.Path.Name);
            if (delivery is not null && isConfirmed)
                Sender.Tell(new Processed(delivery.Peer, delivery.Number));
        }
    }
}
