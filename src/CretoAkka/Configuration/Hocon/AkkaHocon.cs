using System.Collections.Immutable;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace CretoAkka.Configuration.Hocon;

/// <summary>Converts configurations from and to Akka's own types, without Akka's parser.</summary>
internal static class AkkaHocon
{
    /// <summary>Converts an Akka configuration, including its fallbacks.</summary>
    public static ObjectExpression Import(Config config, ConfigurationOrigin origin)
    {
        var imported = new ObjectExpression(origin);
        // The root already contains the values of the fallbacks, except those that it overrides. Import the fallbacks
        // first anyway, so that an optional substitution without a value can keep the fallback's value.
        if (config.Fallback is { } fallback)
            imported.Merge(Import(fallback, origin));
        if (config.Root is not { IsEmpty: false } root)
            return imported;
        if (Import(root, origin) is ObjectExpression section)
            imported.Merge(section);
        if (OptionalIn(root) is { } name)
            imported.Warnings.Add(Misread(name, origin));
        imported.Warnings.AddRange(ExportedIn(root).Select(value => value.Warnings).Distinct().SelectMany(all => all));
        return imported;
    }

    private static IEnumerable<ExportedLiteral> ExportedIn(HoconValue value) => value.Values.OfType<ExportedLiteral>()
        .Concat(value.Values.OfType<HoconObject>().SelectMany(section => section.Items.Values).SelectMany(ExportedIn));

    // Returns the name X of the first ${?X}, or null if there is none.
    private static string? OptionalIn(HoconValue value)
    {
        for (var i = 0; i + 1 < value.Values.Count; i++)
        {
            if (value.Values[i] is HoconSubstitution { Path: "" })
                return (value.Values[i + 1] as HoconLiteral)?.Value ?? "";
        }
        return value.Values.OfType<HoconObject>().SelectMany(section => section.Items.Values)
            .Select(OptionalIn).FirstOrDefault(name => name is not null);
    }

    private static ConfigurationProblem Misread(string name, ConfigurationOrigin origin) => ConfigurationProblem.OfText(
        origin,
        $"Akka's parser misreads ${{?{Printable.Line(name)}}}: the settings after it may be lost; read the file with"
        + $" {nameof(CretoConfiguration)}.{nameof(CretoConfiguration.WithFile)}, or AddCretoHoconFile in a host",
        found: null);

    /// <summary>Converts a configuration to Akka's type. An import finds its origins and warnings again.</summary>
    public static Config Export(ObjectNode node, IReadOnlyList<ConfigurationProblem> warnings) =>
        new(new HoconRoot(ExportValue(node, warnings)));

    private static HoconExpression Import(HoconValue value, ConfigurationOrigin origin)
    {
        if (value.Values.Any(v => v is HoconObject))
            return ImportSection(value, origin);
        var parts = ImportParts(value.Values, origin);
        return parts switch
        {
            [] => new TextExpression("", origin),
            [(_, var single)] => single,
            _ => new ConcatenationExpression(parts, origin),
        };
    }

    private static ObjectExpression ImportSection(HoconValue value, ConfigurationOrigin origin)
    {
        var section = new ObjectExpression(origin);
        foreach (var (key, child) in value.Values.OfType<HoconObject>().SelectMany(o => o.Items))
            section.Assign([key], Import(child, origin));
        return section;
    }

    private static ImmutableArray<(string Blanks, HoconExpression Value)> ImportParts(
        List<IHoconElement> elements, ConfigurationOrigin origin)
    {
        var parts = ImmutableArray.CreateBuilder<(string Blanks, HoconExpression Value)>();
        var blanks = "";
        for (var i = 0; i < elements.Count; i++)
        {
            if (elements[i] is HoconLiteral literal && string.IsNullOrWhiteSpace(literal.Value))
            {
                blanks += literal.Value;
                continue;
            }
            // Akka's parser turns ${?X} into a substitution without a path, followed by the text X.
            var optional = elements[i] is HoconSubstitution { Path: "" } && i + 1 < elements.Count;
            var part = optional ? Optional(elements[++i], origin) : ImportPart(elements[i], origin);
            parts.Add((blanks, part));
            blanks = "";
        }
        return parts.ToImmutable();
    }

    private static HoconExpression ImportPart(IHoconElement element, ConfigurationOrigin origin) => element switch
    {
        HoconArray list => new ArrayExpression([.. list.Select(item => Import(item, origin))], origin),
        HoconSubstitution other => new SubstitutionExpression([], [.. other.Path.Split('.')], Optional: false, origin),
        ExportedLiteral own when !CretoConfiguration.IsReference(own.Origin) =>
            new TextExpression(own.Value, own.Origin) { IsImported = true },
        HoconLiteral literal => new TextExpression(literal.Value, origin),
        _ => new TextExpression(element.GetString() ?? "", origin),
    };

    private static SubstitutionExpression Optional(IHoconElement name, ConfigurationOrigin origin) =>
        new([], [.. (name as HoconLiteral)?.Value.Split('.') ?? [""]], Optional: true, origin);

    /// <summary>Converts a value to Akka's type.</summary>
    public static HoconValue ExportValue(ConfigurationNode node) => ExportValue(node, []);

    private static HoconValue ExportValue(ConfigurationNode node, IReadOnlyList<ConfigurationProblem> warnings)
    {
        var value = new HoconValue();
        value.AppendValue(node switch
        {
            ObjectNode section => ExportSection(section, warnings),
            ArrayNode list => ExportList(list),
            _ => new ExportedLiteral(node.Origin, warnings) { Value = ((TextNode)node).Text },
        });
        return value;
    }

    private static HoconObject ExportSection(ObjectNode section, IReadOnlyList<ConfigurationProblem> warnings)
    {
        var exported = new HoconObject();
        // The order of Fields differs between processes, and Akka's choice among serializer bindings depends on it.
        var asWritten = section.Fields.OrderBy(field => (field.Value.Origin.Line, field.Value.Origin.Column))
            .ThenBy(field => field.Key, StringComparer.Ordinal);
        foreach (var (key, child) in asWritten)
            exported.Items[key] = ExportValue(child, warnings);
        return exported;
    }

    private static HoconArray ExportList(ArrayNode list)
    {
        var exported = new HoconArray();
        exported.AddRange(list.Items.Select(ExportValue));
        return exported;
    }

    // Akka copies a Config and its sections when it merges them, but keeps the values. So each value carries its
    // origin, and the warnings that can no longer be found from the final values.
    private sealed class ExportedLiteral(ConfigurationOrigin origin, IReadOnlyList<ConfigurationProblem> warnings)
        : HoconLiteral
    {
        public ConfigurationOrigin Origin => origin;

        public IReadOnlyList<ConfigurationProblem> Warnings => warnings;
    }
}
