using Akka.Actor;
using CretoAkka.Peers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Http;

namespace CretoAkka.Http;

/// <summary>
/// Connects a host's HTTP clients and server to its circuits. The methods use the <see cref="PeerCircuits"/> service if
/// it is registered, and otherwise the circuits of the <see cref="ActorSystem"/> service.
/// </summary>
public static class PeerCircuitHttpExtensions
{
    /// <summary>Adds a <see cref="PeerCircuitHandler"/> to a client.</summary>
    /// <param name="builder">The builder of the client.</param>
    /// <param name="configure">Sets options. If null, the defaults apply.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <exception cref="ArgumentException">An option is not valid.</exception>
    /// <example>
    /// <code>
    /// var builder = WebApplication.CreateBuilder();
    /// builder.Services.AddAkka("node", akka => akka.WithCircuitBreakers()); // CretoAkka.Hosting
    /// builder.Services.AddHttpClient("peers").AddPeerCircuitHandler(options => options.HealthCheckPath = "/health");
    /// </code>
    /// </example>
    public static IHttpClientBuilder AddPeerCircuitHandler(
        this IHttpClientBuilder builder, Action<PeerCircuitHandlerOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var options = new PeerCircuitHandlerOptions();
        configure?.Invoke(options);
        options.Validate(nameof(configure));
        HostStart.AddTo(builder.Services);
        builder.Services.TryAddSingleton(services => new CheckClients(services, builder.Services));
        if (!builder.Services.Any(static service => service.ImplementationType == typeof(CheckLogFilter)))
            builder.Services.Insert(0, ServiceDescriptor.Singleton<IHttpMessageHandlerBuilderFilter, CheckLogFilter>());
        var registration = new HandlerRegistration(options, builder.Name);
        builder.Services.Configure<HttpClientFactoryOptions>(
            builder.Name, client => client.HttpMessageHandlerBuilderActions.Add(registration.AddHandler));
        builder.Services.PostConfigure<HttpClientFactoryOptions>(
            builder.Name, static client => client.HttpMessageHandlerBuilderActions.Add(RequestWitness.AddTo));
        return builder;
    }

    /// <summary>
    /// Reports each incoming request from a peer to the circuits, so that an open circuit probes the peer soon.
    /// </summary>
    /// <remarks>
    /// A request is only a hint, see <see cref="PeerCircuits.Hint"/>. It does not count as a success and does not add a
    /// peer. A client that falsely claims a peer's name can therefore cause nothing worse than an early probe.
    /// </remarks>
    /// <param name="app">The application. Call this before the middleware that answers the peers.</param>
    /// <param name="peerOf">
    /// Returns the name of the peer that sent a request, or null. The default reads the name that the peer's
    /// <see cref="PeerCircuitHandler"/> sent: its <c>creto.node</c>.
    /// </param>
    /// <returns>The same <paramref name="app"/>.</returns>
    /// <exception cref="InvalidOperationException">The host has no circuits.</exception>
    public static IApplicationBuilder UsePeerHints(
        this IApplicationBuilder app, Func<HttpContext, string?>? peerOf = null)
    {
        ArgumentNullException.ThrowIfNull(app);
        var (circuits, read) = (HostCircuits.Of(app.ApplicationServices), peerOf ?? PeerHeader.Read);
        return app.Use(next => context =>
        {
            if (read(context) is { Length: > 0 and <= PeerId.MaxLength } peer)
                circuits?.Hint(peer, PeerHint.MayBeBack);
            return next(context);
        });
    }
}
