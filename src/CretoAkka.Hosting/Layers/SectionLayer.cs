using System.Globalization;
using System.Text.RegularExpressions;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Keys;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Hosting.Layers;

/// <summary>
/// Converts the values of a section of .NET's configuration to HOCON values. They may come from files, the environment,
/// the command line or secrets.
/// </summary>
internal sealed partial class SectionLayer
{
    // .NET's configuration ignores case, so a key such as FAILURETHRESHOLD has no word boundaries. This table maps such
    // keys to the HOCON spelling in reference.conf.
    private static readonly Lazy<Dictionary<string, string>> Segments = new(() => (
        from setting in CretoConfiguration.Reference.Effective()
        let segments = setting.Key.Split('.')[1..]
        from length in Enumerable.Range(1, segments.Length)
        select string.Join('.', segments[..length])).Distinct().ToDictionary(Normalized, path => path.Split('.')[^1]));

    // .NET's configuration ignores the case of names too, so a name is spelt as in HOCON or the options, else as in
    // the first provider that has it. Variables and arguments, which only tune what others name, come last.
    private readonly HashSet<(bool IsInstance, string Name)> _inHocon;
    private readonly Dictionary<(bool IsInstance, string Upper), string> _spellings = [];

    private SectionLayer(CretoConfiguration below)
    {
        _inHocon = [.. NamesIn(below.Whole())];
        foreach (var (isInstance, name) in _inHocon)
            _spellings.TryAdd((isInstance, name.ToUpperInvariant()), name);
    }

    // A colon separates the parts of a path, unless it is in the brackets of an IPv6 address or before a port.
    [GeneratedRegex(@"^(\[[^\]]*\]|[^:])*(:[0-9]+(?=:|$))?", RegexOptions.ExplicitCapture, 10_000)]
    private static partial Regex Name { get; }

    /// <summary>Returns a configuration that is overridden by values, of which the last one wins.</summary>
    /// <param name="below">The configuration to override.</param>
    /// <param name="root">The key of the section in HOCON.</param>
    /// <param name="values">The values.</param>
    /// <param name="others">All other layers, if there are more than those below.</param>
    public static CretoConfiguration Over(
        CretoConfiguration below, string root, List<SectionValue> values, CretoConfiguration? others = null)
    {
        var layer = new SectionLayer(others ?? below);
        foreach (var value in values.Where(value => !value.IsFromShell))
            layer.PlaceOf(root, value.Path); // This records the spellings.
        return below.WithValues(
            from value in values
            let place = layer.PlaceOf(root, value.Path)
            group (place.Item, value.Text, value.FullPath) by (place.Key, place.Inside) into setting
            let text = TextOf(setting.Key.Inside, [.. setting.Select(one => (one.Item, one.Text))])
            where text is not null
            select (setting.Key.Key, text, $"configuration {setting.Last().FullPath}"));
    }

    /// <summary>Returns the exception for a file of .NET's configuration that cannot be parsed.</summary>
    public static CretoConfigurationException NotJson(string file, Exception cause) =>
        new(ConfigurationProblem.OfText(new(file), $"it is not valid JSON: {cause.Message.TrimEnd('.')}", found: null));

    private static IEnumerable<(bool IsInstance, string Name)> NamesIn(ObjectExpression section) =>
        from field in section.Fields
        from inner in field.Value.OfType<ObjectExpression>()
        from name in field.Key is InstancesReader.Section or "peers" or "members"
            ? inner.Fields.Keys.Select(name => (field.Key == InstancesReader.Section, name)).Concat(NamesIn(inner))
            : NamesIn(inner)
        select name;

    // Returns the HOCON key, its part after the last name, and the index if the value is an item of a list.
    private (string Key, string Inside, int? Item) PlaceOf(string key, string path)
    {
        var inside = "";
        while (path.Length > 0)
        {
            var isName = CretoKeys.OfNode.OfNames.Contains(inside);
            if (!isName && int.TryParse(path, NumberStyles.None, CultureInfo.InvariantCulture, out var item))
                return (key, inside, item);
            var part = isName ? Name.Match(path).Value : path.Split(':')[0];
            var segment = isName ? Key.Quote(Spell(inside == InstancesReader.Section, part)) : SegmentOf(inside, part);
            inside = isName ? "" : inside.Length == 0 ? segment : $"{inside}.{segment}";
            (key, path) = ($"{key}.{segment}", path[Math.Min(part.Length + 1, path.Length)..]);
        }
        return (key, inside, null);
    }

    private string Spell(bool isInstance, string name)
    {
        var key = (isInstance, name.ToUpperInvariant());
        return _inHocon.Contains((isInstance, name)) || _spellings.TryAdd(key, name) ? name : _spellings[key];
    }

    // Returns the HOCON spelling of one key segment. A peer's keys are not in the table, but they repeat the keys of
    // the circuit-breaker section, so the second lookup tries that section.
    private static string SegmentOf(string inside, string name)
    {
        var path = Normalized(inside.Length == 0 ? name : $"{inside}.{name}");
        return Segments.Value.GetValueOrDefault(path)
            ?? Segments.Value.GetValueOrDefault($"circuitbreaker.{path}")
            ?? Key.Of(name);
    }

    private static string Normalized(string path) => path
        .Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();

    // .NET's configuration has a value for each item of a list, so that a later source can replace one item.
    private static string? TextOf(string inside, List<(int? Item, string? Text)> values)
    {
        var items = values.Where(value => value.Item is not null).GroupBy(value => value.Item).OrderBy(item => item.Key)
            .Select(item => item.Last().Text).OfType<string>().ToList();
        return items.Count > 0 ? $"[{string.Join(", ", items)}]"
            : values.FindLast(value => value.Item is null).Text is { } text ? ToHocon(inside, text)
            : null;
    }

    // .NET writes True, ObserveOnly and 00:00:12 where HOCON has true, observe-only and 12s. The value of a text
    // setting, such as the name of a node, is not converted.
    private static string ToHocon(string path, string value)
    {
        var kind = (CretoKeys.OfNode.Find(path) ?? CretoKeys.OfPeer.Find(path))?.Kind;
        if (kind is null || kind.TryRead(value, out _, out _))
            return value;
        var converted = value.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time)
                ? new Duration(TimeSpan.Zero, TimeSpan.MaxValue).Write(time)
                : Key.Of(value);
        return kind.TryRead(converted, out _, out _) ? converted : value;
    }
}
