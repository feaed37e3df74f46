using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Nodes;
using CretoAkka.Simulation.Runs;
using SimulatedNode = CretoAkka.Simulation.Nodes.Node;

namespace CretoAkka.Simulation.Tests.Groups;

/// <summary>A run of the simulator that a test directs step by step. All checks of the simulator apply.</summary>
/// <remarks>
/// Sessions resend what the network loses. So <see cref="CutOff"/> and <see cref="Lost"/> drop messages before they
/// reach a link, as a full queue does, and the protocol itself has to repair the loss.
/// </remarks>
internal sealed class SimulatedGroup
{
    /// <summary>A fault of the network that reorders messages.</summary>
    public const string Reordering = "0s for ever delay 80 all";

    private static readonly TimeSpan Never = TimeSpan.FromDays(36_500);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private readonly Simulator _simulator;
    private readonly Gateway _gateway;
    private long _requestsEach;

    /// <summary>Starts a group whose clients are idle. Each fault is a line of a schedule.</summary>
    public SimulatedGroup(RunSettings settings, params string[] faults)
    {
        _simulator = new(settings);
        _gateway = _simulator.Gateways.Single();
        foreach (var node in Nodes)
            node.StepReplica = Step;
        _simulator.Start([.. faults.Select(ScheduleText.Parse)]);
    }

    public static RunSettings Settings(
        int replicas = 4, int clients = 3, int seed = 1, ReplicaSettings? replica = null) => new()
    {
        Seed = (ulong)seed,
        Replicas = replicas,
        KeepsLines = true,
        Replica = replica ?? ReplicaSettings.Default,
        Clients = new(Gateways: 1, clients, Keys: 3, Think: Never, Rest: Never),
    };

    public IReadOnlyList<SimulatedNode> Nodes => _simulator.Nodes;

    public SimulatedNode this[string id] => Nodes.Single(node => node.Id == id);

    /// <summary>The replicas of the running, correct nodes.</summary>
    public IEnumerable<Replica> Replicas => Nodes
        .Where(node => !_simulator.World.IsLying(node.Index))
        .Select(node => node.Replica)
        .OfType<Replica>();

    public AgreementLedger Ledger => _simulator.World.Ledger;

    public TimeSpan Now => _simulator.World.Agenda.Now;

    public long Answered => _gateway.Answered;

    public IReadOnlyList<string> Lines => _simulator.World.Log.Lines;

    /// <summary>By node: a replacement for <see cref="Replica.Step"/>.</summary>
    public Dictionary<string, ReplicaStep> Steps { get; } = [];

    /// <summary>Nodes that send and receive no message.</summary>
    public HashSet<string> CutOff { get; } = [];

    /// <summary>Decides by sender, receiver and content which other replica messages are lost.</summary>
    public Func<string, string, ProtocolMessage, bool> Lost { get; set; } = (_, _, _) => false;

    /// <summary>The messages of all replicas, lost ones too, once for each receiver.</summary>
    public List<SignedMessage> Sent { get; } = [];

    public List<ReplicaOutput.Rejected> Rejected { get; } = [];

    /// <summary>Lets every client send this many more requests, one after the other.</summary>
    public void Begin(int requests) => _requestsEach += requests;

    /// <summary>Calls <see cref="Begin"/>, and asserts that all requests are answered in time.</summary>
    public void Perform(int requests, TimeSpan? limit = null)
    {
        Begin(requests);
        RunUntil(() => Answered == _requestsEach * _gateway.Clients.Count, limit);
    }

    public void RunFor(TimeSpan time) => TryRunUntil(() => false, time);

    /// <summary>Asserts that the condition comes true in time.</summary>
    public void RunUntil(Func<bool> condition, TimeSpan? limit = null)
    {
        if (!TryRunUntil(condition, limit ?? Limit))
            Assert.Fail($"At {Now}: {Answered} answered, {Ledger.Last} executed. {string.Join("; ", Replicas.Select(Describe))}");
    }

    /// <summary>
    /// Asserts that all replicas reach the same state and view, and that the clients saw a linearizable history.
    /// </summary>
    public void AssertConverges(TimeSpan? limit = null)
    {
        RunUntil(
            () => Replicas.All(replica => replica.Executed == Ledger.Last && replica.InView)
                && Replicas.DistinctBy(replica => replica.View).Count() == 1,
            limit ?? TimeSpan.FromSeconds(30));
        Assert.Single(Replicas.Select(replica => (replica.StateDigest(), replica.HistoryDigest)).Distinct());
        _simulator.CheckHistory();
    }

    /// <summary>Restarts a node with its disk.</summary>
    public void Restart(string id)
    {
        this[id].Stop();
        this[id].Restart();
    }

    /// <summary>Restarts a node with an empty disk.</summary>
    public void Wipe(string id)
    {
        this[id].LoseDisk();
        Restart(id);
    }

    private bool TryRunUntil(Func<bool> condition, TimeSpan limit)
    {
        var end = Now + limit;
        while (!condition())
        {
            foreach (var client in _gateway.Clients)
            {
                if (client.Request is null && client.Timestamp < _requestsEach)
                    _gateway.Ask(client);
            }
            if (!_simulator.World.Agenda.Advance(end))
                return false;
        }
        return true;
    }

    private IReadOnlyList<ReplicaOutput> Step(Replica replica, ReplicaInput input, TimeSpan now)
    {
        if (input is ReplicaInput.Receive && CutOff.Contains(replica.Id))
            return [];
        var outputs = Steps.TryGetValue(replica.Id, out var step)
            ? step(replica, input, now)
            : replica.Step(input, now);
        Rejected.AddRange(outputs.OfType<ReplicaOutput.Rejected>());
        return [.. outputs.SelectMany(output => ForEachReceiver(replica.Id, output)).Where(output => output switch
        {
            ReplicaOutput.SendTo send => TrySend(replica.Id, send.Replica, send.Message),
            ReplicaOutput.ReplyTo reply => TrySend(replica.Id, reply.Client, reply.Message),
            _ => true,
        })];
    }

    private IEnumerable<ReplicaOutput> ForEachReceiver(string from, ReplicaOutput output) =>
        output is ReplicaOutput.Broadcast broadcast
            ? Nodes.Where(node => node.Id != from).Select(node => new ReplicaOutput.SendTo(node.Id, broadcast.Message))
            : [output];

    private bool TrySend(string from, string to, SignedMessage message)
    {
        Sent.Add(message);
        return !CutOff.Contains(from) && !CutOff.Contains(to) && !Lost(from, to, message.Message);
    }

    private static string Describe(Replica r) =>
        $"{r.Id} {r.Mode} view {r.View} {(r.InView ? "in" : "out")}, stable {r.StableCheckpoint}, executed {r.Executed}, timeout {r.ViewTimeout}";
}
