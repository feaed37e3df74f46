using System.Globalization;
using ActorRaft;
using Akka.Actor;
using Akka.Remote;
using CretoAkka.Channels.Shutdown;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>The sample's Raft on a seeded virtual network, with a client that writes at a steady rate.</summary>
/// <remarks>
/// Plain Tells cross the same wires as the frames of circuits. That is kinder than Akka.Remote, which also has a
/// handshake, and a gate after a failed connection.
/// </remarks>
internal sealed class VirtualRaft : IDisposable
{
    /// <summary>The first block of settings in the guide, which is the one that a reader copies.</summary>
    public static readonly string GuideHocon =
        Pages.FencesOf("src/samples/ActorRaft/README.md").First(fence => fence.Language == "hocon").Text;

    private static readonly TimeSpan Patience = Seconds(30);

    private readonly RaftSetup _setup;
    private readonly Dictionary<string, RecordingRef> _clients = [];
    private readonly SortedSet<string> _leading = new(StringComparer.Ordinal);
    private TimeSpan _nextWrite;

    /// <summary>Starts a group, and runs it until it has committed for a while.</summary>
    public VirtualRaft(RaftSetup setup)
    {
        (_setup, Random) = (setup, new(setup.Seed));
        Network = new() { Seed = setup.Seed, Hocon = GuideHocon };
        Names = [.. Enumerable.Range(1, setup.Size).Select(number => $"node-{number}")];
        foreach (var (from, to) in Names.SelectMany(from => Names.Select(to => (from, to))))
        {
            Network.Wire(from, to).Latency = setup.MaxDelay * (Random.Next(1, 31) / 30.0);
            Links[(from, to)] = new(Network, Network.Wire(from, to), setup.MegabitsPerSecond);
        }
        foreach (var (name, timers) in Names.Zip(DrawTimers()))
            StartMember(name, timers);
        foreach (var name in Names)
            Connect(Network.Nodes[name]);
        PassUntil(() => Commits.Count > 0);
        Pass(Random.Next(1000, 1500));
        Elections = 0;
    }

    public Random Random { get; }

    public VirtualNetwork Network { get; }

    public string[] Names { get; }

    public Dictionary<(string From, string To), TcpLink> Links { get; } = [];

    /// <summary>The number of elections started since the constructor returned.</summary>
    public int Elections { get; private set; }

    /// <summary>How often links have stalled and gone on again.</summary>
    public int Stalls { get; private set; }

    /// <summary>The nodes that have won an election.</summary>
    public List<(string Node, long Term)> Leaders { get; } = [];

    /// <summary>The writes that a client has seen committed.</summary>
    public List<Committed> Commits { get; } = [];

    /// <summary>When each steady write was due, and how long its commit took. Null if it has not committed.</summary>
    public List<(TimeSpan At, TimeSpan? Took)> Writes { get; } = [];

    /// <summary>Called before each step of 10 ms.</summary>
    public Action? OnStep { get; set; }

    public string Leader => Leaders.MaxBy(leader => leader.Term).Node;

    public long Term => Leaders.Max(leader => leader.Term);

    public string[] Living => Array.FindAll(Names, name => !Network.Nodes[name].IsDead);

    public string[] Followers => Array.FindAll(Living, name => name != Leader);

    public string AnyBut(string node) => Random.GetItems<string>([.. Living.Where(name => name != node)], 1)[0];

    public void Pass(int milliseconds) => Network.Pass(Ms(milliseconds), Step);

    public void PassUntil(Func<bool> holds) => Network.PassUntil(holds, Patience, Step);

    /// <summary>Returns how long it takes until a write that is sent from now on is committed.</summary>
    public TimeSpan PassUntilCommit()
    {
        var (start, earlier) = (Network.Now, Writes.Count);
        PassUntil(() => Writes.Skip(earlier).Any(write => write.Took is not null));
        return Network.Now - start;
    }

    /// <summary>Gives the leader many writes at once, beside the steady ones.</summary>
    public void Burst(int writes)
    {
        for (var i = 0; i < writes; i++)
            Write("burst");
    }

    public void Kill(string node) => Network.Nodes[node].Kill();

