using ActorRaft;
using Akka.Actor;
using Akka.Remote;
using CretoAkka.Configuration;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>
/// The sample's Raft on a seeded virtual network, with election timeouts of 1 to 2 s and 25 writes a second.
/// </summary>
internal sealed class VirtualRaft : IDisposable
{
    private static readonly TimeSpan WriteInterval = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, RecordingRef> _clients = [];
    private TimeSpan _nextWrite;
    private int _writes;

    /// <summary>Starts a group, and runs it until it has committed for a while.</summary>
    public VirtualRaft(int seed, bool isAdvised = true, int size = 3, Func<string, CretoConfiguration>? settings = null)
    {
        (Random, Network) = (new Random(seed), new VirtualNetwork { Seed = seed });
        Names = [.. Enumerable.Range(1, size).Select(number => $"node-{number}")];
        foreach (var name in Names)
            StartMember(name, (settings ?? RaftCircuits.Settings)(name), isAdvised);
        PassUntil(() => Commits.Count > 0);
        Pass(Random.Next(1000, 1500));
        Elections = 0;
    }

    public Random Random { get; }

    public VirtualNetwork Network { get; }

    public string[] Names { get; }

    /// <summary>The number of elections started since the constructor returned.</summary>
    public int Elections { get; private set; }

    /// <summary>The nodes that have won an election.</summary>
    public List<(string Node, long Term)> Leaders { get; } = [];

    /// <summary>The writes that a client has seen committed.</summary>
    public List<Committed> Commits { get; } = [];

    public string Leader => Leaders.MaxBy(leader => leader.Term).Node;

    public long Term => Leaders.Max(leader => leader.Term);

    public string[] Living => Array.FindAll(Names, name => !Network.Nodes[name].IsDead);

    public string AnyBut(string node) => Random.GetItems<string>([.. Living.Where(name => name != node)], 1)[0];

    public void Pass(int milliseconds) => Network.Pass(TimeSpan.FromMilliseconds(milliseconds), Write);

    public void PassUntil(Func<bool> holds) => Network.PassUntil(holds, Patience, Write);

    /// <summary>Returns how long it takes until the next write is committed.</summary>
    public TimeSpan PassUntilCommit()
    {
        var (start, commits) = (Network.Now, Commits.Count);
        PassUntil(() => Commits.Count > commits);
        return Network.Now - start;
    }

    public void Kill(string node) => Network.Nodes[node].Kill();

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

    public void Pause(string node, int milliseconds)
    {
        Network.Nodes[node].IsPaused = true;
        Pass(milliseconds);
        Network.Nodes[node].IsPaused = false;
    }

    public LogContents LogOf(string node)
    {
        var reader = new RecordingRef(Network.Nodes[node].System);
        Network.Nodes[node].Replica.Tell(new GetLog(), reader);
        Network.Settle();
        return (LogContents)reader.Messages[0];
    }

    public void Dispose() => Network.Dispose();

    private static Address AddressOf(string node) => ActorPath.Parse(VirtualNode.AddressOf(node)).Address;

    private void Publish(string node, AssociationEvent change) =>
        Network.Nodes[node].System.EventStream.Publish(change);

    private void StartMember(string name, CretoConfiguration settings, bool isAdvised)
    {
        var node = Network.Start(
            name, settings.ToSettings(), replica: _ => Raft.Props(TimeSpan.FromSeconds(1), new(Random.Next())));
        node.Circuits.RegisterMessages(typeof(Raft).Assembly);
        foreach (var peer in Names)
            Network.Wire(name, peer).Latency = TimeSpan.FromMilliseconds(Random.Next(1, 30));
        var client = _clients[name] = new RecordingRef(node.System, message => Record(node, message));
        node.System.EventStream.Subscribe(client, typeof(ElectionStarted));
        node.System.EventStream.Subscribe(client, typeof(LeaderChanged));
        if (isAdvised)
            RaftAdvisor.Attach(node.System, node.Replica, Names);
        node.Replica.Tell(new Start(RaftCircuits.Connect(node.System, Names, VirtualNode.AddressOf)));
    }

    private void Record(VirtualNode node, object message)
    {
        if (message is ElectionStarted)
            Elections++;
        else if (message is LeaderChanged change && change.Leader.Equals(node.Replica))
            Leaders.Add((node.Name, change.Term));
        else if (message is Committed commit)
            Commits.Add(commit);
    }

    // Former leaders get writes too, because they may not know that they were replaced.
    private void Write()
    {
        if (Network.Now < _nextWrite)
            return;
        _nextWrite = Network.Now + WriteInterval;
        foreach (var node in Leaders.Select(leader => Network.Nodes[leader.Node]).Distinct().ToList())
        {
            if (node is { IsDead: false, IsPaused: false })
                node.Replica.Tell(new Write($"{++_writes}"), _clients[node.Name]);
        }
    }
}
