using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace CretoAkka.Hosting;

/// <summary>Adds the circuits to the services of a host.</summary>
public static class PeerCircuitsServiceExtensions
{
    /// <summary>
    /// Registers the <see cref="PeerCircuits"/> of the host's actor system as a singleton, unless the application has
    /// already registered that service.
    /// </summary>
    /// <param name="services">The services of a host that also calls <c>AddAkka</c>.</param>
    /// <returns>The same <paramref name="services"/>.</returns>
    public static IServiceCollection AddPeerCircuits(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.TryAddSingleton(HostCircuits.OfSystem);
        return services;
    }
}
