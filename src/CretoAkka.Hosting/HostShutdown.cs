using Akka.Actor;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace CretoAkka.Hosting;

/// <summary>Lets the host decide when the actor system stops, so that running requests can still use it.</summary>
/// <remarks>
/// A host may never get to the actor system: a request can be endless, or the program only awaits
/// <c>WhenTerminated</c>. So the actor system stops at the latest after half of the host's <c>ShutdownTimeout</c>.
/// A timeout that is infinite, or too long for a timer, counts as the default one.
/// </remarks>
internal static class HostShutdown
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        var ours = ConfigurationFactory.ParseString($"{Hook} = off");
        builder.AddHocon(ours, HoconAddMode.Append).AddStartup((system, _) =>
        {
            var services = DependencyResolver.For(system).Resolver;
            var timeout = TimeoutOf(services);
            services.GetService<IHostApplicationLifetime>()?.ApplicationStopping
                .Register(() => StopAfter(system, timeout / 2));
            // An "off" that the user wrote is another object.
            if (ReferenceEquals(system.Settings.Config.GetValue(Hook)?.Values[0], ours.GetValue(Hook).Values[0]))
                StopAtExit(system, timeout);
        });
    }

    // Akka's hook also covers Environment.Exit and the end of Main, which the host does not see.
    private static void StopAtExit(ActorSystem system, TimeSpan timeout)
    {
        EventHandler stop = (_, _) =>
            Task.WaitAny([CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance)], timeout);
        AppDomain.CurrentDomain.ProcessExit += stop;
        system.RegisterOnTermination(() => AppDomain.CurrentDomain.ProcessExit -= stop);
    }

    // HostOptions is not among the abstractions. A reference to its package would force our version on every host.
    private static TimeSpan TimeoutOf(IDependencyResolver services) =>
        Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting") is { } type
        && services.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
        && type.GetProperty("ShutdownTimeout")?.GetValue(options.Value) is TimeSpan timeout
        && timeout.TotalMilliseconds is >= 0 and <= int.MaxValue
            ? timeout
            : DefaultTimeout;

    private static void StopAfter(ActorSystem system, TimeSpan delay)
    {
        try
        {
            system.Scheduler.Advanced.ScheduleOnce(delay, () => Stop(system, delay));
        }
        catch (SchedulerException)
        {
            // The actor system has terminated first.
        }
    }

    private static void Stop(ActorSystem system, TimeSpan waited)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        if (shutdown.ShutdownReason is not null)
            return;
        system.Log.Warning(
            "The host has been stopping for {Time}, half of its ShutdownTimeout, so the actor system stops now. Await "
            + "the host's RunAsync, and end long requests on ApplicationStopping or raise that timeout",
            waited);
        _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
    }
}
