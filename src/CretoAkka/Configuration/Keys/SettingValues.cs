using System.Collections.Immutable;

namespace CretoAkka.Configuration.Keys;

/// <summary>The values of the node or of one peer, by the ids of their keys. Immutable.</summary>
internal sealed record SettingValues(ImmutableDictionary<string, SettingValue> ById)
{
    public static readonly SettingValues None = new([]);

    /// <summary>The value of a key. Null also if the key was not read.</summary>
    public object? this[string id] => ById.GetValueOrDefault(id)?.Value;

    public SettingValues With(SettingValue value) => new(ById.SetItem(value.Key.Id, value));
}

/// <summary>The value of a key, and where it was set. A peer shares the values that it inherits.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="FullKey">The key as it was written, from the root.</param>
/// <param name="Origin">The place where it was written.</param>
internal sealed record SettingValue(SettingKey Key, object? Value, string FullKey, ConfigurationOrigin Origin)
{
    public string Text => Key.Kind.Write(Value);

    /// <summary>Returns the problem that this value is not the expected one.</summary>
    public ConfigurationProblem Refused(string expected) =>
        ConfigurationProblem.OfValue(Origin, FullKey, Text, expected);
}
