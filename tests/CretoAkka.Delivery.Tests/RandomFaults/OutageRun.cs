using CretoAkka.Core.Circuits;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>Takes three to seven members through overlapping hangs, kills, restarts and cuts.</summary>
internal sealed class OutageRun(Group group, Random random)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    // The longest interval of pings, and a generous timeout for a probe.
    private static readonly TimeSpan TimeToNotice = TimeSpan.FromSeconds(5 + 5);

    // A suspected member needs eight good outcomes, and an idle link gives one a second.
    private static readonly TimeSpan TimeToHeal = TimeSpan.FromSeconds(20);

    // A probe that hung at the end of the fault fails at its deadline, and the circuit then opens for its timeout.
    private static readonly TimeSpan OpenPeriod = TimeSpan.FromSeconds(30 + 1);

    private readonly CallingClients _clients = new(group);
    private readonly bool _hasTraffic = random.Next(2) == 0;
    private readonly Dictionary<string, TimeSpan> _lastUp = [];
    private readonly Dictionary<string, TimeSpan> _lastDown = [];
    private readonly Dictionary<VirtualNode, int> _eventsSeen = [];
    private readonly HashSet<(VirtualNode Node, PeerId Peer)> _unannounced = [];
    private readonly List<string> _problems = [];

    private TimeSpan Now => group.Network.Now;

    private IEnumerable<VirtualNode> Nodes => group.Names.Select(name => group.Network.Nodes[name]);

    /// <summary>Returns the first problem of each kind.</summary>
    public static List<string> ProblemsOf(long seed)
    {
        var random = new Random((int)(seed % int.MaxValue));
        var nodes = random.Next(3, 8);
        var scenario = new Scenario(
            nodes, OwnConnections: false, HasKeys: nodes > 3 && random.Next(4) == 0, Confirms: false, Relays: false,
            IsGentle: false, QueueBytes: null, TotalBytes: null)
        {
            HasMembers = true,
            HoldsWhileOpen = random.Next(2) == 0,
        };
        using var group = new Group(scenario, random.Next());
        return [.. new OutageRun(group, random).Run()
            .DistinctBy(p => p.Split(':')[0])
            .Select(p => $"Seed {seed}: {p}")];
    }

    private static bool IsUp(VirtualNode node) => node is { IsDead: false, IsPaused: false };

    private IEnumerable<string> Run()
    {
        for (var faults = random.Next(3, 9); faults > 0; faults--)
            group.After(TimeSpan.FromMilliseconds(random.Next(3000, 60_000)), StartFault);
        while (!group.IsQuiet)
            Step();
        var lastFault = Now;
        var callsHealAt = (_clients.LastDeadline > Now ? _clients.LastDeadline : Now) + OpenPeriod;
        while (Now < lastFault + TimeToHeal)
            Step();
        _problems.AddRange(Nodes.SelectMany(WhatIsUnhealed));
        while (Now < callsHealAt && _clients.Request().Count > 0)
            Step();
        return _problems.Concat(_clients.Request().Select(request => $"calls: {request} still fails"));
    }

    private void StartFault()
    {
        var (name, other) = random.GetItems([.. group.Links], 1)[0];
        var duration = TimeSpan.FromMilliseconds(random.Next(2) == 0 ? random.Next(5000) : random.Next(30_000, 90_000));
        switch (random.Next(5))
        {
            case 0 or 1:
                group.Kill(name);
                group.After(duration, () => group.Restart(name));
                break;
            case 2:
                group.Pause(name, duration);
                break;
            case 3:
                group.Cut(name, other, duration);
                break;
            default:
                foreach (var (from, to) in group.Links.Where(link => link.From == name || link.To == name))
                    group.Cut(from, to, duration);
                break;
        }
    }

    private void Step()
    {
        foreach (var node in Nodes.Where(node => _hasTraffic && IsUp(node)))
            node.Circuits.Broadcast(0);
        _clients.Request();
        group.Pass(Tick);
        foreach (var node in Nodes)
            (IsUp(node) ? _lastUp : _lastDown)[node.Name] = Now;
        foreach (var node in Nodes)
        {
            var events = node.EventsOf<IEvent>();
            foreach (var published in events.Skip(_eventsSeen.GetValueOrDefault(node)))
                Observe(node, published);
            _eventsSeen[node] = events.Count;
        }
    }

    private void Observe(VirtualNode node, IEvent published)
    {
        var peer = published.Peer;
        if (published is CircuitOpened or IsolationRefused)
            _unannounced.Add((node, peer));
        if (published is PeerRecovered && !_unannounced.Remove((node, peer)))
            _problems.Add($"twice: at {Now}, {node.Name} announced {peer}, which had not failed");

        // Skip a node that has just hung: it could not detect failures meanwhile, and now reads stale replies.
        if (published is CircuitClosed or PeerRecovered
            && Now - _lastUp[peer.Value] > TimeToNotice && Now - _lastDown.GetValueOrDefault(node.Name) > TimeToNotice)
            _problems.Add($"dead: at {Now}, {node.Name} published {published.GetType().Name} for {peer}");
    }

    private IEnumerable<string> WhatIsUnhealed(VirtualNode node)
    {
        foreach (var peer in group.Names.Where(name => name != node.Name))
        {
            if (node.Circuits.GetStats(peer) is not { State: CircuitState.Closed, IsSuspected: false } and var stats)
                yield return $"stuck: the circuit from {node.Name} to {peer} is {stats}";
            else if (_unannounced.Contains((node, peer)))
                yield return $"unannounced: {node.Name} has not announced the return of {peer}";
        }
        if (node.Circuits.GetQuorum()
            is not { IsQuorumReached: true, IsLocalIsolationSuspected: false, Missing.Count: 0 })
            yield return $"quorum: {node.Name} misses members";
        foreach (var error in node.Errors)
            yield return $"error: {error}";
    }
}
