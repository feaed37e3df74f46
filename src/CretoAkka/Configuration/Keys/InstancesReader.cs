using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Reads the settings of all instances. The unnamed instance uses the section <c>creto</c>. A named instance uses the
/// same section, overridden by its own section.
/// </summary>
internal sealed class InstancesReader
{
    /// <summary>The section of the instances, relative to <c>creto</c>.</summary>
    public const string Section = "instances";

    private const int MaxNameLength = 64;
    private const string ExpectedName = "a name of 1 to 64 ASCII letters, digits, - and _";

    private readonly ImmutableDictionary<string, CretoSettings>.Builder _read =
        ImmutableDictionary.CreateBuilder<string, CretoSettings>();

    private readonly ImmutableArray<ConfigurationProblem>.Builder _problems =
        ImmutableArray.CreateBuilder<ConfigurationProblem>();

    /// <summary>
    /// Reads all settings. If the common settings have errors, the named instances are skipped, because each would
    /// repeat those errors.
    /// </summary>
    public InstancesReader(ObjectNode section)
    {
        var rest = section with { Fields = section.Fields.Remove(Section) };
        Settings = Read(rest, CretoKeys.Root);
        if (_problems.Count > 0 || section.Fields.GetValueOrDefault(Section) is not { } instances)
            return;
        if (instances is not ObjectNode { Fields: var named })
            Refuse(instances, "", "a section with a section for each instance");
        else
            foreach (var (name, node) in named.OrderBy(field => field.Key, StringComparer.Ordinal))
                ReadInstance(name, node, rest);
    }

    /// <summary>The settings of the unnamed instance.</summary>
    public CretoSettings Settings { get; }

    /// <summary>The settings of the instances, by name.</summary>
    public ImmutableDictionary<string, CretoSettings> Instances => _read.ToImmutable();

    /// <summary>All errors.</summary>
    public ImmutableArray<ConfigurationProblem> Problems => _problems.ToImmutable();

    /// <summary>Returns the reader of a whole configuration, or null if its settings have errors.</summary>
    public static InstancesReader? OfValid(ObjectNode root) =>
        root.Find([CretoKeys.Root]) is ObjectNode section && new InstancesReader(section) is { Problems: [] } read
            ? read
            : null;

    private void ReadInstance(string name, ConfigurationNode node, ObjectNode rest)
    {
        var key = $".{HoconText.Segment(name)}";
        if (!IsName(name))
            Refuse(node, key, ExpectedName);
        else if (node is not ObjectNode own)
            Refuse(node, key, SectionReader.ExpectedSection);
        else if (own.Fields.GetValueOrDefault(Section) is { } inner)
            Refuse(inner, $"{key}.{Section}", "no instances in an instance");
        else
            _read[name] = Read(rest.With(own), $"{CretoKeys.Root}.{Section}{key}");
    }

    private CretoSettings Read(ObjectNode section, string root)
    {
        var reader = new SettingsReader(section, root);
        _problems.AddRange(reader.Problems);
        return reader.ToSettings();
    }

    private void Refuse(ConfigurationNode node, string key, string expected) =>
        _problems.Add(ConfigurationProblem.OfNode(node.Origin, $"{CretoKeys.Root}.{Section}{key}", node, expected));

    // The characters are restricted because the name becomes part of an actor name.
    private static bool IsName(string name) =>
        name.Length is > 0 and <= MaxNameLength && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_');
}
