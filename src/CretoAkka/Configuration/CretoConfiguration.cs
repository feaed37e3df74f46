using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Keys;

namespace CretoAkka.Configuration;

/// <summary>
/// Builds a configuration from files, texts and single values, on top of <c>reference.conf</c>. A later layer overrides
/// an earlier one, key by key. Every value keeps its origin, so errors name the file and line. Immutable and
/// thread-safe.
/// </summary>
/// <remarks>
/// Substitutions such as <c>${X}</c> are resolved when the result is read. X is looked up first in the whole
/// configuration, then in the environment. If an optional substitution, <c>${?X}</c>, finds no value, the key keeps its
/// earlier value, which may come from a lower layer.
/// </remarks>
/// <example>
/// <code>
/// var settings = CretoConfiguration.Reference
///     .WithText("creto.circuit-breaker.timeout = 10s", "defaults")
///     .WithValue("creto.node", "node-1")
///     .ToSettings();
/// </code>
/// </example>
public sealed class CretoConfiguration
{
    // IsReference compares this string by reference, so that a user's own file named reference.conf is not mistaken for
    // the library's. Concat makes the instance unique: a literal would be interned and shared with equal literals.
    internal static readonly string ReferenceName = string.Concat("reference", ".conf");

    private readonly ImmutableArray<ObjectExpression> _layers;
    private readonly Func<string, string?> _environment;

    private CretoConfiguration(ImmutableArray<ObjectExpression> layers, Func<string, string?> environment) =>
        (_layers, _environment) = (layers, environment);

    /// <summary>The reference configuration, which has a value for every key. Start from here.</summary>
    public static CretoConfiguration Reference { get; } =
        new CretoConfiguration([], System.Environment.GetEnvironmentVariable).WithText(ReadReference(), ReferenceName);

    /// <summary>Returns whether a value comes from the reference configuration.</summary>
    internal static bool IsReference(ConfigurationOrigin origin) => ReferenceEquals(origin.Source, ReferenceName);

    /// <summary>The names of the profiles that <see cref="WithProfile"/> takes, sorted.</summary>
    public static ImmutableArray<string> ProfileNames => Profiles.Names;

    /// <summary>
    /// Adds a profile on top. A profile is a set of settings that comes with the library, such as <c>wan</c> for nodes
    /// on different continents. Add it before your own file, so that the file overrides it. In a file, <c>include
    /// "wan"</c> does the same.
    /// </summary>
    /// <param name="name">One of <see cref="ProfileNames"/>.</param>
    /// <exception cref="CretoConfigurationException">There is no such profile.</exception>
    public CretoConfiguration WithProfile(string name) => With(Profiles.Read(name));

    /// <summary>
    /// Returns a copy with a file, and the files that it includes, as the top layer. The top layer overrides all
    /// earlier layers.
    /// </summary>
    /// <exception cref="CretoConfigurationException">The file cannot be read or is not valid HOCON.</exception>
    public CretoConfiguration WithFile(string path) => With(HoconFile.Read(path));

    /// <summary>Returns a copy with a HOCON text as the top layer, which overrides all earlier layers.</summary>
    /// <param name="hocon">The text. It can include profiles, but no files.</param>
    /// <param name="name">The name of the text in error messages.</param>
    /// <exception cref="CretoConfigurationException">The text is not valid HOCON.</exception>
    public CretoConfiguration WithText(string hocon, string name) => With(HoconFile.ReadText(hocon, name));

    /// <summary>Like <see cref="WithText"/>, but the text can include files from the current folder.</summary>
    internal CretoConfiguration WithTextOfFile(string hocon, string name) => With(HoconFile.ReadAsFile(hocon, name));

    /// <summary>
    /// Returns a copy with an Akka <c>Config</c>, including its fallbacks, as the top layer, which overrides all
    /// earlier layers.
    /// </summary>
    public CretoConfiguration WithConfig(Config config) => With(AkkaHocon.Import(config, ConfigurationOrigin.Unknown));

