using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>The hosts, disks and processes of a Raft on the virtual network.</summary>
internal sealed class RaftGroup(int seed, bool hasCircuits) : IDisposable
{
    /// <summary>The settings that the guide shows for changing members, with their profile written out.</summary>
    public static readonly string Hocon = Pages.FencesOf("src/samples/Recipes/README.md")
        .Single(fence => fence.Text.StartsWith("include", StringComparison.Ordinal))
        .Text.Replace("include \"raft\"", WorkingCopy.Read("hocon/raft.conf"), StringComparison.Ordinal);

    private readonly VirtualNetwork _network = new() { Seed = seed, Hocon = Hocon };
    private readonly Random _seeds = new(seed);
    private readonly TimeSpan _latency = Ms(new Random(seed).Next(1, 11));
    private readonly Dictionary<string, RaftNode> _running = [];
    private readonly Dictionary<string, string> _hosts = [];
    private TimeSpan _lastCommit;

    public Dictionary<string, RaftDisk> Disks { get; } = [];

    public TimeSpan Now => _network.Now;

    /// <summary>The leader of the highest term, if any.</summary>
    public RaftNode? Leader => _running.Values.Where(node => node.IsLeader).MaxBy(node => node.Disk.Term);

    /// <summary>The number of entries that the group has committed.</summary>
    public int Committed { get; private set; }

    /// <summary>The longest time without a commit since <see cref="ResetPause"/>.</summary>
    public TimeSpan LongestPause { get; private set; }

    public RaftNode this[string name] => _running[name];

    public string AddressOf(string name) => VirtualNode.AddressOf(HostOf(name));

    /// <summary>Gives a stopped member a new address.</summary>
    public void Move(string name) => _hosts[name] = $"{HostOf(name)}-moved";

    public void Start(string name)
    {
        Disks.TryAdd(name, new());
        foreach (var wire in WiresOf(name))
            wire.Latency = _latency;
        _network.Start(HostOf(name), hocon: $"creto.node = {name}", replica: node => RaftActor.Props(
            _running[name] = new(name, AddressOf(name), Disks[name], TransportOf(node), new(_seeds.Next()))));
    }

    /// <param name="closesConnections">False for a host that is switched off, so that its peers get no notice.</param>
    public void Stop(string name, bool closesConnections)
    {
        _running.Remove(name);
        if (closesConnections)
            NodeOf(name).Kill();
        else
            NodeOf(name).Dispose();
    }

    public void Cut(string name, bool isCut)
    {
        foreach (var wire in WiresOf(name))
            wire.IsCut = isCut;
    }

    public void Tell(string name, object command)
    {
        NodeOf(name).Replica.Tell(command, ActorRefs.NoSender);
        _network.Settle();
    }

    public void Pass(TimeSpan span)
    {
        var end = Now + span;
        PassUntil(() => Now >= end);
    }

    /// <summary>Fails after a minute, or if a node has logged an error, such as an exception of the library.</summary>
    public void PassUntil(Func<bool> holds)
    {
        _network.PassUntil(holds, Seconds(60), ObserveCommits);
        ObserveCommits();
        if (_network.Nodes.Values.SelectMany(node => node.Errors).FirstOrDefault() is { } error)
            throw new CircuitAssertionException(error.ToString());
    }

    public void ResetPause() => (LongestPause, _lastCommit) = (TimeSpan.Zero, Now);

    public void Dispose() => _network.Dispose();

    private void ObserveCommits()
    {
        if (Now - _lastCommit > LongestPause)
            LongestPause = Now - _lastCommit;
        if (Leader is { } leader && leader.Committed > Committed)
            (Committed, _lastCommit) = (leader.Committed, Now);
    }

    private IRaftTransport TransportOf(VirtualNode node) =>
        hasCircuits ? new CircuitTransport(node.Circuits) : new BareTransport(_network, node);

    private string HostOf(string name) => _hosts.GetValueOrDefault(name, name);

    private VirtualNode NodeOf(string name) => _network.Nodes[HostOf(name)];

    private IEnumerable<VirtualWire> WiresOf(string name) => _network.Nodes.Keys
        .SelectMany(other => new[] { _network.Wire(HostOf(name), other), _network.Wire(other, HostOf(name)) });
}
