using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http;
using Microsoft.Extensions.Options;

namespace CretoAkka.Http;

/// <summary>Supplies the clients through which a host sends its health checks. Thread-safe.</summary>
/// <remarks>
/// A check usually shares the connections of the application's client. But a gRPC channel takes over the connections of
/// its handler: no other request can open one, and the channel cannot be created if a request has come first. So the
/// checks of a gRPC client get a second set of its handlers. Like the channel, they keep it for good.
/// </remarks>
/// <param name="services">The root services of the host.</param>
/// <param name="registered">The registrations of those services.</param>
internal sealed class CheckClients(IServiceProvider services, IServiceCollection registered)
{
    // This package does not depend on gRPC, so it knows these options only by their name.
    private const string GrpcOptions = "Grpc.Net.ClientFactory.GrpcClientFactoryOptions";

    private readonly ConcurrentDictionary<string, HttpMessageHandler?> _ownHandlers = new(StringComparer.Ordinal);
    private readonly IHttpClientFactory _factory = services.GetRequiredService<IHttpClientFactory>();

    /// <summary>Creates a client for one check.</summary>
    public HttpClient Create(string name) => _ownHandlers.GetOrAdd(name, BuildIfGrpc) is { } own
        ? new(own, disposeHandler: false)
        : _factory.CreateClient(name);

    private static string? GrpcClientOf(ServiceDescriptor service) =>
        service is { ServiceType.GenericTypeArguments: [{ FullName: GrpcOptions }], ImplementationInstance: { } setup }
            ? setup.GetType().GetProperty(nameof(ConfigureNamedOptions<>.Name))?.GetValue(setup) as string
            : null;

    private HttpMessageHandler? BuildIfGrpc(string name)
    {
        if (!registered.Any(service => GrpcClientOf(service) == name))
            return null;
        var options = services.GetRequiredService<IOptionsMonitor<HttpClientFactoryOptions>>().Get(name);
        var builder = services.CreateScope().ServiceProvider.GetRequiredService<HttpMessageHandlerBuilder>();
        builder.Name = name;
        var configure = services.GetServices<IHttpMessageHandlerBuilderFilter>().Reverse()
            .Aggregate(AddHandlers, static (next, filter) => filter.Configure(next));
        configure(builder);
        return builder.Build();

        void AddHandlers(HttpMessageHandlerBuilder client)
        {
            foreach (var add in options.HttpMessageHandlerBuilderActions)
                add(client);
        }
    }
}