    /// <summary>Returns a copy in which one key is set to a value, overriding all earlier layers.</summary>
    /// <param name="key">The full key, as in HOCON: <c>creto.circuit-breaker.peers."a.b".timeout</c>.</param>
    /// <param name="value">The value, without quotes.</param>
    /// <param name="source">The name that error messages give as the origin of the value.</param>
    /// <exception cref="CretoConfigurationException">The key is not a valid HOCON path.</exception>
    public CretoConfiguration WithValue(string key, string value, string source = "command line") =>
        With(LayerOf(key, value, source));

    /// <summary>Like <see cref="WithValue"/> for each value in turn, but without a copy for each.</summary>
    internal CretoConfiguration WithValues(IEnumerable<(string Key, string Value, string Source)> values) =>
        new(_layers.AddRange(values.Select(v => LayerOf(v.Key, v.Value, v.Source))), _environment);

    /// <summary>Returns a copy with a value above <c>reference.conf</c>, and below all other layers.</summary>
    internal CretoConfiguration WithDefault(string key, string value) =>
        new(_layers.Insert(1, LayerOf(key, value, nameof(CreateNode))), _environment);

    private static ObjectExpression LayerOf(string key, string value, string source)
    {
        var origin = new ConfigurationOrigin(source);
        var layer = new ObjectExpression(origin);
        layer.Assign(HoconFile.ReadPath(key, source).AsSpan(), new TextExpression(value, origin));
        return layer;
    }

    /// <summary>
    /// Returns a copy that looks up environment variables with the given function instead of in the process, for
    /// example in a test.
    /// </summary>
    /// <param name="environment">Returns the value of a variable, or null if the variable is not set.</param>
    public CretoConfiguration WithEnvironment(Func<string, string?> environment) => new(_layers, environment);

    /// <summary>
    /// Returns the whole configuration, including the section akka, as a <c>Config</c> for an actor system.
    /// </summary>
    /// <exception cref="CretoConfigurationException">A substitution cannot be resolved.</exception>
    public Config ToConfig() => AkkaHocon.Export(Root(), [.. FileWarnings()]);

    /// <summary>Like <see cref="ToConfig"/>, but with only some sections.</summary>
    internal Config ToConfigOf(params string[] sections)
    {
        var root = Root();
        var parts = sections.Select(path => ObjectNode.At(path, root.Find(path.Split('.'))!));
        return AkkaHocon.Export(parts.Aggregate((all, part) => all.With(part)), warnings: []);
    }

    /// <summary>
    /// Creates the actor system of one node, and starts its circuits. The node's own address under
    /// <c>creto.circuit-breaker.peers</c> gives the system its name, host and port.
    /// </summary>
    /// <remarks>
    /// Your own settings override these defaults. If Akka's <c>hostname</c> binds all interfaces, as <c>0.0.0.0</c>
    /// does, the host of the address becomes the <c>public-hostname</c>.
    /// </remarks>
    /// <param name="name">The name of this node. It becomes <c>creto.node</c>.</param>
    /// <param name="setups">Further setups, such as a <see cref="PeerCircuitsSetup"/> with signing keys.</param>
    /// <exception cref="CretoConfigurationException">
    /// A setting is invalid, the node is not listed, or it would not have the name and address that its peers use.
    /// </exception>
    /// <exception cref="ArgumentException">The name is empty, or a setup would replace this configuration.</exception>
    /// <exception cref="AggregateException">The node cannot listen. The inner exception says why.</exception>
    public ActorSystem CreateNode(string name, params Setup[] setups) => ListedNode.Create(this, name, setups);

