using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Persistence.Journal;
using Akka.Persistence.Snapshot;
using CretoAkka.Configuration;

namespace CretoAkka.Persistence;

/// <summary>Starts the snapshot store that the settings name.</summary>
internal static class SnapshotStores
{
    private const string Stores = "akka.persistence.snapshot-store";

    // Disables the store's own circuit breaker. MemoryActor has its own back-off, and an open breaker would refuse the
    // last save at shutdown.
    private static readonly Config NoBreaker = FormattableString.Invariant(
        $"circuit-breaker.max-failures = {int.MaxValue}");

    /// <summary>Returns the actor of a snapshot store for one instance of circuits.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="settings">The settings that choose the store.</param>
    /// <param name="name">The name of the store's actor, or of its private plugin section.</param>
    /// <exception cref="CretoConfigurationException">
    /// The store is not durable, or the directory cannot be used.
    /// </exception>
    public static IActorRef Start(ExtendedActorSystem system, MemorySettings settings, string name)
    {
        if (settings.SnapshotStore is not { Length: > 0 } plugin)
            return InDirectory(system, "creto.memory.directory", settings.Directory, name);

        var persistence = Akka.Persistence.Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        var type = Type.GetType(config.GetString($"{plugin}.class", "")) ?? throw Wrong(
            "creto.memory.snapshot-store", plugin,
            "the path of a snapshot store in the configuration of Akka.Persistence, whose package this program has");
        if (type.IsAssignableTo(typeof(MemorySnapshotStore)) || type == typeof(NoSnapshotStore))
            throw Wrong(
                "creto.memory.snapshot-store", plugin, "a store that outlives the process: this one keeps nothing");
        // Akka's local store is replaced by a DirectoryStore in the same directory. The local store always takes its
        // directory from local.dir, even if it is configured under another plugin path.
        if (type == typeof(LocalSnapshotStore))
            return InDirectory(system, $"{Stores}.local.dir", config.GetString($"{Stores}.local.dir"), name);
        // A proxy is used directly, not as a private copy like the stores below, because it works only under its own
        // plugin path. A copy would not help anyway: the circuit breaker belongs to the store behind the proxy.
        if (type == typeof(PersistencePluginProxy))
            return persistence.SnapshotStoreFor(plugin);

        // Start a private copy of the store. A store has one circuit breaker for all its users, so failed saves of the
        // circuits could otherwise stop the application's persistent actors.
        var own = $"{Stores}.{name}";
        system.Settings.InjectTopLevelFallback(At(own, NoBreaker.WithFallback(config.GetConfig(plugin))));
        return persistence.SnapshotStoreFor(own);
    }

    private static IActorRef InDirectory(ExtendedActorSystem system, string key, string directory, string name)
    {
        try
        {
            var full = Directory.CreateDirectory(directory).FullName;
            var probe = Path.Combine(full, $".writable-{Path.GetRandomFileName()}");
            File.WriteAllBytes(probe, []);
            File.Delete(probe);
            return system.SystemActorOf(DirectoryStore.Props(full), name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Wrong(key, directory, $"a directory that this process can write to: {e.Message}");
        }
    }

    private static Config At(string path, Config section)
    {
        var value = section.Root;
        foreach (var key in path.Split('.').Reverse())
        {
            var outer = new HoconObject { Items = { [key] = value } };
            value = new HoconValue();
            value.AppendValue(outer);
        }
        return new Config(new HoconRoot(value));
    }

    private static CretoConfigurationException Wrong(string key, string value, string expected) =>
        new(ConfigurationProblem.OfValue(ConfigurationOrigin.Unknown, key, value, expected));
}
