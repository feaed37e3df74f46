using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Configuration;
using CretoAkka.Hosting.Layers;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting;

/// <summary>Adds circuits to the actor system of a host.</summary>
public static class CircuitBreakerHostingExtensions
{
    private const string Root = "creto";

    /// <summary>
    /// Starts the circuits together with the actor system. They read their settings from HOCON;
    /// <paramref name="configure"/> overrides them.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="configure">Sets options. If null, the settings come from HOCON alone.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <remarks>
    /// <para>
    /// Call this method after <c>AddHocon</c> and <c>AddSetup</c>, because it completes the settings of Akka.Remote:
    /// it adds the defaults of <c>reference.conf</c>, and with signing keys also untrusted mode and the filter. The
    /// start warns of later HOCON that these overrule, and fails if <see cref="HoconAddMode.Replace"/> has discarded
    /// them. Call this method before <c>WithActors</c>, so that your actors find the circuits' supervisor in the
    /// registry, under the key <see cref="PeerSupervisor"/>.
    /// </para>
    /// <para>
    /// If a setting is wrong, the host fails to start with a <see cref="CretoConfigurationException"/> that holds one
    /// sentence for each problem.
    /// </para>
    /// <para>
    /// The host decides when the actor system stops, unless you write
    /// <c>akka.coordinated-shutdown.run-by-clr-shutdown-hook</c> yourself. With <c>on</c>, Akka stops as soon as a
    /// signal comes. With <c>off</c>, it waits for the host without a limit.
    /// </para>
    /// </remarks>
    /// <example>
    /// <code>
    /// var builder = Host.CreateApplicationBuilder();
    /// builder.Services.AddAkka("node", akka => akka.WithCircuitBreakers(
    ///     options => options.CircuitBreaker.FailureThreshold = 3));
    /// await builder.Build().RunAsync();
    /// </code>
    /// </example>
    public static AkkaConfigurationBuilder WithCircuitBreakers(
        this AkkaConfigurationBuilder builder, Action<CretoOptions>? configure = null) =>
        With(builder, section: null, configure);

    /// <inheritdoc cref="WithCircuitBreakers(AkkaConfigurationBuilder, Action{CretoOptions})"/>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="section">
    /// A section of .NET's configuration, such as <c>Configuration.GetSection("Creto")</c>, in which
    /// <c>Creto:CircuitBreaker:Timeout</c> sets <c>creto.circuit-breaker.timeout</c>. The section overrides HOCON, and
    /// the options set by <paramref name="configure"/> override the section. The section may be absent. When it
    /// changes, the running circuits apply the change, as with <see cref="AddCretoHoconFile"/>.
    /// </param>
    /// <param name="configure">Sets options that override the section and HOCON. May be null.</param>
    public static AkkaConfigurationBuilder WithCircuitBreakers(
        this AkkaConfigurationBuilder builder, IConfiguration section, Action<CretoOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(section);
        return With(builder, section, configure);
    }

    /// <summary>
    /// Starts a named instance of circuits in addition to the unnamed instance. The named instance inherits the
    /// settings of the unnamed instance, except those that <paramref name="configure"/> changes. See
    /// <see cref="PeerCircuits.Get(ActorSystem, string)"/>.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="instance">The name of the instance. It need not be listed in HOCON.</param>
    /// <param name="configure">Sets options for this instance only. May be null.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    public static AkkaConfigurationBuilder WithCircuitBreakers(
        this AkkaConfigurationBuilder builder, string instance, Action<CretoOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(instance);
        builder.WithCircuitBreakers();
        var options = new CretoOptions();
        configure?.Invoke(options);
        HostedSettings.Of(builder).Add($"{Root}.instances.{Key.Quote(instance)}", options);
        return builder.WithActors((system, _) => PeerCircuits.Get(system, instance));
    }

    /// <summary>
    /// Adds a HOCON file, and the files that it includes, to the configuration of the actor system. Unlike Akka's
    /// <c>AddHoconFile</c>, this method resolves <c>${?X}</c> correctly, from the configuration or the environment.
    /// Akka's method can lose the lines after such a reference.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The file's <c>creto</c> section overrides other HOCON. When the file changes, the running circuits apply the
    /// change as <see cref="PeerCircuits.ReloadSettings"/> does, and log what has changed. An invalid change is logged
    /// and leaves the current settings in force.
    /// </para>
    /// <para>
    /// Other sections are read only at startup. The file is not watched at all if <paramref name="mode"/> is not
    /// <see cref="HoconAddMode.Prepend"/>, or if the file has no <c>creto</c> section.
    /// </para>
    /// </remarks>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="path">The path of the HOCON file.</param>
    /// <param name="mode">Whether the file overrides the HOCON that was added to the builder earlier.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <exception cref="CretoConfigurationException">
    /// The file cannot be read, is not valid HOCON, or has a value that Akka cannot use.
    /// </exception>
    public static AkkaConfigurationBuilder AddCretoHoconFile(
        this AkkaConfigurationBuilder builder, string path, HoconAddMode mode = HoconAddMode.Prepend)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(path);
        var configuration = HostedFile.Load(path);
        var isWatched = mode == HoconAddMode.Prepend && configuration.ToOwnConfig().HasPath(Root);
        if (isWatched)
            HostedSettings.Of(builder).Add(path);
        else
            builder.AddStartup((system, _) => Warn(system, configuration));
        builder.AddHocon(configuration.ToOwnConfig(without: isWatched ? Root : null), mode);
        if (HostedSettings.Of(builder).StartsCircuits)
            Protect(builder); // The file may have replaced a list that held the filter.
        return builder;
    }

    private static void Warn(ActorSystem system, CretoConfiguration configuration)
    {
        foreach (var warning in configuration.FileWarnings())
            system.Log.Warning("{Warning}", warning.Sentence);
    }

    private static AkkaConfigurationBuilder With(
        AkkaConfigurationBuilder builder, IConfiguration? section, Action<CretoOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var settings = HostedSettings.Of(builder);
        if (!settings.StartsCircuits)
            Start(builder);
        settings.StartsCircuits = true;
        Protect(builder);
        if (section is not null)
            settings.Add(Root, section);
        if (configure is not null)
        {
            var options = new CretoOptions();
            configure(options);
            settings.Add(Root, options);
        }
        return builder;
    }

    private static void Protect(AkkaConfigurationBuilder builder)
    {
        if (builder.Setups.Any(setup => setup is PeerCircuitsSetup { Authenticator: not null }))
            HoconOrder.AddProtection(builder);
    }

    private static void Start(AkkaConfigurationBuilder builder)
    {
        // The circuits add the section creto themselves. Here its defaults would override HOCON that is appended later.
        HoconOrder.AddDefaults(builder, CretoConfiguration.Reference.ToConfigOf("akka"));
        HostShutdown.AddTo(builder);
        builder.AddSetup(new CreationSetup(static (system, circuits) =>
            DependencyResolver.For(system).Resolver.GetService<HostCircuits>()?.OnCreated(circuits)));
        builder.WithActors(static (system, registry) =>
            registry.Register<PeerSupervisor>(PeerCircuits.Get(system).Supervisor));
    }
}

/// <summary>
/// The key of the circuits' supervisor in the registry of Akka.Hosting. An actor that takes
/// <c>IRequiredActor&lt;PeerSupervisor&gt;</c> gets <see cref="PeerCircuits.Supervisor"/>, which handles the commands
/// of <see cref="Circuits.CircuitProtocol"/>.
/// </summary>
public sealed class PeerSupervisor
{
    private PeerSupervisor() { }
}