    /// <summary>
    /// Returns the configuration without the values of <c>reference.conf</c>, to be combined with other HOCON.
    /// </summary>
    /// <param name="without">The name of a top-level section to leave out, or null.</param>
    /// <param name="warnings">Warnings for the circuits to log when they read the result.</param>
    internal Config ToOwnConfig(string? without = null, IReadOnlyList<ConfigurationProblem>? warnings = null)
    {
        var own = Own(Root());
        var rest = without is null ? own : own with { Fields = own.Fields.Remove(without) };
        return AkkaHocon.Export(rest, warnings ?? []);
    }

    /// <summary>The files that were read, and included files that were missing.</summary>
    internal ImmutableArray<SourceFile> Files => [.. _layers.SelectMany(layer => layer.AllFiles).Distinct()];

    private static ObjectNode Own(ObjectNode section) => section with
    {
        Fields = section.Fields
            .Select(field => (field.Key, Value: field.Value is ObjectNode inner ? Own(inner) : field.Value))
            .Where(field => field.Value is ObjectNode { Fields.IsEmpty: false } || !IsReference(field.Value.Origin))
            .ToImmutableDictionary(field => field.Key, field => field.Value),
    };

    /// <summary>Reads and validates the section <c>creto</c>.</summary>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid. The exception lists all problems.
    /// </exception>
    public CretoSettings ToSettings() => Read().Settings;

    /// <summary>
    /// Reads and validates the settings of an instance: the section <c>creto</c>, overridden by the instance's own
    /// section.
    /// </summary>
    /// <param name="instance">A name in <c>creto.instances</c>. Empty for the unnamed instance.</param>
    /// <exception cref="CretoConfigurationException">
    /// A setting is not valid, in this instance or elsewhere in the section.
    /// </exception>
    /// <exception cref="ArgumentException">There is no such instance.</exception>
    public CretoSettings ToSettings(string instance)
    {
        ArgumentNullException.ThrowIfNull(instance);
        var reader = Read();
        if (instance.Length == 0)
            return reader.Settings;
        return reader.Instances.GetValueOrDefault(instance) ?? throw new ArgumentException(
            $"There is no instance {Printable.Quote(instance)}; expected one of those that creto.instances names:"
            + $" {string.Join(", ", reader.Instances.Keys.Order(StringComparer.Ordinal).DefaultIfEmpty("none"))}.",
            nameof(instance));
    }

    /// <summary>
    /// Returns all problems of the configuration instead of throwing an exception. The problems include values in the
    /// section <c>akka</c> that Akka cannot use, and whatever the transport would refuse. For that, the check reads the
    /// certificates that the configuration names. The result is empty if the configuration is valid.
    /// </summary>
    public ImmutableArray<ConfigurationProblem> Check()
    {
        try
        {
            var akka = new AkkaKeys(Root()).Impossible;
            return
            [
                .. ProblemsOf(new InstancesReader(Section())),
                .. akka.IsEmpty ? TransportCheck.Problems(ToConfig()) : akka,
            ];
        }
        catch (CretoConfigurationException unreadable)
        {
            return unreadable.Problems;
        }
    }

    /// <summary>
    /// Adds a file on top and returns all problems of the result. If the file is not valid HOCON, returns only the
    /// first syntax error.
    /// </summary>
    /// <param name="path">The file.</param>
    public ImmutableArray<ConfigurationProblem> Check(string path)
    {
        try
        {
            return WithFile(path).Check();
        }
        catch (CretoConfigurationException unreadable)
        {
            return unreadable.Problems;
        }
    }

    /// <summary>
    /// Returns a warning for each setting that has no effect. These are: a missing included file; a value that the same
    /// file overrides; a section of <c>creto</c> in the wrong place; a <c>request-timeout</c> while the adaptive
    /// timeout is on; a setting of a rule that is not enabled; and a misspelt key or unusable value in the section
    /// <c>akka</c>. Also warns if there are too few members to tolerate a fault, if a member's name looks misspelt, or
    /// if a percentile looks like a fraction. The circuits log these warnings when they start. One more warning is
    /// only for a check: that TLS is on without a certificate.
    /// </summary>
    /// <exception cref="CretoConfigurationException">A substitution cannot be resolved.</exception>
    public ImmutableArray<ConfigurationProblem> Warnings() =>
    [
        .. WithoutEffect(), .. NoFaultTolerated.Find(Root()),
        .. TransportCheck.Warnings(ToConfig()),
    ];

