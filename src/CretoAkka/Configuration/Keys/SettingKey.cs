using System.Collections.Immutable;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Describes one configuration key: its path, and the values that it accepts. Immutable.</summary>
internal abstract class SettingKey(string path)
{
    /// <summary>The key, relative to its section.</summary>
    public string Path { get; } = path;

    public abstract string Expected { get; }

    /// <summary>Whether the value must not be shown.</summary>
    public abstract bool IsSecret { get; }

    /// <summary>Whether the value may be a list.</summary>
    public abstract bool IsList { get; }

    /// <summary>Returns whether a text can be parsed as a value of this key. Does not check the range.</summary>
    public abstract bool CanRead(string text);
}

/// <summary>A key whose value is stored in a <typeparamref name="TDraft"/>.</summary>
internal abstract class SettingKey<TDraft>(string path) : SettingKey(path)
{
    /// <summary>
    /// Parses a text and stores its value in the draft. Returns false if the text is invalid or the value is out of
    /// range.
    /// </summary>
    public abstract bool TryApply(ref TDraft draft, string text, out string? meant);

    /// <summary>Returns whether the stored value is in range.</summary>
    public abstract bool Allows(TDraft draft);

    /// <summary>Returns the stored value as HOCON text.</summary>
    public abstract string Write(TDraft draft);

    /// <summary>Returns the stored value.</summary>
    public abstract object? ValueOf(TDraft draft);

    /// <summary>
    /// Wraps this key for use with an outer draft that contains this key's draft. The path of the new key is prefixed
    /// with <paramref name="section"/>.
    /// </summary>
    public SettingKey<TOuter> Within<TOuter>(
        string section, Func<TOuter, TDraft> get, Func<TOuter, TDraft, TOuter> set) =>
        new NestedKey<TOuter, TDraft>(section, this, get, set);
}

internal sealed class SettingKey<TDraft, T>(
    string path, ValueKind<T> kind, Func<TDraft, T> get, Func<TDraft, T, TDraft> set) : SettingKey<TDraft>(path)
{
    public override string Expected => kind.Expected;

    public override bool IsSecret => kind.IsSecret;

    public override bool IsList => kind.IsList;

    public override bool CanRead(string text) => kind.TryRead(text, out _, out _);

    public override bool TryApply(ref TDraft draft, string text, out string? meant)
    {
        if (!kind.TryRead(text, out var value, out meant) || !kind.Allows(value))
            return false;
        draft = set(draft, value);
        return true;
    }

    public override bool Allows(TDraft draft) => kind.Allows(get(draft));

    public override string Write(TDraft draft) => kind.Write(get(draft));

    public override object? ValueOf(TDraft draft) => get(draft);
}

internal sealed class NestedKey<TOuter, TDraft>(
    string section, SettingKey<TDraft> inner, Func<TOuter, TDraft> get, Func<TOuter, TDraft, TOuter> set)
    : SettingKey<TOuter>($"{section}.{inner.Path}")
{
    public override string Expected => inner.Expected;

    public override bool IsSecret => inner.IsSecret;

    public override bool IsList => inner.IsList;

    public override bool CanRead(string text) => inner.CanRead(text);

    public override bool TryApply(ref TOuter draft, string text, out string? meant)
    {
        var nested = get(draft);
        if (!inner.TryApply(ref nested, text, out meant))
            return false;
        draft = set(draft, nested);
        return true;
    }

    public override bool Allows(TOuter draft) => inner.Allows(get(draft));

    public override string Write(TOuter draft) => inner.Write(get(draft));

    public override object? ValueOf(TOuter draft) => inner.ValueOf(get(draft));
}

/// <summary>The keys that a section may have, and its inner sections. Immutable.</summary>
internal sealed class SettingKeyTable<TDraft>
{
    private readonly ImmutableDictionary<string, SettingKey<TDraft>> _keys;
    private readonly ImmutableSortedSet<string> _sections;
    private readonly ImmutableSortedSet<string> _ofNames;

    /// <param name="keys">The keys.</param>
    /// <param name="ofNames">
    /// The inner sections whose keys are names that the user chooses, such as peers. Another reader handles them.
    /// </param>
    public SettingKeyTable(IEnumerable<SettingKey<TDraft>> keys, params IEnumerable<string> ofNames)
    {
        _keys = keys.ToImmutableDictionary(key => key.Path, StringComparer.Ordinal);
        _ofNames = ofNames.ToImmutableSortedSet(StringComparer.Ordinal);
        _sections = _keys.Keys.SelectMany(Above).Concat(_ofNames).ToImmutableSortedSet(StringComparer.Ordinal);
    }

    public IEnumerable<string> Names => _ofNames;

    public SettingKey<TDraft>? Find(string path) => _keys.GetValueOrDefault(path);

    public bool IsSection(string path) => _sections.Contains(path);

    public bool IsOfNames(string path) => _ofNames.Contains(path);

    public string Nearest(string path) => NearestKey.Of(path, _keys.Keys.Concat(_sections));

    public string? Suggest(string path) => KeySuggestion.For(path, _keys.Keys.Concat(_sections));

    private static IEnumerable<string> Above(string path)
    {
        for (var dot = path.LastIndexOf('.', StringComparison.Ordinal);
            dot > 0;
            dot = path.LastIndexOf('.', dot - 1, StringComparison.Ordinal))
            yield return path[..dot];
    }
}
