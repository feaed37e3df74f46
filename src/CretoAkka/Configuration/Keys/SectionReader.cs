using CretoAkka.Configuration.Hocon;
using CretoAkka.Configuration.Values;

namespace CretoAkka.Configuration.Keys;

/// <summary>Reads the keys of one section, and refuses unknown keys and values that are out of range.</summary>
/// <param name="table">The keys that the section may have.</param>
/// <param name="prefix">The full key of the section.</param>
/// <param name="problems">Receives the errors. Reading continues after an error.</param>
internal sealed class SectionReader(SettingKeyTable table, string prefix, ProblemList problems)
{
    public const string ExpectedSection = "a section in { }";

    /// <summary>Reads a section, except the inner sections whose keys are names that the user chooses.</summary>
    /// <param name="section">The section.</param>
    /// <param name="values">The values that the section overrides.</param>
    /// <param name="above">The path of an inner section, with a final dot.</param>
    public SettingValues Read(ObjectNode section, SettingValues values, string above = "")
    {
        foreach (var (name, node) in section.Fields.TakeWhile(_ => !problems.IsFull))
        {
            var path = above + HoconText.Segment(name);
            if (table.OfNames.Contains(path))
                continue;
            if (table.Find(path) is { } key)
                values = Read(key, $"{prefix}.{path}", node, problems) is { } value ? values.With(value) : values;
            else if (!table.IsSection(path))
                RefuseUnknown(path, node);
            else if (node is ObjectNode inner)
                values = Read(inner, values, path + ".");
            else
                problems.Add($"{prefix}.{path}", node, ExpectedSection);
        }
        return values;
    }

    /// <summary>Reads one value. Returns null after adding a problem.</summary>
    public static SettingValue? Read(SettingKey key, string fullKey, ConfigurationNode node, ProblemList problems)
    {
        var (value, meant) = ((node as CodeNode)?.Value, (string?)null);
        var text = (node as TextNode)?.Text ?? (key.Kind is ListOfTexts ? (node as ArrayNode)?.ToText() : null);
        var isRead = node is CodeNode || (text is not null && key.Kind.TryRead(text, out value, out meant));
        var kind = node is CodeNode ? key.KindInCode : key.Kind;
        if (isRead && kind.Allows(value))
            return new(key, value, fullKey, node.Origin);
        var shown = node is CodeNode ? new TextNode(key.Kind.Write(value), node.Origin) : key.Shown(node);
        problems.Add(fullKey, shown, kind.Expected, meant);
        return null;
    }

    private void RefuseUnknown(string path, ConfigurationNode node)
    {
        var isName = table == CretoKeys.OfPeer && HasKnownKey(node);
        problems.Add(
            $"{prefix}.{path}",
            table.Shown(path, node),
            isName ? "a known key; write a peer's name that has dots in double quotes" : "a known key",
            isName ? Quoted(path, node) : table.Suggest(path) is { } meant ? $"{prefix}.{meant}" : null);
    }

    // HOCON reads a peer name with unquoted dots as nested sections. Returns the key with the whole name in quotes, as
    // a suggestion for the error message.
    private string Quoted(string path, ConfigurationNode node)
    {
        var name = prefix.LastIndexOf($".{CretoKeys.Peers}.", StringComparison.Ordinal) + CretoKeys.Peers.Length + 2;
        var rest = path;
        while (node is ObjectNode { Fields: { IsEmpty: false } fields }
            && fields.First() is var (key, inner) && !IsKnown(key))
            (rest, node) = ($"{rest}.{key}", inner);
        return prefix[..name] + Printable.Quote($"{prefix[name..]}.{rest}");
    }

    private bool HasKnownKey(ConfigurationNode node) =>
        node is ObjectNode section && section.Fields.Any(f => IsKnown(f.Key) || HasKnownKey(f.Value));

    private bool IsKnown(string path) => table.Find(path) is not null || table.IsSection(path);
}
