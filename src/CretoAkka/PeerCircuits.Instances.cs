using Akka.Actor;

namespace CretoAkka;

/// <content>The instances of one actor system: one without a name, and any number with a name.</content>
public sealed partial class PeerCircuits
{
    /// <summary>The name of this instance in <c>creto.instances</c>. Empty for the unnamed instance.</summary>
    public string Instance { get; }

    /// <summary>
    /// Returns the circuits of an actor system. The first call creates them from the section <c>creto</c> of the
    /// system's configuration.
    /// </summary>
    /// <param name="system">The actor system of this node.</param>
    /// <exception cref="Configuration.CretoConfigurationException">
    /// The settings are invalid. The exception lists every problem.
    /// </exception>
    public static PeerCircuits Get(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        return system.WithExtension<PeerCircuits, PeerCircuitsProvider>();
    }

    /// <summary>
    /// Returns a named instance of circuits. It has its own peers, queues, sessions and isolation budget, so that its
    /// traffic does not affect other instances.
    /// </summary>
    /// <remarks>
    /// The first call creates the instance from the section <c>creto</c>, overridden by <c>creto.instances."name"</c>.
    /// Its sessions connect to the instance of the same name on other nodes, so create the instance there too.
    /// </remarks>
    /// <param name="system">The actor system of this node.</param>
    /// <param name="instance">The name of the instance. Empty for the unnamed instance.</param>
    /// <exception cref="Configuration.CretoConfigurationException">
    /// The settings are invalid. The exception lists every problem.
    /// </exception>
    /// <exception cref="ArgumentException">The settings have no instance of that name.</exception>
    public static PeerCircuits Get(ActorSystem system, string instance)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(instance);
        return instance.Length == 0
            ? Get(system)
            : system.WithExtension<NamedCircuits, NamedCircuitsProvider>().Get(instance);
    }

    /// <summary>
    /// Returns the existing instances of an actor system: first the unnamed instance, then the others ordered by name.
    /// Does not create an instance.
    /// </summary>
    /// <param name="system">The actor system of this node.</param>
    public static IReadOnlyList<PeerCircuits> FindAll(ActorSystem system)
    {
        ArgumentNullException.ThrowIfNull(system);
        var named = system.HasExtension<NamedCircuits>() ? system.GetExtension<NamedCircuits>().Existing() : [];
        return Find(system) is { } unnamed ? [unnamed, .. named] : [.. named];
    }

    /// <summary>
    /// Returns an existing instance, or null if it has not been created. Does not create an instance.
    /// </summary>
    /// <param name="system">The actor system of this node.</param>
    /// <param name="instance">The name of the instance. Empty for the unnamed instance.</param>
    public static PeerCircuits? Find(ActorSystem system, string instance = "")
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(instance);
        try
        {
            if (instance.Length > 0)
                return system.HasExtension<NamedCircuits>()
                    ? system.GetExtension<NamedCircuits>().Find(instance)
                    : null;
            return system.HasExtension<PeerCircuits>() ? system.GetExtension<PeerCircuits>() : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // Creating the extension failed earlier, and Akka rethrows that error.
        }
    }
}
