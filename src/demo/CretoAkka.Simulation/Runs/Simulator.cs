using CretoAkka.Pbft.Groups;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Clients;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Networks;
using CretoAkka.Simulation.Nodes;

namespace CretoAkka.Simulation.Runs;

/// <summary>
/// Runs replicas, circuits, clients and faults in virtual time. The same settings and schedule give the same run.
/// </summary>
internal sealed class Simulator
{
    private readonly RunSettings _settings;
    private readonly Agenda _agenda = new();
    private readonly History _history = new();
    private readonly EventLog _log;
    private readonly World _world;
    private readonly Node[] _nodes;
    private readonly Gateway[] _gateways;
    private readonly Injector _injector;

    /// <summary>Creates a run that its caller starts and advances event by event.</summary>
    public Simulator(RunSettings settings)
    {
        _settings = settings;
        var dice = new Dice(settings.Seed);
        dice.Fork(); // Skip the first fork, which ScheduleOf uses.
        _log = new EventLog(() => _agenda.Now, settings.KeepsLines);
        var group = new ReplicaGroup(Enumerable.Range(0, settings.Replicas).Select(ScheduleText.NameOf));
        var network = new SimulatedNetwork(_agenda, dice.Fork(), settings.Replicas + settings.Clients.Gateways)
        {
            KeepsOrder = settings.KeepsOrder,
        };
        _world = new(_agenda, network, group, settings.Links, settings.Replica, new AgreementLedger(), _log);
        _nodes = [.. Enumerable.Range(0, settings.Replicas).Select(i => new Node(_world, i, dice.Fork()))];
        _gateways = [.. Enumerable.Range(settings.Replicas, settings.Clients.Gateways).Select(address => new Gateway(
            _agenda, network, group, address, settings.Clients, settings.Links, _history, dice.Fork()))];
        _injector = new(_world, _nodes, dice.Fork());
    }

    /// <summary>The clock, the network and the ledger.</summary>
    public World World => _world;

    /// <summary>The nodes, by address.</summary>
    public IReadOnlyList<Node> Nodes => _nodes;

    /// <summary>The gateways with their clients.</summary>
    public IReadOnlyList<Gateway> Gateways => _gateways;

    /// <summary>Derives the default fault schedule from the seed.</summary>
    public static IReadOnlyList<FaultEvent> ScheduleOf(RunSettings settings)
    {
        var dice = new Dice(settings.Seed).Fork();
        return settings.Mode == RunMode.Safety
            ? ScheduleMaker.Safety(dice, settings.Replicas, settings.Duration)
            : ScheduleMaker.Liveness(dice, settings.Replicas, settings.Duration);
    }

    /// <summary>Runs to the end, or to the first violation.</summary>
    public static RunResult Run(RunSettings settings, IReadOnlyList<FaultEvent> schedule) =>
        new Simulator(settings).Run(schedule);

    private RunResult Run(IReadOnlyList<FaultEvent> schedule)
    {
        try
        {
            Start(schedule);
            var progress = _settings.Mode == RunMode.Liveness
                ? new ProgressWatch(_gateways, _agenda, DelayOf(schedule))
                : null;
            while (_agenda.Advance(_settings.Duration))
                progress?.Look();
            CheckHistory();
            return Result(null);
        }
        catch (ViolationException violation)
        {
            _log.Write(violation.Message);
            return Result(violation);
        }
    }

    private static TimeSpan DelayOf(IReadOnlyList<FaultEvent> schedule) => TimeSpan.FromMilliseconds(schedule
        .Where(fault => fault is { Kind: FaultKind.Delay, Duration: null })
        .Select(fault => fault.Amount).DefaultIfEmpty().Max());

    /// <summary>Checks that the operations of the clients so far are linearizable.</summary>
    public void CheckHistory() =>
        _history.Check(_gateways.SelectMany(g => g.Clients).Select(c => c.Unanswered()).OfType<Operation>());

    /// <summary>Schedules the faults, and starts the nodes and the clients.</summary>
    public void Start(IReadOnlyList<FaultEvent> schedule)
    {
        _injector.Plan(schedule);
        foreach (var node in _nodes)
        {
            _world.Network.Attach(node.Index, node);
            node.Start();
        }
        for (var i = 0; i < _gateways.Length; i++)
        {
            _world.Network.Attach(_nodes.Length + i, _gateways[i]);
            _gateways[i].Start();
        }
    }

    private RunResult Result(ViolationException? violation) => new()
    {
        Violation = violation,
        Hash = _log.Hash,
        Elapsed = _agenda.Now,
        Commits = _world.Ledger.Commits,
        Answered = _gateways.Sum(g => g.Answered),
        ViewChanges = _world.Ledger.ViewChanges,
        Trips = _nodes.Sum(n => n.AllTrips) + _gateways.Sum(g => g.Circuits.Sum(circuit => circuit.Trips)),
        Events = _agenda.Happened,
        Faults = _injector.Counts,
        Lines = _log.Lines,
    };
}
