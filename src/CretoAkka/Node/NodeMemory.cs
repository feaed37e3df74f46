using Akka.Actor;
using CretoAkka.Budget;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka;

/// <summary>
/// The state of a node's peers that must survive a restart: proven faults, and circuits that opened automatically. The
/// package CretoAkka.Persistence stores it. Thread-safe.
/// </summary>
internal sealed class NodeMemory(PeerTable peers, SharedBudget budget, NodeClock clock)
{
    private const string Keeper = "CretoAkka.Persistence.CircuitMemory, CretoAkka.Persistence";

    /// <summary>The peers that are proven faulty.</summary>
    public IReadOnlyCollection<string> Charged => budget.Charges.Peers;

    /// <summary>The circuits that opened automatically and are not closed yet.</summary>
    public IReadOnlyDictionary<PeerId, RememberedCircuit> Open
    {
        get
        {
            var now = clock.Now;
            using var still = peers.HoldStill();
            return peers.Records.At(now).Concat(peers.Gates.Select(gate => (Peer: gate.Peer.Id, gate.Circuit)))
                .Select(peer => (peer.Peer, Circuit: peer.Circuit.Remember(now)))
                .Where(peer => peer.Circuit is not null)
                .ToDictionary(peer => peer.Peer, peer => peer.Circuit!);
        }
    }

    /// <summary>
    /// Restores the state that an earlier process saved. Known peers have their state when this method returns. Other
    /// peers get their state when they are added.
    /// </summary>
    public void Restore(IReadOnlyDictionary<PeerId, RememberedCircuit> open, IReadOnlyCollection<string> provenFaulty)
    {
        using var still = peers.HoldStill();
        // Restore quarantines first, so that they get slots in the isolation budget before the open circuits do.
        foreach (var peer in provenFaulty)
        {
            budget.RecordEvidence(peer);
            peers.Find(peer)?.Quarantine();
        }
        foreach (var (peer, circuit) in open)
        {
            var record = new CircuitRecord(Circuit.Restore(circuit, clock.Now), default, OutageRecord.Empty);
            if (peers.Find(peer) is { } gate)
                gate.Recall(record);
            else
                peers.Records.Keep(peer, record, clock.Now);
        }
    }

    /// <summary>Starts the persistence package, if the settings ask for it.</summary>
    /// <exception cref="CretoConfigurationException">The package is missing, or refuses the settings.</exception>
    public static void Keep(IExtension circuits, MemorySettings settings)
    {
        if (!settings.IsOn)
            return;
        if (Type.GetType(Keeper) is not { } keeper)
        {
            var (key, value) = settings.Directory.Length > 0
                ? ("directory", settings.Directory)
                : ("snapshot-store", settings.SnapshotStore);
            throw new CretoConfigurationException(ConfigurationProblem.OfValue(
                ConfigurationOrigin.Unknown, $"creto.memory.{key}", value,
                "no value, unless the program has the package CretoAkka.Persistence"));
        }
        keeper.GetMethod("Start")!.Invoke(
            null, System.Reflection.BindingFlags.DoNotWrapExceptions, null, [circuits, settings], null);
    }
}
