using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using CretoAkka.Configuration;

namespace CretoAkka.Clustering;

/// <summary>Lets the circuits of a host follow its Akka.Cluster.</summary>
public static class ClusterSensorHostingExtensions
{
    private const string Roles = "akka.cluster.roles";

    /// <summary>
    /// Starts a <see cref="ClusterSensor"/> with the actor system, and adds the role that names this node in the
    /// cluster to its other roles.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="options">How a cluster node is mapped to a peer. Null uses the defaults.</param>
    /// <returns>The same <paramref name="builder"/>.</returns>
    /// <remarks>
    /// Call this method after <c>WithClustering</c>, which sets the other roles, and after the calls that set
    /// <c>creto.node</c>.
    /// </remarks>
    /// <exception cref="InvalidOperationException"><c>creto.node</c> is not set yet.</exception>
    /// <exception cref="CretoConfigurationException">A setting is wrong.</exception>
    public static AkkaConfigurationBuilder WithClusterSensor(
        this AkkaConfigurationBuilder builder, ClusterSensorOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var config = builder.Configuration.GetOrElse(Config.Empty);
        var node = NodeName(builder, config);
        if (node.Length == 0)
            throw new InvalidOperationException(
                "WithClusterSensor needs the name of this node. Set creto.node first, for example with "
                + "WithCircuitBreakers(options => options.Node = \"node-1\").");
        var roles = config.GetStringList(Roles, []).Append(ClusterSensorOptions.NamePrefix + node)
            .Distinct(StringComparer.Ordinal);
        options ??= new();
        var expected = builder.Setups.OfType<ExpectedSensors>().SelectMany(setup => setup.Instances).ToList();
        builder.Setups.RemoveWhere(setup => setup is ExpectedSensors);
        return builder
            .AddSetup(new ExpectedSensors([.. options.Supplies ? expected.Append(options.Instance) : expected]))
            .AddHocon($"{Roles} = [{string.Join(", ", roles.Select(Quote))}]", HoconAddMode.Prepend)
            .WithActors((ActorSystem system, IActorRegistry _) => ClusterSensor.Start(system, options));
    }

    private static string NodeName(AkkaConfigurationBuilder builder, Config config)
    {
        var layers = builder.Setups.OfType<ConfigurationLayers>().LastOrDefault() ?? ConfigurationLayers.None;
        var settings = builder.Setups.OfType<PeerCircuitsSetup>().LastOrDefault()?.Settings
            ?? layers.Over(CretoConfiguration.Reference.WithConfig(config)).ToSettings();
        return settings.Node;
    }

    private static string Quote(string role) =>
        $"\"{role.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
}
