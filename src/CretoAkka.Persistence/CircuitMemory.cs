using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Sessions;

namespace CretoAkka.Persistence;

/// <summary>
/// Keeps quarantines and open circuits over restarts. A program only needs this package and the section
/// <c>creto.memory</c>: then the circuits call this class themselves.
/// </summary>
public static class CircuitMemory
{
    /// <summary>
    /// Restores what the last process stored, and stores each change from now on. Call it once, and only for settings
    /// that are not in <c>creto.memory</c>.
    /// </summary>
    /// <remarks>
    /// Returns when the stored state is in force, or after <see cref="MemorySettings.RestoreTimeout"/>.
    /// </remarks>
    /// <param name="circuits">The circuits.</param>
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
            MemoryActor.Props(circuits.Memory, store, $"{circuits.Self}/{name}", TimeOf(system), restoration), name);
        ShutdownTasks.Get(system).Add(phase => phase.Ask(memory, MemoryActor.SaveNow.Instance));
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
