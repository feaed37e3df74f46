using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;

namespace CretoAkka.Configuration;

/// <summary>Starts a node at the address that the list of peers has for it.</summary>
internal static class ListedNode
{
    private const string Node = "creto.node";
    private const string Peers = "creto.circuit-breaker.peers";
    private const string Tcp = "akka.remote.dot-netty.tcp";

    /// <inheritdoc cref="CretoConfiguration.CreateNode"/>
    public static ActorSystem Create(CretoConfiguration shared, string name, Setup[] setups)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(setups);
        if (setups.Any(setup => setup is BootstrapSetup))
            throw Replaces("A BootstrapSetup");
        var named = shared.WithDefault(Node, name);
        var listed = AddressOf(name, named.ToSettings());
        var own = ListeningAt(listed, named);
        own.CheckAkka();
        var config = own.ToConfig();
        if (setups.OfType<IKeySetup>().LastOrDefault() is { HasKeys: true })
            config = RemoteProtection.Above(config).WithFallback(config);
        var bootstrap = BootstrapSetup.Create().WithConfig(config);
        var system = Listen(listed, ActorSystemSetup.Create([bootstrap, new Name(name), .. setups]));
        try
        {
            // Akka.Remote drops the messages for any other address.
            if (((ExtendedActorSystem)system).Provider.DefaultAddress is var actual && actual != listed)
                throw Refusal(
                    $"{Peers}.{name}.address", $"{listed}",
                    $"{actual}, the address that the section akka gives this node. Correct one of the two");
            system.RegisterExtension(new PeerCircuitsProvider());
            return system;
        }
        catch
        {
            system.Dispose();
            throw;
        }
    }

    /// <summary>Throws if the node has taken its address from a configuration that the setup would replace.</summary>
    public static void RefuseSettingsInCode(ActorSystem system, CretoSettings? settings)
    {
        if (settings is not null && system.Settings.Setup.Get<Name>().HasValue)
            throw Replaces("PeerCircuitsSetup.Settings");
    }

    /// <summary>Gives reloaded settings the name that the node was created with, unless they have a name.</summary>
    public static CretoSettings KeepName(ActorSystem system, CretoSettings settings) =>
        settings.Node is "" && system.Settings.Setup.Get<Name>() is { HasValue: true } name
            ? settings with { Node = name.Value.Text }
            : settings;

    // Akka wraps the cause in five AggregateExceptions. The outer type stays, because a program may catch it.
    private static ActorSystem Listen(Address address, ActorSystemSetup setup)
    {
        try
        {
            return ActorSystem.Create(address.System, setup);
        }
        catch (AggregateException nested) when (SocketErrorIn(nested) is { } cause)
        {
            throw new AggregateException(
                $"This node cannot listen at {address}. Free the port, or correct the address in {Peers}.", cause);
        }
    }

    private static SocketException? SocketErrorIn(Exception? error) =>
        error is null ? null : error as SocketException ?? SocketErrorIn(error.InnerException);

    private static Address AddressOf(string name, CretoSettings settings)
    {
        if (settings.Node != name)
            throw Refusal(Node, settings.Node, $"{name}, the name that CreateNode was given");
        var listed = settings.SortedPeers.Where(peer => RemoteAddress(peer) is not null).Select(peer => $"{peer}");
        return RemoteAddress(name) ?? throw Refusal(
            Node, name,
            $"a name with a remote address in {Peers}: {string.Join(", ", listed.DefaultIfEmpty("there is none"))}");

        Address? RemoteAddress(PeerId peer) =>
            settings.For(peer).Address is { } path && ActorPath.Parse(path).Address is { Host: not null } address
                ? address
                : null;
    }

    /// <summary>Adds the defaults with which Akka.Remote listens at an address.</summary>
    internal static CretoConfiguration ListeningAt(Address address, CretoConfiguration configuration)
    {
        var host = address.Host!.Trim('[', ']');
        var listening = configuration.WithDefault("akka.actor.provider", "remote")
            .WithDefault($"{Tcp}.hostname", host)
            .WithDefault($"{Tcp}.port", FormattableString.Invariant($"{address.Port}"));
        return listening.ToConfig().GetString($"{Tcp}.hostname") is "0.0.0.0" or "::" or "[::]"
            ? listening.WithDefault($"{Tcp}.public-hostname", host)
            : listening;
    }

    private static ArgumentException Replaces(string setup, string parameter = "setups") => new(
        $"{setup} would replace this configuration. Add those settings with WithConfig or WithText instead.",
        parameter);

    private static CretoConfigurationException Refusal(string key, string value, string expected) =>
        new(ConfigurationProblem.OfValue(new(nameof(CretoConfiguration.CreateNode)), key, value, expected));

    private sealed class Name(string text) : Setup
    {
        public string Text => text;
    }
}
