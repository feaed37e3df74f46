using Akka.Actor;
using Akka.Event;
using CretoAkka.Channels.Shutdown;
using CretoAkka.Configuration;

namespace CretoAkka.Persistence;

/// <summary>
/// Persists quarantines and open circuits across restarts. A program normally does not call this class: if it
/// references this package and configures <c>creto.memory</c>, the circuits start the persistence themselves.
/// </summary>
public static class CircuitMemory
{
    // How long a node that stops waits for its last snapshot.
    private static readonly TimeSpan SaveTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Restores the state that the previous process stored, and stores each change from now on. Call this method once,
    /// and only if you provide the settings in code instead of in <c>creto.memory</c>.
    /// </summary>
    /// <remarks>
    /// Blocks until the stored state has been applied, or until <see cref="MemorySettings.RestoreTimeout"/> has passed.
    /// </remarks>
    /// <param name="circuits">The circuits whose state is restored and stored.</param>
    /// <param name="settings">Where to store the state.</param>
    /// <exception cref="CretoConfigurationException">
    /// The store is not durable, or the directory cannot be used.
    /// </exception>
    public static void Start(PeerCircuits circuits, MemorySettings settings)
    {
        ArgumentNullException.ThrowIfNull(circuits);
        ArgumentNullException.ThrowIfNull(settings);
        var system = (ExtendedActorSystem)circuits.ActorSystem;
        var name = circuits.Instance.Length == 0 ? "creto-memory" : $"creto-memory-{circuits.Instance}";
        var store = SnapshotStores.Start(system, settings, $"store-of-{name}");
        var restoration = new Restoration();
        var memory = system.SystemActorOf(
            MemoryActor.Props(circuits.Parts.Memory, store, $"{circuits.Self}/{name}", TimeOf(system), restoration),
            name);
        ShutdownTasks.Get(system).Add(phase => phase.Ask(memory, new MemoryActor.SaveNow(), SaveTimeout));
        if (!restoration.Wait(settings.RestoreTimeout))
            system.Log.Error(
                "The stored circuits are not loaded after {Timeout}. Until they are, quarantined peers get messages "
                + "and nothing is stored. Repair the store, or raise creto.memory.restore-timeout. Reason: {Reason}",
                settings.RestoreTimeout, restoration.Obstacle);
    }

    private static TimeProvider TimeOf(ActorSystem system) =>
        system.Settings.Setup.Get<PeerCircuitsSetup>() is { HasValue: true, Value: var setup }
            ? setup.Time
            : TimeProvider.System;
}