    /// <summary>Stops a node in the order of the sample: first its Raft, then its circuits, then its process.</summary>
    public void Stop(string name)
    {
        var node = Network.Nodes[name];
        var done = new RecordingRef(node.System);
        node.Replica.Tell(PoisonPill.Instance, ActorRefs.NoSender);
        Network.Settle();
        node.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(node.Circuits.Settings.Session.FlushTimeout), done);
        PassUntil(() => done.Messages.Count > 0);
        node.Kill();
    }

    /// <summary>Resets the connection between two nodes. Akka gates it for a second, and then connects again.</summary>
    public void Reset(string first, string second)
    {
        (string, string)[] ends = [(first, second), (second, first)];
        Cut(first, second);
        foreach (var (node, peer) in ends)
            Publish(node, new DisassociatedEvent(AddressOf(node), AddressOf(peer), inbound: false));
        Pass(1000);
        Cut(first, second, isCut: false);
        foreach (var (node, peer) in ends)
            Publish(node, new AssociatedEvent(AddressOf(node), AddressOf(peer), inbound: false));
    }

    public void Cut(string first, string second, bool isCut = true) =>
        Network.Wire(first, second).IsCut = Network.Wire(second, first).IsCut = isCut;

    /// <summary>Holds up the links between two sets of nodes for a while, in both directions.</summary>
    public void Stall(string[] these, string[] those, int milliseconds)
    {
        var links = Links.Where(link => Joins(link.Key.From, link.Key.To) || Joins(link.Key.To, link.Key.From))
            .Select(link => link.Value).ToList();
        links.ForEach(link => link.Stall(Ms(milliseconds)));
        Pass(milliseconds);
        links.ForEach(link => link.Resume());
        Stalls++;

        bool Joins(string first, string second) => these.Contains(first) && those.Contains(second);
    }

    public void Pause(string node, int milliseconds)
    {
        Network.Nodes[node].IsPaused = true;
        Stall([node], Names, milliseconds);
        Network.Nodes[node].IsPaused = false;
    }

    /// <summary>Returns the log of a member, or null if its Raft has stopped.</summary>
    public LogContents? LogOf(string node) => (LogContents?)AnswerOf(node, new GetLog());

    /// <summary>Returns what a member answers to a request while no time passes, or null.</summary>
    public object? AnswerOf(string node, object request)
    {
        var client = new RecordingRef(Network.Nodes[node].System);
        Replica(node).Tell(request, client);
        Network.Settle();
        return client.Messages.SingleOrDefault();
    }

    public void Dispose() => Network.Dispose();

    private static Address AddressOf(string node) => ActorPath.Parse(VirtualNode.AddressOf(node)).Address;

    private void Publish(string node, AssociationEvent change) =>
        Network.Nodes[node].System.EventStream.Publish(change);

    // Fixed timeouts are spread evenly, because two that are almost equal would split every vote.
    private Random[] DrawTimers()
    {
        if (_setup.FixedTimers is not { } seed)
            return Array.ConvertAll(Names, _ => new Random(Random.Next()));
        var random = new Random(seed);
        var offset = random.NextDouble();
        Random[] timers = [.. Enumerable.Range(0, Names.Length).Select(i => new Constant((i + offset) / Names.Length))];
        random.Shuffle(timers);
        return timers;
    }

    private void StartMember(string name, Random timers)
    {
        var members = string.Join(", ", Names.Select(member => $"{member} = 1"));
        var hocon = $"creto {{ node = {name}, quorum.members {{ {members} }} }}\n{_setup.Hocon}";
        var node = Network.Start(name, hocon: hocon, replica: _ => Raft.Props(_setup.ElectionTimeout, timers));
        var client = _clients[name] = new RecordingRef(node.System, message => Record(node, message));
        node.System.EventStream.Subscribe(client, typeof(ElectionStarted));
        node.System.EventStream.Subscribe(client, typeof(LeaderChanged));
    }

    private void Connect(VirtualNode node)
    {
        if (_setup.Kind == RaftKind.PlainWatchingConnections)
            node.System.ActorOf(Props.Create<ConnectionWatcher>(node.Replica, node.Name, Names));
        if (_setup.Kind != RaftKind.Guide)
        {
            var others = Names.Where(name => name != node.Name);
            node.Replica.Tell(new Start([.. others.Select(name => new RemoteSender(node, name, Replica(name)))]));
            return;
        }
        node.Circuits.RegisterMessages(typeof(Raft).Assembly);
        _setup.DeclareTraits?.Invoke(node.Circuits);
        RaftAdvisor.Attach(node.System, node.Replica, Names);
        node.Replica.Tell(new Start(RaftCircuits.Connect(node.System, Names, VirtualNode.AddressOf)));
    }

    private IActorRef Replica(string node) => Network.Nodes[node].Replica;

    private void Record(VirtualNode node, object message)
    {
        switch (message)
        {
            case ElectionStarted:
                Elections++;
                break;
            case LeaderChanged change when change.Leader.Equals(node.Replica):
                Leaders.Add((node.Name, change.Term));
                _leading.Add(node.Name);
                break;
            case LeaderChanged:
                _leading.Remove(node.Name);
                break;
            case Committed commit:
                Commits.Add(commit);
                if (int.TryParse(commit.Value, CultureInfo.InvariantCulture, out var number))
                    Writes[number] = (Writes[number].At, Writes[number].Took ?? Network.Now - Writes[number].At);
                break;
        }
    }

    private void Step()
    {
        OnStep?.Invoke();
        if (Network.Now < _nextWrite)
            return;
        _nextWrite = Network.Now + Seconds(1 / _setup.WritesPerSecond);
        Writes.Add((Network.Now, null));
        Write($"{Writes.Count - 1}");
    }

    // A former leader gets writes too, until it learns that it was replaced.
    private void Write(string value)
    {
        foreach (var node in _leading.Select(name => Network.Nodes[name]).ToList())
        {
            if (node is { IsDead: false, IsPaused: false })
                node.Replica.Tell(new Write(value.PadRight(_setup.WriteBytes)), _clients[node.Name]);
        }
    }

    private sealed class Constant(double value) : Random
    {
        public override double NextDouble() => value;
    }
}
