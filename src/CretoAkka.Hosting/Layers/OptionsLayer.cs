using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using CretoAkka.Configuration;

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
