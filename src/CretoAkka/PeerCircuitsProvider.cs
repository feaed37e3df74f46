using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka;

/// <summary>
/// Creates the <see cref="PeerCircuits"/> of an actor system. You need this class only to start the circuits together
/// with the system; otherwise call <see cref="PeerCircuits.Get(ActorSystem)"/>.
/// </summary>
/// <remarks>
/// Add <c>"CretoAkka.PeerCircuitsProvider, CretoAkka"</c> to <c>akka.extensions</c>. The circuits then start with the
/// system, and invalid settings prevent its start.
/// </remarks>
public sealed class PeerCircuitsProvider : ExtensionIdProvider<PeerCircuits>
{
    /// <inheritdoc/>
    /// <exception cref="CretoConfigurationException">The settings are invalid.</exception>
    public override PeerCircuits CreateExtension(ExtendedActorSystem system)
    {
        var circuits = Make(system, instance: "");
        system.Settings.Setup.Get<CreationSetup>().OnSuccess(setup => setup.OnCreated(system, circuits));
        return circuits;
    }

    /// <summary>Creates an instance. An empty name means the unnamed instance.</summary>
    internal static PeerCircuits Make(ExtendedActorSystem system, string instance)
    {
        var setup = system.Settings.Setup.Get<PeerCircuitsSetup>().GetOrElse(new PeerCircuitsSetup());
        var source = new SettingsSource(system, setup.Settings, instance);
        return new(new(system, source.Read(), setup, instance, source));
    }
}

/// <summary>The named instances of circuits in one actor system. Thread-safe.</summary>
internal sealed class NamedCircuits(ExtendedActorSystem system) : IExtension
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, PeerCircuits> _instances = new(StringComparer.Ordinal);

    /// <summary>Returns the instance of that name. Creates it on the first call.</summary>
    public PeerCircuits Get(string instance)
    {
        lock (_lock)
        {
            if (!_instances.TryGetValue(instance, out var circuits))
                _instances[instance] = circuits = PeerCircuitsProvider.Make(system, instance);
            return circuits;
        }
    }

    /// <summary>Returns the instances that were created so far, ordered by name.</summary>
    public IReadOnlyList<PeerCircuits> Existing()
    {
        lock (_lock)
            return [.. _instances.Values.OrderBy(circuits => circuits.Instance, StringComparer.Ordinal)];
    }

    /// <summary>Returns the instance of that name, or null if it has not been created.</summary>
    public PeerCircuits? Find(string instance)
    {
        lock (_lock)
            return _instances.GetValueOrDefault(instance);
    }
}

/// <summary>Creates the <see cref="NamedCircuits"/> of an actor system.</summary>
internal sealed class NamedCircuitsProvider : ExtensionIdProvider<NamedCircuits>
{
    /// <inheritdoc/>
    public override NamedCircuits CreateExtension(ExtendedActorSystem system) => new(system);
}

/// <summary>
/// An event of a named instance of circuits, as it is published on the event stream. Events of the instance without a
/// name are published unwrapped. Immutable.
/// </summary>
/// <param name="Instance">The name of the instance: see <see cref="PeerCircuits.Instance"/>.</param>
/// <param name="Event">
/// The event: a <see cref="Circuits.CircuitProtocol.IEvent"/> or a <see cref="Quorums.QuorumProtocol.IEvent"/>.
/// </param>
public sealed record InstanceEvent(string Instance, object Event)
    : IPossiblyHarmful, INoSerializationVerificationNeeded;
