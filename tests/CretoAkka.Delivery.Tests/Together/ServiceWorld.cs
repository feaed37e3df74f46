using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>
/// Node a calls two services that fail and recover, and queries, forces, checks and tunes them. The extra steps give it
/// members that die, hang, lie and change. A user sees only the services.
/// </summary>
internal sealed class ServiceWorld : IWorld
{
    public const int Ticks = 250;

    private static readonly string[] Services = ["db", "cache"], Members = ["b", "c", "d"];

    private static readonly string[] Settings =
    [
        "quorum.retain-record = 10s", "quorum.max-unknown-peers = 1", "quorum.max-open = 0",
        "quorum.fault-model = crash", "circuit-breaker.timeout = 5s", "circuit-breaker.call-timeout = 1s",
        "circuit-breaker.failure-rate.enabled = on", "circuit-breaker.max-concurrent-calls = 4",
        "circuit-breaker.backoff.factor = 2", "circuit-breaker.mode = observe-only",
    ];

    // Each returns what its caller sees. Only a peer takes outcomes and evidence, so those acts ask first.
    private static readonly Dictionary<string, Func<ServiceWorld, string, int, object?>> ServiceActs = new()
    {
        ["query"] = (w, peer, _) => (w.A.GetState(peer), w.A.GetTimeout(peer), w.A.GetLatencyStats(peer, "kind")),
        ["query by command"] = (w, peer, _) => w.Tell(new GetState(peer)),
        ["force open"] = (w, peer, n) => w.A.ForceOpen(peer, n < 2 ? null : Seconds(2 * n)),
        ["force closed"] = (w, peer, n) => w.A.For(peer).ForceClose(n < 2 ? null : Seconds(2 * n)),
        ["reset"] = (w, peer, _) => w.A.Reset(peer),
        ["command"] = (w, peer, n) => w.Tell(n < 3 ? new Reset(peer) : new ForceOpen(peer, Seconds(n))),
        ["permit"] = (w, peer, _) =>
            w.A.TryAcquire(peer, out var permit) ? w.A.Complete(permit, Outcome.Failure) : "no",
        ["alternatives"] = (w, peer, _) => string.Join(' ', w.A.SelectAlternatives(peer, ["db", "cache"])),
        ["report"] = (w, peer, _) => w.A.FindPeer(peer) is null ? null : w.A.RecordFailure(peer),
        ["evidence"] = (w, peer, n) => w.A.FindPeer(peer) is null ? null
            : n < 3 ? w.A.ReportEvidence(peer, EvidenceKind.Equivocation)
            : w.A.ReleaseQuarantine(peer),
        ["check"] = (w, peer, n) => Do(() => w.A.SetHealthCheck(peer, n == 0 ? null : _ => w._services.Serve(peer))),
        ["tune"] = (w, peer, n) => w.A.UpdateSettings(peer, Tuned(w.A.GetSettings(peer), n)),
        ["tune in the file"] = (w, peer, n) => w.ToggleSection(peer, n),
        ["add"] = (w, peer, _) => Do(() => w.A.AddPeer(peer)),
        ["remove"] = (w, peer, _) => w.A.RemovePeer(peer),
    };

    private static readonly Dictionary<string, Action<ServiceWorld, string, int>> MemberActs = new()
    {
        ["start"] = (w, member, _) => w.Start(member),
        ["kill"] = (w, member, _) => w._network.Nodes.GetValueOrDefault(member)?.Kill(),
        ["cut off"] = (w, member, n) => w._network.Freeze(member, n < 4),
        ["cut off this node"] = (w, _, n) => w._network.Freeze("a", n < 4),
        ["new weights"] = (w, _, n) => w.Declare(["a", .. Members], weight: 1 + n),
        ["new members"] = (w, member, n) =>
            w.Declare(Members.Append("a").Append("e").Except([n > 0 ? member : "a"]), 1),
        ["lie"] = (w, member, _) => ScriptedServices.ResultOf(() => w.A.ReportEvidence(member, default)),
        ["force"] = (w, member, n) => ScriptedServices.ResultOf(() => w.A.ForceOpen(member, Seconds(20), n > 2)),
        ["group"] = (w, member, n) => w.A.SetGroup($"{n % 2}", ["a", member, "e"]),
        ["drop"] = (w, member, _) => w.A.RemovePeer(member),
    };

    private readonly VirtualNetwork _network;
    private readonly VirtualNode _node;
    private readonly ScriptedServices _services;
    private readonly ILookup<int, Step> _steps;
    private readonly Dictionary<string, int> _callEvery = [];
    private int _epoch;
    private int _eventsRead;

