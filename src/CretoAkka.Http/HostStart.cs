using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Http;

/// <summary>Tells <see cref="HostCircuits"/> that the host has started. The gRPC package compiles this too.</summary>
internal sealed class HostStart(HostCircuits circuits) : IHostedLifecycleService
{
    // The service that AddAkka registers. This package does not depend on Akka.Hosting, so it knows only the name.
    private const string AkkaHosting = "Akka.Hosting.AkkaConfigurationBuilder";

    /// <summary>Registers <see cref="HostCircuits"/> and this service, unless they are registered.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton(provider => new HostCircuits(
            provider,
            mayWait: !HasHostAndFactory(services),
            isStartedByHost: services.Any(static service => service.ServiceType.FullName == AkkaHosting),
            hasOwnService: services.Any(static service => service.ServiceType == typeof(PeerCircuits)
                && !ReferenceEquals(service.ImplementationFactory, HostCircuits.OfSystem))));
        services.AddHostedService<HostStart>();
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        circuits.OnHostStarted();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static bool HasHostAndFactory(IServiceCollection services) =>
        services.Any(static service => service.ServiceType == typeof(IHost))
        && services.Any(static service => service.ImplementationInstance is null
            && (service.ServiceType == typeof(ActorSystem) || service.ServiceType == typeof(PeerCircuits)));
}
