using Akka.Actor;
using CretoAkka.Hosting.Health;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Hosting;

/// <summary>Adds the state of the circuits to the health checks of a host.</summary>
public static class CircuitHealthExtensions
{
    /// <summary>
    /// Adds a readiness check that reports the state of the circuits and lists each peer with its state.
    /// </summary>
    /// <param name="builder">The health checks of the host.</param>
    /// <param name="name">The name of this check.</param>
    /// <param name="instance">The instance of circuits to check. An empty string selects the unnamed instance.</param>
    /// <param name="tags">
    /// Tags by which to select the check, such as <c>ready</c>. Do not use it as a liveness check, because restarting
    /// this node does not repair a peer.
    /// </param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <remarks>
    /// <para>Healthy: all circuits are closed, and no peer is suspected. Clients do not count.</para>
    /// <para>
    /// Degraded: circuits are open or peers are suspected, but the protocol tolerates it, or no members are declared.
    /// </para>
    /// <para>
    /// Unhealthy: more members are cut off than the protocol tolerates; this node cannot reach a quorum, or seems to be
    /// isolated itself; its target actor is stuck; it is not in the Akka.Cluster that supplies its peers; the circuits
    /// have not started, or the actor system is not running.
    /// </para>
    /// </remarks>
    public static IHealthChecksBuilder AddCircuitBreakers(
        this IHealthChecksBuilder builder,
        string name = "circuit-breakers",
        string instance = "",
        IEnumerable<string>? tags = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name,
            services => new CircuitHealthCheck(services.GetService<ActorSystem>(), instance),
            failureStatus: null,
            tags));
    }

    /// <summary>
    /// Adds a check that says whether a rolling restart may stop the next node. It reports as
    /// <see cref="AddCircuitBreakers"/> does, but leaves out the peers that get only calls and are no members.
    /// </summary>
    /// <param name="builder">The health checks of the host.</param>
    /// <param name="name">The name of this check, by which an endpoint selects it.</param>
    /// <param name="instance">The instance of circuits to check. An empty string selects the unnamed instance.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    public static IHealthChecksBuilder AddRestartCheck(
        this IHealthChecksBuilder builder, string name = "restart", string instance = "")
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.Add(new HealthCheckRegistration(
            name,
            services => new CircuitHealthCheck(services.GetService<ActorSystem>(), instance, countsServices: false),
            failureStatus: null,
            tags: null));
    }
}
