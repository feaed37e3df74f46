using Akka.Actor;
using Akka.Hosting;

namespace CretoAkka.Testing;

/// <summary>Gives virtual time to an actor system that Akka.Hosting builds.</summary>
public static class VirtualCircuitsHostingExtensions
{
    /// <summary>
    /// Does for a builder what <see cref="VirtualCircuits.Setup"/> does for <c>ActorSystem.Create</c>. Then
    /// <see cref="VirtualCircuits.Of"/> controls the time of the actor system.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <remarks>
    /// Call this method after you have added a <see cref="PeerCircuitsSetup"/> of your own. It keeps all of that setup
    /// but its clock.
    /// </remarks>
    public static AkkaConfigurationBuilder WithVirtualTime(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var time = new VirtualTime();
        var setup = builder.Setups.OfType<PeerCircuitsSetup>().LastOrDefault() ?? new();
        builder.Setups.RemoveWhere(static other => other is PeerCircuitsSetup);
        return builder
            .AddSetup(setup.With(time))
            .AddHocon(VirtualCircuits.Scheduler, HoconAddMode.Prepend)
            .WithActors((ActorSystem system, IActorRegistry _) => time.Follow(system));
    }
}
