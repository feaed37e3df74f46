using System.Collections.Immutable;
using Akka.Configuration;
using CretoAkka.Configuration.Keys;
using CretoAkka.Configuration.Values;
using CretoAkka.Core;
using CretoAkka.Core.Quorums;

namespace CretoAkka.Configuration;

/// <summary>All settings of the circuits of a node: the section <c>creto</c>, validated. Immutable.</summary>
/// <remarks>
/// To build settings in code, change <see cref="Reference"/> with a <c>with</c> expression and assign the result to
/// <see cref="PeerCircuitsSetup.Settings"/>. Each property names its HOCON key. <c>reference.conf</c> has the default
/// and the bounds of each key.
/// </remarks>
/// <example>
/// <code>
/// var reference = CretoSettings.Reference;
/// var all = reference.Default with { CallTimeout = TimeSpan.FromSeconds(20) };
/// var settings = reference with { Default = all };
/// var system = ActorSystem.Create("node", BootstrapSetup.Create().And(new PeerCircuitsSetup { Settings = settings }));
/// </code>
/// </example>
public sealed record CretoSettings
{
    private readonly PeerMap<PeerSettings> _peers;

    /// <summary>
    /// The name of this node among its peers. If empty, the name of the actor system is used. Key <c>creto.node</c>.
    /// </summary>
    [Setting("node", max: PeerId.MaxLength)]
    public required string Node { get; init; }

    /// <summary>
    /// The settings of every peer without a section of its own. Section <c>creto.circuit-breaker</c>.
    /// </summary>
    [Section("circuit-breaker")]
    public required PeerSettings Default { get; init; }

    /// <summary>
    /// The peers that exist from the start, each with its complete settings. Section
    /// <c>creto.circuit-breaker.peers</c>.
    /// </summary>
    public required ImmutableDictionary<PeerId, PeerSettings> Peers
    {
        get => _peers.Items;
        init => _peers = new(value);
    }

    /// <summary>The names in <see cref="Peers"/>, whose own order differs from process to process.</summary>
    internal IEnumerable<PeerId> SortedPeers => Peers.Keys.OrderBy(peer => peer.Value, StringComparer.Ordinal);

    /// <summary>Settings of message queues and forwarding. Section <c>creto.circuit-breaker.fallback</c>.</summary>
    [Section("circuit-breaker.fallback")]
    public required FallbackSettings Fallback { get; init; }

    /// <summary>Settings of sessions. Section <c>creto.session</c>.</summary>
    [Section("session")]
    public required SessionSettings Session { get; init; }

    /// <summary>
    /// The members of the quorum, and how many of them this node may cut off by opening their circuits. Section
    /// <c>creto.quorum</c>.
    /// </summary>
    [Section("quorum")]
    public required QuorumSettings Quorum { get; init; }

    /// <summary>Settings of exported metrics. Section <c>creto.metrics</c>.</summary>
    [Section("metrics")]
    public required MetricsSettings Metrics { get; init; }

    /// <summary>Settings of the dashboard. Section <c>creto.dashboard</c>.</summary>
    [Section("dashboard")]
    public DashboardSettings Dashboard { get; init; } = DashboardSettings.ReadOnly;

    /// <summary>Where the state of circuits is stored across restarts. Section <c>creto.memory</c>.</summary>
    [Section("memory")]
    public MemorySettings Memory { get; init; } = MemorySettings.Off;

    /// <summary>
    /// The maximum number of peers. Must not be less than the number of configured <see cref="Peers"/>. Key
    /// <c>creto.circuit-breaker.max-peers</c>.
    /// </summary>
    [Setting("circuit-breaker.max-peers", MaxInCode = SettingAttribute.Unlimited)]
    public required int MaxPeers { get; init; }

    /// <summary>Returns the settings of a peer: its own, or <see cref="Default"/>.</summary>
    public PeerSettings For(PeerId peer) => Peers.GetValueOrDefault(peer, Default);

    /// <summary>The limits of the isolation budget.</summary>
    internal IsolationPolicy Isolation => new(Quorum.MaxOpen, Default.Circuit.OpenTimeout, Quorum.Margin);

    /// <summary>The settings of <c>reference.conf</c>: every setting has its default.</summary>
    public static CretoSettings Reference { get; } =
        CretoConfiguration.Reference.WithEnvironment(_ => null).ToSettings();

    /// <summary>
    /// Reads the section <c>creto</c> from the configuration of an actor system. Missing keys have their defaults.
    /// </summary>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public static CretoSettings From(Config config) => CretoConfiguration.Reference.WithConfig(config).ToSettings();

    /// <summary>Reads files. Each overrides the one before it. Missing keys have their defaults.</summary>
    /// <exception cref="CretoConfigurationException">A file cannot be read, or a setting is not valid.</exception>
    public static CretoSettings Load(params IEnumerable<string> files) =>
        files.Aggregate(CretoConfiguration.Reference, (layers, file) => layers.WithFile(file)).ToSettings();

    /// <summary>Checks settings that were built in code by the same rules as settings from a file.</summary>
    /// <remarks>
    /// The start does this too. Only in code, a limit or a timeout may exceed the upper bound that a file has for it,
    /// as with <c>int.MaxValue</c>. The timeouts of calls and <c>StuckTimeout</c> may also be infinite.
    /// </remarks>
    /// <returns>These settings.</returns>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public CretoSettings Validate()
    {
        var problems = SettingsReader.Check(this);
        return problems.IsEmpty ? this : throw new CretoConfigurationException(problems);
    }
}