    /// <summary>
    /// Returns the <see cref="Warnings"/>, except those about TLS and about too few members. The circuits log the
    /// latter themselves, when an epoch is declared.
    /// </summary>
    internal ImmutableArray<ConfigurationProblem> WithoutEffect()
    {
        var root = Root();
        var akka = new AkkaKeys(root);
        return
        [
            .. FileWarnings(), .. StraySections.Find(root), .. akka.Unknown, .. akka.Impossible,
            .. MisspeltMembers.Find(root), .. FractionalPercentiles.Find(root),
            .. DisabledRules.Find(root, Reference.Root()),
        ];
    }

    /// <summary>Throws an exception if the section <c>akka</c> has a value that Akka cannot use.</summary>
    /// <exception cref="CretoConfigurationException">
    /// There is such a value. The exception lists every such value.
    /// </exception>
    internal void CheckAkka()
    {
        var problems = new AkkaKeys(Root()).Impossible;
        if (!problems.IsEmpty)
            throw new CretoConfigurationException(problems);
    }

    /// <summary>
    /// Returns the warnings about missing included files, and about keys that one file sets twice. These must be
    /// collected here, because the result of <see cref="ToOwnConfig"/> keeps only the final values.
    /// </summary>
    internal IEnumerable<ConfigurationProblem> FileWarnings()
    {
        var whole = Whole();
        return whole.AllWarnings.Concat(WrittenTwice.Find(whole)).Distinct();
    }

    /// <summary>Returns every key below <c>creto</c> that has a value, sorted by key.</summary>
    /// <exception cref="CretoConfigurationException">A substitution cannot be resolved.</exception>
    public ImmutableArray<EffectiveSetting> Effective() => EffectiveSettings.Of(Section());

    private InstancesReader Read()
    {
        var reader = new InstancesReader(Section());
        var problems = ProblemsOf(reader);
        return problems.IsEmpty ? reader : throw new CretoConfigurationException(problems);
    }

    // If there are problems, the warnings about values that Akka's parser has misread are reported too, because a
    // misread value may be the real cause.
    private ImmutableArray<ConfigurationProblem> ProblemsOf(InstancesReader reader)
    {
        var whole = Whole();
        ImmutableArray<ConfigurationProblem> problems = [.. MisspeltRoot.Find(whole), .. reader.Problems];
        return problems.IsEmpty
            ? problems
            : [.. whole.AllWarnings.Distinct().Where(w => w.Origin == ConfigurationOrigin.Unknown), .. problems];
    }

    private CretoConfiguration With(ObjectExpression layer) => new(_layers.Add(layer), _environment);

    /// <summary>Returns the section <c>creto</c>.</summary>
    internal ObjectNode Section() => Resolver().Resolve(CretoKeys.Root) switch
    {
        null => ObjectNode.Empty,
        ObjectNode section => section,
        var other => throw new CretoConfigurationException(
            ConfigurationProblem.OfNode(other.Origin, CretoKeys.Root, other, "a section in { }")),
    };

    private ObjectNode Root() => (ObjectNode)Resolver().Resolve()!;

    private HoconResolver Resolver() => new(Whole(), _environment);

    /// <summary>Merges the layers, without resolving their substitutions.</summary>
    internal ObjectExpression Whole()
    {
        var whole = new ObjectExpression(ConfigurationOrigin.Unknown);
        foreach (var layer in _layers)
            whole.Merge(layer);
        return whole;
    }

    private static string ReadReference()
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream($"CretoAkka.{ReferenceName}")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
