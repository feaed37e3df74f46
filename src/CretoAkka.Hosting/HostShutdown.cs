using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Actor.Setup;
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
/// <c>WhenTerminated</c>. So the actor system stops at the latest after the host's <c>ShutdownTimeout</c>. After a
/// signal it waits only half of that time, because the process is killed if it takes too long.
/// </remarks>
internal sealed class HostShutdown : IExtension
{
    private const string Hook = "akka.coordinated-shutdown.run-by-clr-shutdown-hook";

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private readonly ActorSystem _system;
    private readonly TimeSpan _timeout;
    private readonly CancellationToken _stopping;

    private HostShutdown(ActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver;
        (_system, _timeout) = (system, TimeoutOf(services));
        _stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None;
    }

    /// <summary>Replaces Akka's handling of signals, unless the application has turned that on or off itself.</summary>
    public static void AddTo(AkkaConfigurationBuilder builder)
    {
        var ours = ConfigurationFactory.ParseString($"{Hook} = off");
        // An extension starts with the actor system. A callback of the builder could wait behind the application's.
        builder.AddHocon(ours, HoconAddMode.Append).AddSetup(new DefaultHook(ours)).WithExtension<Provider>();
    }

    // HostOptions is not among the abstractions. A reference to its package would force our version on every host.
    private static TimeSpan TimeoutOf(IDependencyResolver services) =>
        Type.GetType("Microsoft.Extensions.Hosting.HostOptions, Microsoft.Extensions.Hosting") is { } type
        && services.GetService(typeof(IOptions<>).MakeGenericType(type)) is IOptions<object> options
        && type.GetProperty("ShutdownTimeout")?.GetValue(options.Value) is TimeSpan timeout
        && timeout.TotalMilliseconds is >= 0 and <= int.MaxValue
            ? timeout
            : DefaultTimeout;

    private void Start()
    {
        _stopping.Register(() => After(_timeout, () => Stop(_timeout, "its ShutdownTimeout")));
        foreach (var signal in (PosixSignal[])[PosixSignal.SIGTERM, PosixSignal.SIGINT])
            _system.RegisterOnTermination(PosixSignalRegistration.Create(signal, OnSignal).Dispose);
        // Akka's hook also covers Environment.Exit and the end of Main, which the host does not see.
        AppDomain.CurrentDomain.ProcessExit += StopAtExit;
        _system.RegisterOnTermination(() => AppDomain.CurrentDomain.ProcessExit -= StopAtExit);
    }

    // A program may go on serving after a signal, so the time counts from when its host begins to stop.
    private void OnSignal(PosixSignalContext context) => _stopping.Register(
        () => After(_timeout / 2, () => Stop(_timeout / 2, "half of its ShutdownTimeout, after a signal")));

    private void StopAtExit(object? sender, EventArgs e) =>
        Task.WaitAny([CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance)], _timeout);

    private void After(TimeSpan delay, Action action)
    {
        try
        {
            _system.Scheduler.Advanced.ScheduleOnce(delay, action);
        }
        catch (SchedulerException)
        {
            // The actor system has terminated first.
        }
    }

    private void Stop(TimeSpan waited, string deadline)
    {
        var shutdown = CoordinatedShutdown.Get(_system);
        if (shutdown.ShutdownReason is not null)
            return;
        _system.Log.Warning(
            "The host has been stopping for {Time}, {Deadline}, so the actor system stops now. Await the host's "
            + "RunAsync, and end long requests on ApplicationStopping or raise that timeout. An infinite one counts as "
            + "30 s",
            waited, deadline);
        _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    /// <summary>Akka creates this class by its name.</summary>
    internal sealed class Provider : ExtensionIdProvider<HostShutdown>
    {
        /// <inheritdoc/>
        public override HostShutdown CreateExtension(ExtendedActorSystem system)
        {
            var shutdown = new HostShutdown(system);
            if (system.Settings.Setup.Get<DefaultHook>() is { HasValue: true } hook && hook.Value.AppliesTo(system))
                shutdown.Start();
            return shutdown;
        }
    }

    private sealed class DefaultHook(Config ours) : Setup
    {
        // A value that the application wrote is another object, even if it is "off" too.
        public bool AppliesTo(ActorSystem system) =>
            ReferenceEquals(system.Settings.Config.GetValue(Hook)?.Values[0], ours.GetValue(Hook).Values[0]);
    }
}
