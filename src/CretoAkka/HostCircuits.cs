using Akka.Actor;

namespace CretoAkka;

/// <summary>
/// Finds the circuits of a host: the <see cref="PeerCircuits"/> service if it is registered, and otherwise the circuits
/// of the <see cref="ActorSystem"/> service.
/// </summary>
internal static class HostCircuits
{
    /// <summary>Returns the circuits, or null if the actor system has begun to stop before they were created.</summary>
    /// <exception cref="InvalidOperationException">The host has neither service.</exception>
    public static PeerCircuits? Of(IServiceProvider services)
    {
        try
        {
            return services.GetService(typeof(PeerCircuits)) as PeerCircuits
                ?? PeerCircuits.Get(SystemOf(services) ?? throw new InvalidOperationException(
                    "The host has no circuits. Register an ActorSystem, for example with AddAkka, or a PeerCircuits."));
        }
        catch (Exception) when (SystemOf(services) is { } system && IsStopping(system))
        {
            return null;
        }
    }

    private static ActorSystem? SystemOf(IServiceProvider services) =>
        services.GetService(typeof(ActorSystem)) as ActorSystem;

    private static bool IsStopping(ActorSystem system) =>
        system.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(system).ShutdownReason is not null;
}
