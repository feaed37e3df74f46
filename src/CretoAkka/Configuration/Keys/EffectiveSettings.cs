using System.Collections.Immutable;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Lists all settings of the section <c>creto</c> with their full keys.</summary>
internal static class EffectiveSettings
{
    public static ImmutableArray<EffectiveSetting> Of(ObjectNode section) =>
        [.. Flatten(section, CretoKeys.Root).OrderBy(s => s.Key, StringComparer.Ordinal)];

    private static IEnumerable<EffectiveSetting> Flatten(ConfigurationNode node, string key) => node switch
    {
        ObjectNode section => section.Fields.SelectMany(f => Flatten(f.Value, $"{key}.{HoconText.Segment(f.Key)}")),
        ArrayNode list => [new(key, list.ToText() ?? $"a list of {list.Items.Length}", list.Origin)],
        _ => [new(key, Shown(key, ((TextNode)node).Text), node.Origin)],
    };

    // Masks the dashboard token. EndsWith also matches the token of a named instance.
    private static string Shown(string key, string value) =>
        value.Length > 0 && key.EndsWith($".{CretoKeys.Token}", StringComparison.Ordinal)
            ? Secret.Mask
            : value;
}