    public ServiceWorld(List<Step> steps, int seed)
    {
        // The median peer caps a timeout, but not below base-timeout. So no timeout may be longer than that.
        var settings = steps.Where(step => step.Act == "set").Select(step => $"creto.{step.Peer}\n");
        _network = new()
        {
            Seed = seed, Hocon = string.Concat(settings) + "creto.circuit-breaker.adaptive-timeout.max-timeout = 10s",
        };
        _node = _network.Start("a");
        _services = new(_node);
        _steps = steps.ToLookup(step => step.At);
    }

    private PeerCircuits A => _node.Circuits;

    public static List<Step> Draw(Random random)
    {
        List<Step> steps =
        [
            .. random.Some(Settings, 3).Select(line => new Step(0, "set", line)),
            new(0, "new weights", IsExtra: true),
            .. random.Some(Members, 6).Select(member => new Step(0, "start", member, IsExtra: true)),
            .. Services.Select(service => new Step(random.Next(60), "load", service, random.Any(1, 2, 5))),
        ];
        var (own, extra) = (random.Some(ServiceActs.Keys, 5), random.Some(MemberActs.Keys, 4));
        for (var i = 0; i < 12; i++)
        {
            steps.Add(Draw(random.Any("answer", "answer", "fail", "hang", "load"), Services));
            steps.Add(Draw(random.Any(own), Services));
            steps.Add(Draw(random.Any(extra), Members) with { IsExtra = true });
        }
        return [.. steps.OrderBy(step => step.At)];

        Step Draw(string act, string[] peers) => new(random.Next(Ticks - 30), act, random.Any(peers), random.Next(6));
    }

    public IReadOnlyDictionary<string, object?>? Play(int tick)
    {
        var seen = new List<string>();
        foreach (var step in _steps[tick])
        {
            Play(step, seen);
            _network.Settle();
        }
        foreach (var (service, _) in _callEvery.Where(load => load.Value > 0 && tick % load.Value == 0))
            _services.Call(service);
        _network.Pass(TwinRun.Tick);

        var events = _node.Events.Messages.Skip(_eventsRead).ToList();
        _eventsRead += events.Count;
        var ofServices = events.OfType<IEvent>().Where(e => Services.Contains(e.Peer.Value)).ToList();
        if (ofServices.Exists(e => e is CircuitHalfOpened { Cause: TransitionCause.LocalIsolation }))
            return null; // A node that was cut off tries every open circuit at once, which does no harm.
        seen.AddRange(ofServices.OrderBy(e => e.Peer.Value).Select(e => $"{e.GetType().Name} {e.Peer}"));
        seen.AddRange(_services.RemoveEnded().Select(call => $"{call}"));
        seen.AddRange(Services.Select(service => A.FindPeer(service)).OfType<PeerReport>().Select(Describe));
        return new Dictionary<string, object?> { ["the services"] = string.Join("; ", seen) };
    }

    public void Dispose() => _network.Dispose();

    private void Play(Step step, List<string> seen)
    {
        if (step.Act is "answer" or "fail" or "hang")
            _services.Script(step.Peer, step.Act != "fail", step.Act == "hang" ? 1000 : 0.31 * step.Number);
        else if (step.Act == "load")
            _callEvery[step.Peer] = step.Number % 3 == 0 ? 0 : step.Number;
        else if (ServiceActs.TryGetValue(step.Act, out var act))
            seen.Add($"{step.Act}: {ScriptedServices.ResultOf(() => act(this, step.Peer, step.Number))}");
        else if (step.IsExtra)
            MemberActs[step.Act](this, step.Peer, step.Number);
    }

    private static string Describe(PeerReport report) => $"{report.Peer} "
        + (report.Stats.State, report.Stats.Mode, report.Reach, report.IsSilent, report.NextCallTimeout)
        + (report.Stats.Successes, report.Stats.Failures, report.Stats.Rejected, report.Stats.Stale);

    private void Start(string member)
    {
        _network.Start(member).Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        A.AddPeer(member, VirtualNode.AddressOf(member));
    }

    private void Declare(IEnumerable<string> members, long weight) =>
        A.SetMembership(++_epoch, members.ToDictionary(name => (PeerId)name, _ => weight));

    private object Tell(ICommand command)
    {
        A.Supervisor.Tell(command, _node.Replica);
        _network.Settle();
        return _node.Received.Messages[^1];
    }

    private bool ToggleSection(PeerId peer, int n)
    {
        var (all, listed) = (A.Settings, A.Settings.Peers);
        var next = listed.Remove(peer) is var rest && rest != listed ? rest : listed.Add(peer, Tuned(all.Default, n));
        return A.UpdateSettings(all with { Peers = next });
    }

    private static PeerSettings Tuned(PeerSettings before, int n) =>
        before with { Circuit = before.Circuit with { FailureThreshold = 2 + n } };

    private static object? Do(Action act)
    {
        act();
        return null;
    }
}
