using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Setup;

namespace CretoAkka.Configuration;

/// <summary>
/// The instances of circuits that will take their peers or members from a cluster. They are not ready from their start
/// on, although their sensor starts later.
/// </summary>
internal sealed class ExpectedSensors(ImmutableHashSet<string> instances) : Setup
{
    /// <summary>The names of the instances.</summary>
    public ImmutableHashSet<string> Instances => instances;

    /// <summary>Returns whether an actor system was set up with a sensor for an instance.</summary>
    public static bool Has(ActorSystem system, string instance) =>
        system.Settings.Setup.Get<ExpectedSensors>() is { HasValue: true } setup
        && setup.Value.Instances.Contains(instance);
}
