using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>
/// Four members exchange votes through faults. Node a also calls a database, checks a cache, and has the client x. The
/// extra steps are acts of node a that say nothing new, once or again and again.
/// </summary>
internal sealed class GroupWorld : IWorld
{
    public const int Ticks = 150;

    private static readonly string[] Members = ["a", "b", "c", "d"], Watched = ["b", "d", "db", "cache", "x"];

    private static readonly string[] Settings =
    [
        "quorum.fault-model = crash", "quorum.retain-record = 10s", "circuit-breaker.timeout = 5s",
        "circuit-breaker.max-concurrent-calls = 4", "circuit-breaker.fallback.hold-while-open = on",
        "circuit-breaker.failure-rate.enabled = on", "circuit-breaker.mode = observe-only",
    ];

    // Each is called when it begins, and again when it ends.
    private static readonly Dictionary<string, Action<GroupWorld, string, bool>> Faults = new()
    {
        ["hang"] = (w, member, begins) => w._network.Freeze(member, begins),
        ["cut off"] = (w, _, begins) => w._network.Freeze("a", begins),
        ["kill"] = (w, member, begins) => w.KillOrStart(member, begins),
        ["services fail"] = (w, _, begins) => w.ScriptServices(succeed: !begins, seconds: 0),
        ["services hang"] = (w, _, begins) => w.ScriptServices(succeed: true, seconds: begins ? 1000 : 0),
        ["force"] = (w, member, begins) => w.Force(member == "b" ? "db" : member, begins),
        ["lie"] = (w, member, begins) =>
            _ = begins ? w.A.ReportEvidence(member, EvidenceKind.Equivocation) : w.A.ReleaseQuarantine(member),
        ["client ends"] = (w, _, _) => w._network.Nodes["x"].Kill(),
    };

    private static readonly Dictionary<string, Action<GroupWorld, string>> HarmlessActs = new()
    {
        ["same epoch"] = (w, _) => w.Declare(w.A),
        ["new epoch"] = (w, _) => w.NewEpoch(weight: w._weight),
        ["new weights"] = (w, _) => w.NewEpoch(weight: 11 - w._weight),
        ["the members as a group"] = (w, _) => w.A.SetGroup("all", Members.Select(name => (PeerId)name)),
        ["restart the replica"] = (w, _) => w._network.Nodes["a"].Replica.Tell(true),
        ["same settings"] = (w, _) => w.A.UpdateSettings(w.A.Settings with { }),
        ["same defaults"] = (w, _) => w.A.UpdateSettings(w.A.Settings.Default with { }),
        ["same settings of a peer"] = (w, peer) =>
            _ = w.A.FindPeer(peer) is { } known && w.A.UpdateSettings(peer, known.Settings),
        ["same address"] = (w, _) => w.A.UpdatePeer("d", VirtualNode.AddressOf("d")),
        ["same health check"] = (w, _) => w.SetHealthCheck(w.A),
        ["tune and undo"] = (w, peer) => w.Undo(all => all with { Peers = all.Peers.Add(peer, Tuned(all.Default)) }),
        ["tune all and undo"] = (w, _) => w.Undo(all => all with { Default = Tuned(all.Default) }),
        ["query"] = (w, peer) => _ = (w.A.GetStats(peer), w.A.GetTimeout(peer), w.A.GetPeers(), w.A.GetQuorum()),
        ["add and remove another peer"] = (w, _) => w.AddAndRemove("other"),
    };

    private readonly VirtualNetwork _network;
    private readonly List<Step> _steps;
    private readonly ScriptedServices _services;
    private readonly Dictionary<string, object?> _seen = [];
    private long _epoch = 1;
    private long _weight = 1;
    private int _eventsRead;

    public GroupWorld(List<Step> steps, int seed)
    {
        _steps = steps;
        var settings = steps.Where(step => step.Act == "set").Select(step => $"creto.{step.Peer}\n");
        _network = new() { Seed = seed, Hocon = string.Concat(settings) + "creto.quorum.max-unknown-peers = 1" };
        // Unequal latencies keep the members from failing at the same moment.
        foreach (var (i, wire) in Members.SelectMany(from => Members.Select(to => _network.Wire(from, to))).Index())
            wire.Latency = Seconds(0.002 + (0.0013 * i));
        Array.ForEach(Members, Start);
        _services = new(_network.Nodes["a"]);
        _network.Start("x").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
    }

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    public static List<Step> Draw(Random random)
    {
        List<Step> steps = [.. random.Some(Settings, 2).Select(line => new Step(0, "set", line))];
        var faults = random.Some(Faults.Keys, 4);
        foreach (var fault in random.GetItems(faults, 4))
            steps.Add(new(random.Next(20, Ticks - 50), fault, random.Any("b", "d"), random.Any(5, 20, 60)));
        foreach (var act in random.Some(HarmlessActs.Keys, 5))
            steps.Add(new(10 + random.Next(Ticks / 2), act, random.Any(Watched), random.Any(1, 2, 10, Ticks), true));
        return [.. steps.OrderBy(step => step.At)];
    }

