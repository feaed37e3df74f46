using CretoAkka.Http;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Grpc;

/// <summary>
/// Connects a host's gRPC clients to its circuits: the <see cref="PeerCircuits"/> service if it is registered, and
/// otherwise the circuits of the <c>ActorSystem</c> service.
/// </summary>
public static class PeerCircuitGrpcExtensions
{
    /// <summary>Adds a <see cref="PeerCircuitInterceptor"/> to a client. Add it after all other interceptors.</summary>
    /// <param name="builder">The builder that <c>AddGrpcClient</c> returned.</param>
    /// <param name="peer">The name of the peer that the client calls.</param>
    /// <param name="configure">Sets options. If null, the defaults apply.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <exception cref="ArgumentException">The name is empty, or an option is not valid.</exception>
    public static IHttpClientBuilder AddPeerCircuitInterceptor(
        this IHttpClientBuilder builder, PeerId peer, Action<PeerCircuitInterceptorOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(peer.Value, nameof(peer));
        var options = new PeerCircuitInterceptorOptions();
        configure?.Invoke(options);
        HostStart.AddTo(builder.Services);
        return builder.AddInterceptor(
            services => new HostInterceptor(services.GetRequiredService<HostCircuits>(), peer, options));
    }
}
