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
/// <param name="Ledger">Checks that the correct replicas agree.</param>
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
    /// <summary>PBFT's L: how many sequence numbers may be in use after the last stable checkpoint.</summary>
    public int Window { get; } = new Watermarks(Group, Replicas).Window;

    private readonly HashSet<int> _liars = [];
    private long _incarnations;

    /// <summary>The indexes of the Byzantine nodes.</summary>
    public IReadOnlyCollection<int> Liars => _liars;

    /// <summary>Returns an incarnation number that is unique within the run.</summary>
    public long NextIncarnation() => ++_incarnations;

    /// <summary>Marks a node as Byzantine for the whole run.</summary>
    public void AddLiar(int node) => _liars.Add(node);

    /// <summary>Whether a node is Byzantine.</summary>
    public bool IsLying(int node) => _liars.Contains(node);
}
