using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using CretoAkka.Configuration;
using CretoAkka.Configuration.Keys;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Layers;

/// <summary>Converts options to HOCON values, so that the HOCON reader validates the options too.</summary>
internal static class OptionsLayer
{
    private const string Source = "the options";

    /// <summary>
    /// Returns the configuration <paramref name="below"/>, overridden by every option that has a value. The root
    /// section is added even if no option is set.
    /// </summary>
    public static CretoConfiguration Over(CretoConfiguration below, string root, CretoOptions options) =>
        Values(root, options).Prepend((root, null)).Aggregate(below, static (whole, v) => v.Value is { } value
            ? whole.WithValue(v.Key, value, Source)
            : whole.WithText($"{v.Key} {{ }}", Source));

    // A key with a null value becomes an empty section, so that a peer exists even if none of its options are set.
    private static IEnumerable<(string Key, string? Value)> Values(string section, object options) =>
        from property in options.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public)
        let value = property.GetValue(options)
        where value is not null
        from written in ValuesAt($"{section}.{Key.Of(property.Name)}", value)
        select written;

    private static IEnumerable<(string Key, string? Value)> ValuesAt(string key, object value) => value switch
    {
        IDictionary names => names.Keys.Cast<string>().SelectMany(
            name => ValuesAt($"{key}.{Key.Quote(name)}", names[name]!)),
        IList<string> { Count: 0 } => [],
        IList<string> list => [(key, $"[{string.Join(", ", list)}]")],
        _ => Text(value) is { } text ? [(key, text)] : Values(key, value).Prepend((key, null)),
    };

    private static string? Text(object value) => value switch
    {
        string text => text,
        bool on => on ? "on" : "off",
        TimeSpan time => string.Create(
            CultureInfo.InvariantCulture, $"{(decimal)time.Ticks / TimeSpan.TicksPerMillisecond}ms"),
        Enum word => Key.Of(word.ToString()),
        double number => number.ToString("R", CultureInfo.InvariantCulture),
        int or long => ((IFormattable)value).ToString(null, CultureInfo.InvariantCulture),
        _ => null,
    };
}

/// <summary>Formats the segments of HOCON keys.</summary>
internal static class Key
{
    /// <summary>
    /// Converts a .NET name or an environment variable's name to a HOCON key: <c>FailureThreshold</c> and
    /// <c>FAILURE_THRESHOLD</c> both become <c>failure-threshold</c>.
    /// </summary>
    public static string Of(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name).Replace('_', '-');

    /// <summary>Quotes a name, which may contain any characters, as one segment of a HOCON key.</summary>
    public static string Quote(string name) =>
        $"\"{JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}

/// <summary>
/// Converts a section of .NET's configuration to HOCON values. The section may come from files, the environment, the
/// command line or secrets.
/// </summary>
internal static class SectionLayer
{
    // The keys in these sections are names that the user chose, so their spelling is kept. The paths are relative to
    // the root.
    private static readonly string[] NameSections = ["instances", "circuit-breaker.peers", "quorum.members"];

    /// <summary>
    /// Returns the configuration <paramref name="below"/>, overridden by the values of a .NET section. An absent
    /// section adds nothing.
    /// </summary>
    /// <exception cref="CretoConfigurationException">The section has more values than a file may have.</exception>
    public static CretoConfiguration Over(CretoConfiguration below, string root, IConfiguration section)
    {
        SectionSize.Check(section);
        return below.WithValues(
            Values(root, inside: "", section.GetChildren()).Select(v => (v.Key, v.Value, $"configuration {v.Path}")));
    }

    /// <summary>Returns the exception for a file of .NET's configuration that cannot be parsed.</summary>
    public static CretoConfigurationException NotJson(string file, Exception cause) =>
        new(ConfigurationProblem.OfText(new(file), $"it is not valid JSON: {cause.Message.TrimEnd('.')}", found: null));

    private static IEnumerable<(string Key, string Value, string Path)> Values(
        string key, string inside, IEnumerable<IConfigurationSection> children) =>
        from child in children
        let isName = NameSections.Contains(inside, StringComparer.Ordinal)
        let segment = isName ? Key.Quote(child.Key) : SegmentOf(inside, child.Key)
        // The keys below an instance or peer name are the usual setting keys again. Restart the relative path after the
        // name, so that those keys are recognized.
        let below = isName ? "" : inside.Length == 0 ? segment : $"{inside}.{segment}"
        from value in ValuesAt($"{key}.{segment}", below, child)
        select value;

    // .NET's configuration ignores case, so a key such as FAILURETHRESHOLD has no word boundaries. This table maps such
    // keys to the HOCON spelling in reference.conf.
    private static readonly Lazy<Dictionary<string, string>> Segments = new(() => (
        from setting in CretoConfiguration.Reference.Effective()
        let segments = setting.Key.Split('.')[1..]
        from length in Enumerable.Range(1, segments.Length)
        select string.Join('.', segments[..length])).Distinct().ToDictionary(Plain, path => path.Split('.')[^1]));

    // Returns the HOCON spelling of one key segment. A peer's keys are not in the table, but they repeat the keys of
    // the circuit-breaker section, so the second lookup tries that section.
    private static string SegmentOf(string inside, string name)
    {
        var path = Plain(inside.Length == 0 ? name : $"{inside}.{name}");
        return Segments.Value.GetValueOrDefault(path)
            ?? Segments.Value.GetValueOrDefault($"circuitbreaker.{path}")
            ?? Key.Of(name);
    }

    private static string Plain(string path) => path
        .Replace("-", "", StringComparison.Ordinal).Replace("_", "", StringComparison.Ordinal).ToLowerInvariant();

    // Each call of GetChildren reads all keys of the configuration, so it is left out for a single value.
    private static IEnumerable<(string Key, string Value, string Path)> ValuesAt(
        string key, string inside, IConfigurationSection section)
    {
        var isSingle = section.Value is { Length: > 0 } && KeyAt(inside) is not { IsList: true };
        IConfigurationSection[] children = isSingle ? [] : [.. section.GetChildren()];
        return !NameSections.Contains(inside, StringComparer.Ordinal) && List(children) is { } list
            ? [(key, list, section.Path)]
            : section.Value is { } value ? [(key, ToHocon(inside, value), section.Path)]
            : Values(key, inside, children);
    }

    private static SettingKey? KeyAt(string path) =>
        CretoKeys.All.Concat<SettingKey>(PeerKeys.Own).FirstOrDefault(known => known.Path == path);

    // .NET's configuration represents a list as children with the keys 0, 1, 2 and so on. Returns null if these are not
    // a list.
    private static string? List(IConfigurationSection[] items)
    {
        var isList = items.Length > 0 && items.Select((item, i) => (item, i)).All(
            pair => pair.item.Value is not null && pair.item.Key == pair.i.ToString(CultureInfo.InvariantCulture));
        return isList ? $"[{string.Join(", ", items.Select(item => item.Value))}]" : null;
    }

    // .NET writes True, ObserveOnly and 00:00:12 where HOCON has true, observe-only and 12s. The value of a text
    // setting, such as the name of a node, is not converted.
    private static string ToHocon(string path, string value)
    {
        var key = KeyAt(path);
        if (key is null || key.CanRead(value))
            return value;
        var converted = value.Contains(':', StringComparison.Ordinal)
            && TimeSpan.TryParse(value, CultureInfo.InvariantCulture, out var time)
                ? Ranges.Time.Write(time)
                : Key.Of(value);
        return key.CanRead(converted) ? converted : value;
    }
}
