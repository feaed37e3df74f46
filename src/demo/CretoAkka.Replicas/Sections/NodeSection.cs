using System.Globalization;
using System.Net;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace CretoAkka.Replicas.Sections;

/// <summary>
/// Reads one of the node's configuration sections, and tracks the keys read in order to detect unknown keys. Each error
/// message is one sentence. Use an instance only once.
/// </summary>
/// <param name="config">The whole configuration.</param>
/// <param name="name">The name of the top-level section.</param>
/// <param name="source">The source to name in error messages.</param>
internal sealed class NodeSection(Config config, string name, string source)
{
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    /// <summary>Reads a string. Returns an empty string if the key is missing.</summary>
    public string Text(string key)
    {
        _known.Add(key);
        RefuseNoSection(key);
        return Value(key)?.GetString() ?? "";
    }

    /// <summary>Reads a port number.</summary>
    public int Port(string key) =>
        int.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var port)
        && port is > 0 and <= IPEndPoint.MaxPort
            ? port
            : throw Wrong(key, $"a port from 1 to {IPEndPoint.MaxPort}");

    /// <summary>Reads a positive integer.</summary>
    public int Count(string key) =>
        int.TryParse(Text(key), NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0
            ? count
            : throw Wrong(key, "a number above 0");

    /// <summary>Reads a positive, finite duration.</summary>
    public TimeSpan Time(string key) =>
        DurationText.TryParse(Text(key).Trim(), out var time) && time is { } length
            ? length
            : throw Wrong(key, "a duration such as 500ms, 5s or 1m");

    /// <summary>Reads a Boolean.</summary>
    public bool Switch(string key) => Text(key) switch
    {
        "on" or "true" or "yes" => true,
        "off" or "false" or "no" => false,
        _ => throw Wrong(key, "on or off"),
    };

    /// <summary>Returns the names of a key's children.</summary>
    public IReadOnlyList<string> NamesBelow(string key) =>
        Value(key) is { } value && value.IsObject() ? [.. value.GetObject().Items.Keys] : [];

    /// <summary>Creates the exception for an invalid value.</summary>
    public ConfigurationException Wrong(string key, string expected) => new(
        $"{source}: {key} is '{Value(key)?.GetString()}'; expected {expected}.");

    /// <summary>Rejects keys that were never read. They are probably misspelled, and would have no effect.</summary>
    public void RefuseOtherKeys()
    {
        var all = config.GetValue(name) is { } section ? Flatten(name, section) : [];
        if (all.FirstOrDefault(key => !_known.Contains(key)) is { } unknown)
            throw new ConfigurationException(
                $"{source}: {unknown} is not a known key; expected one of {string.Join(", ", _known)}.");
    }

    // A plain value in place of a section would hide all keys of that section.
    private void RefuseNoSection(string key)
    {
        for (var dot = key.IndexOf('.', StringComparison.Ordinal);
            dot > 0;
            dot = key.IndexOf('.', dot + 1, StringComparison.Ordinal))
        {
            if (Value(key[..dot]) is { } value && !value.IsObject())
                throw Wrong(key[..dot], "a section in { }");
        }
    }

    private HoconValue? Value(string key)
    {
        var value = config.Root;
        foreach (var part in key.Split('.'))
            value = value is not null && value.IsObject() ? value.GetObject().Items.GetValueOrDefault(part) : null;
        return value;
    }

    private static IEnumerable<string> Flatten(string path, HoconValue value) => value.IsObject()
        ? value.GetObject().Items.SelectMany(item => Flatten($"{path}.{item.Key}", item.Value))
        : [path];
}
