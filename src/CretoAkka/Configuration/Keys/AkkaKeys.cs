using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Akka.Remote;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Finds misspelt keys in the section <c>akka</c>, and values that Akka cannot use.</summary>
/// <remarks>
/// Akka's reference configuration lists the known keys, but plugins and applications add their own. So an unknown key
/// counts as a mistake only if it is very similar to a known key, or if it is in the TCP transport's section, which
/// nobody extends.
/// </remarks>
internal sealed class AkkaKeys
{
    /// <summary>The section of the TCP transport.</summary>
    public const string Tcp = "akka.remote.dot-netty.tcp";

    private const string Root = "akka";

    private static readonly Lazy<ObjectNode> Known = new(ReadReference);

    // The keys of these sections are names that users choose.
    private static readonly ImmutableHashSet<string> OfNames =
    [
        "akka.actor.deployment", "akka.actor.mailbox.requirements", "akka.actor.router.type-mapping",
        "akka.actor.serialization-bindings", "akka.actor.serialization-identifiers", "akka.actor.serializers",
        "akka.cluster.role", "akka.coordinated-shutdown.phases", "akka.remote.adapters",
    ];

    // A transport reads these keys, but Akka's reference configuration does not have them.
    private static readonly ImmutableHashSet<string> NotInReference =
    [
        $"{Tcp}.enable-pooling", $"{Tcp}.log-transport", $"{Tcp}.ssl.certificate.flags",
        $"{Tcp}.ssl.certificate.thumpbrint", $"{Tcp}.ssl.certificate.use-thumprint-over-file",
        $"{Tcp}.ssl.authority-file", $"{Tcp}.ssl.certificate.key-path", $"{Tcp}.acknowledgement-timeout",
        RemoteProtection.Switch,
    ];

    // Transports that only Akka for the JVM has. The warning suggests dot-netty instead.
    private static readonly ImmutableHashSet<string> OfOtherPlatform = ["akka.remote.artery", "akka.remote.netty"];

    private readonly ProblemList _unknown = new();
    private readonly ProblemList _impossible = new();

    /// <summary>Checks the section <c>akka</c> of a configuration.</summary>
    public AkkaKeys(ObjectNode root)
    {
        if (root.Fields.GetValueOrDefault(Root) is ObjectNode section)
            Check(section, Known.Value, Root);
    }

    /// <summary>Keys that have no effect, because Akka has no such key.</summary>
    public ImmutableArray<ConfigurationProblem> Unknown => _unknown.ToImmutable();

    /// <summary>Values that Akka refuses or cannot use.</summary>
    public ImmutableArray<ConfigurationProblem> Impossible => _impossible.ToImmutable();

    private void Check(ObjectNode section, ObjectNode known, string path)
    {
        foreach (var (name, value) in section.Fields)
        {
            var key = $"{path}.{HoconText.Segment(name)}";
            if (OfNames.Contains(key))
                continue;
            if (known.Fields.GetValueOrDefault(name) is not { } like)
                CheckUnknown(key, name, value, known, path);
            else if (value is ObjectNode inner && like is ObjectNode knownInner)
                Check(inner, knownInner, key);
            else if (!CretoConfiguration.IsReference(value.Origin)
                && AkkaValue.Expected(key, value, like) is { } expected)
                _impossible.Add(ConfigurationProblem.OfNode(value.Origin, key, value, expected));
        }
    }

    private void CheckUnknown(string key, string name, ConfigurationNode value, ObjectNode known, string path)
    {
        if (NotInReference.Contains(key) || CretoConfiguration.IsReference(value.Origin))
            return;
        var isComplete = path == Tcp || path.StartsWith($"{Tcp}.", StringComparison.Ordinal);
        var meant = OfOtherPlatform.Contains(key) ? "dot-netty"
            : isComplete ? NearestKey.Close(name, NamesIn(known, path))
            : Meant(name, value, known);
        if (isComplete || meant is not null)
            _unknown.Add(ConfigurationProblem.OfNode(
                value.Origin, key, value, "a key that Akka knows", meant is null ? null : $"{path}.{meant}"));
    }

    private static IEnumerable<string> NamesIn(ObjectNode known, string path) => known.Fields.Keys
        .Concat(NotInReference.Where(key => key[..key.LastIndexOf('.', StringComparison.Ordinal)] == path)
            .Select(key => key.Split('.')[^1]))
        .Order(StringComparer.Ordinal);

    // Returns the known key that was probably meant, or null if the key may belong to a plugin or to the application.
    private static string? Meant(string name, ConfigurationNode value, ObjectNode known)
    {
        if (name.Length < 4 || value is ObjectNode { Fields.Keys: var keys } && keys.Any(NamesItsClass))
            return null;
        var maxDistance = name.Length < 8 ? 1 : 2;
        return known.Fields.Keys.Order(StringComparer.Ordinal).FirstOrDefault(
            key => NearestKey.Distance(name.ToLowerInvariant(), key) <= maxDistance && !IsNumbered(name, key));
    }

    // A section with such a key defines a custom dispatcher, mailbox or transport, so its name is not a typo.
    private static bool NamesItsClass(string key) =>
        key is "type" or "executor" or "class"
        || key.EndsWith("-type", StringComparison.Ordinal) || key.EndsWith("-class", StringComparison.Ordinal);

    // Matches a known key plus a number, such as default-dispatcher-2.
    private static bool IsNumbered(string name, string key) =>
        name.StartsWith(key, StringComparison.Ordinal) && name[key.Length..].All(c => char.IsAsciiDigit(c) || c == '-');

    private static ObjectNode ReadReference()
    {
        var reference = new ObjectExpression(ConfigurationOrigin.Unknown);
        var cluster = Type.GetType("Akka.Cluster.Cluster, Akka.Cluster", throwOnError: false);
        foreach (var type in new[] { typeof(ActorSystem), typeof(RemoteSettings), cluster })
            if (type is not null)
                Read(type.Assembly, reference);
        return new HoconResolver(reference, static _ => null).Resolve(Root) as ObjectNode ?? ObjectNode.Empty;
    }

    private static void Read(Assembly assembly, ObjectExpression into)
    {
        foreach (var name in assembly.GetManifestResourceNames())
        {
            if (!name.EndsWith(".conf", StringComparison.Ordinal))
                continue;
            using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
            into.Merge(HoconFile.ReadText(reader.ReadToEnd(), name));
        }
    }
}
