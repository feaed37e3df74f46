using CretoAkka.Pbft.Groups;
using CretoAkka.Simulation.Checks;
using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Links;
using CretoAkka.Simulation.Networks;

namespace CretoAkka.Simulation.Nodes;

/// <summary>Everything that the nodes of a run share.</summary>
/// <param name="Agenda">The virtual clock.</param>
/// <param name="Network">The network.</param>
/// <param name="Group">The replicas.</param>
/// <param name="Links">The settings of their links.</param>
/// <param name="Replicas">The settings of the replicas.</param>
/// <param name="Ledger">Checks that they agree.</param>
/// <param name="Log">Records the events.</param>
internal sealed record World(
    Agenda Agenda,
    SimulatedNetwork Network,
    ReplicaGroup Group,
    LinkSettings Links,
    ReplicaSettings Replicas,
    AgreementLedger Ledger,
    EventLog Log)
{
    /// <summary>L: open places after the last stable checkpoint.</summary>
    public int Window { get; } = new Watermarks(Group, Replicas).Window;

    private readonly HashSet<int> _liars = [];
    private long _incarnations;

    /// <summary>Nodes that may do anything.</summary>
    public IReadOnlyCollection<int> Liars => _liars;

    /// <summary>A number for a process that no other has.</summary>
    public long NextIncarnation() => ++_incarnations;

    /// <summary>A node is no correct one from the beginning.</summary>
    public void AddLiar(int node) => _liars.Add(node);

    /// <summary>Whether a node may do anything.</summary>
    public bool IsLying(int node) => _liars.Contains(node);
}
