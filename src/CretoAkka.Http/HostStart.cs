using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace CretoAkka;

/// <summary>Tells <see cref="HostCircuits"/> that the host starts. The package for gRPC compiles this too.</summary>
internal sealed class HostStart(HostCircuits circuits) : IHostedLifecycleService
{
    /// <summary>Registers <see cref="HostCircuits"/> and this service, unless they are registered.</summary>
    public static void AddTo(IServiceCollection services)
    {
        services.TryAddSingleton(provider => new HostCircuits(provider, mayWait: !IsCreatedByHost(services)));
        services.AddHostedService<HostStart>();
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        circuits.OnHostStarting();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // An actor system that nothing has needed yet may use a client when it is created.
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        circuits.TryResolve();
        return Task.CompletedTask;
    }

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static bool IsCreatedByHost(IServiceCollection services) =>
        services.Any(static service => service.ServiceType == typeof(IHost))
        && services.Any(static service => service.ImplementationInstance is null
            && (service.ServiceType == typeof(ActorSystem) || service.ServiceType == typeof(PeerCircuits)));
}