    public IReadOnlyDictionary<string, object?> Play(int tick)
    {
        foreach (var fault in _steps.Where(s => Faults.ContainsKey(s.Act) && (tick == s.At || tick == s.At + s.Number)))
            Play(fault, () => Faults[fault.Act](this, fault.Peer, tick == fault.At));
        foreach (var node in _network.Nodes.Values.Where(node => node is { Name: "a" or "d" or "x", IsDead: false }))
            node.Circuits.Broadcast(node.Name);
        _services.Call("db");
        _network.Pass(0.485 * TwinRun.Tick); // No act comes at the very moment at which a timeout ends.
        foreach (var act in _steps.Where(s => s.IsExtra && tick >= s.At && (tick - s.At) % s.Number == 0))
            Play(act, () => HarmlessActs[act.Act](this, act.Peer));
        _network.Pass(0.515 * TwinRun.Tick);
        ReadEvents();
        ReadStates();
        return _seen;
    }

    public void Dispose() => _network.Dispose();

    private void Play(Step step, Action act)
    {
        if (Record.Exception(act) is { } thrown)
            _seen[$"the exception of {step.Act}"] = thrown.Message;
        _network.Settle();
    }

    private void ReadEvents()
    {
        _services.RemoveEnded().ForEach(call => Count($"calls {call}"));
        var events = _network.Nodes["a"].Events.Messages;
        while (_eventsRead < events.Count)
        {
            var next = events[_eventsRead++];
            // If members fail together, chance decides which is cut off and which is suspected.
            if (next is Circuits.CircuitProtocol.IEvent { Peer.Value: not "other" } e
                and (CircuitOpened or IsolationRefused or PeerRecovered))
                _seen[$"the latest event of {e.Peer}"] = e is PeerRecovered ? null : "a failure";
            else if (next is PrimarySuspected or PrimarySuspicionEnded)
                _seen["the advice"] = next is PrimarySuspected ? "suspected" : null;
        }
    }

    private void ReadStates()
    {
        var quorum = A.GetQuorum();
        _seen["the quorum"] = (quorum.IsQuorumReached, quorum.IsLocalIsolationSuspected);
        foreach (var peer in Watched)
        {
            var report = A.FindPeer(peer);
            var mode = report?.Stats.Mode;
            _seen[peer] = (report?.Reach == PeerReach.Reached, report?.IsSilent, report?.IsClient, mode);
        }
    }

    private void Count(string what) => _seen[what] = (_seen.GetValueOrDefault(what) as int? ?? 0) + 1;

    private void Start(string member) =>
        _network.Start(member, replica: node => Props.Create(() => new Replica(this, node)));

    // The replica's constructor runs this again at each restart.
    private void SetUp(PeerCircuits circuits)
    {
        foreach (var other in Members.Where(other => other != circuits.Self.Value))
            circuits.AddPeer(other, VirtualNode.AddressOf(other));
        Declare(circuits);
        circuits.DeclareTraits<string>(_ => MessageTraits.Default);
        circuits.SetPrimary("d", view: 1);
        if (circuits.Self == "a")
            SetHealthCheck(circuits);
    }

    private void Declare(PeerCircuits circuits) =>
        circuits.SetMembership(_epoch, Members.ToDictionary(name => (PeerId)name, _ => _weight));

    private void NewEpoch(long weight)
    {
        (_epoch, _weight) = (_epoch + 1, weight);
        Declare(A);
    }

    private void SetHealthCheck(PeerCircuits circuits) =>
        circuits.SetHealthCheck("cache", _ => _services.Serve("cache"));

    private void ScriptServices(bool succeed, double seconds)
    {
        _services.Script("db", succeed, seconds);
        _services.Script("cache", succeed, seconds);
    }

    private void KillOrStart(string member, bool kills)
    {
        if (kills)
            _network.Nodes[member].Kill();
        else
            Start(member);
    }

    private void Force(string peer, bool begins) => _ = begins ? A.ForceOpen(peer) : A.Reset(peer);

    private void Undo(Func<CretoSettings, CretoSettings> change)
    {
        var before = A.Settings;
        A.UpdateSettings(change(before));
        A.UpdateSettings(before);
    }

    private void AddAndRemove(string peer)
    {
        A.AddPeer(peer, VirtualNode.AddressOf(peer));
        _network.Settle();
        A.RemovePeer(peer);
    }

    private static PeerSettings Tuned(PeerSettings before) =>
        before with { Circuit = before.Circuit with { HalfOpenMaxCalls = 9 } };

    private sealed class Replica : ReceiveActor
    {
        public Replica(GroupWorld world, VirtualNode node)
        {
            world.SetUp(node.Circuits);
            Receive<string>(voter => world.Count($"votes of {voter} at {node.Name}"));
            Receive<bool>(_ => throw new InvalidOperationException("Akka restarts the replica."));
        }
    }
}
