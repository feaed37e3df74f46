using System.Collections.Immutable;

namespace CretoAkka.Configuration.Hocon;

/// <summary>A value as it was written, with unresolved substitutions.</summary>
internal closed record HoconExpression(ConfigurationOrigin Origin);

/// <summary>A text, with or without quotes.</summary>
internal sealed record TextExpression(string Text, ConfigurationOrigin Origin) : HoconExpression(Origin)
{
    /// <summary>Whether the text is the unquoted word <c>null</c>.</summary>
    public bool IsNull { get; init; }

    /// <summary>Whether the text was read earlier, and has come back through Akka's <c>Config</c>.</summary>
    public bool IsImported { get; init; }
}

/// <summary><c>null</c>: unsets a value. Only the default from <c>reference.conf</c> remains.</summary>
internal sealed record NullExpression(ConfigurationOrigin Origin) : HoconExpression(Origin);

/// <summary>A list.</summary>
internal sealed record ArrayExpression(ImmutableArray<HoconExpression> Items, ConfigurationOrigin Origin)
    : HoconExpression(Origin);

/// <summary>
/// A substitution: <c>${path}</c> or <c>${?path}</c>. In an included file, the path is first looked up relative to
/// <paramref name="Base"/>, the section that contains the include.
/// </summary>
internal sealed record SubstitutionExpression(
    ImmutableArray<string> Base, ImmutableArray<string> Path, bool Optional, ConfigurationOrigin Origin)
    : HoconExpression(Origin)
{
    // Equality is by reference. The resolver detects a cycle when it meets the same substitution again, and two
    // substitutions with the same text at different places are not a cycle.
    public bool Equals(SubstitutionExpression? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(this);
}

/// <summary>Several values on one line, each with the blanks before it.</summary>
internal sealed record ConcatenationExpression(
    ImmutableArray<(string Blanks, HoconExpression Value)> Parts, ConfigurationOrigin Origin) : HoconExpression(Origin);

/// <summary>
/// One or more consecutive <c>+=</c>, where <c>a += x</c> means <c>a = ${?a} [x]</c>. Consecutive appends are merged
/// into one expression. Otherwise they would form a chain of substitutions, and a long chain would exceed the
/// resolver's limit.
/// </summary>
internal sealed record AppendExpression(
    SubstitutionExpression Before, ImmutableList<HoconExpression> Items, ConfigurationOrigin Origin)
    : HoconExpression(Origin)
{
    /// <summary>The expression that <c>+=</c> stands for.</summary>
    public ConcatenationExpression Meaning =>
        new([("", Before), ("", new ArrayExpression([.. Items], Origin))], Origin);

    /// <summary>Merges the next append into this expression. Returns null if the two cannot be merged.</summary>
    public AppendExpression? With(AppendExpression next) =>
        next.Items.TrueForAll(IsLiteral) ? next with { Before = Before, Items = Items.AddRange(next.Items) } : null;

    // Whether a value contains no substitution. Only such items can be merged into the previous append: a substitution
    // may refer to the list itself, and must then see the items that the previous append added.
    private static bool IsLiteral(HoconExpression value) => value switch
    {
        TextExpression or NullExpression => true,
        ArrayExpression list => list.Items.All(IsLiteral),
        ObjectExpression section => section.Fields.Values.All(assigned => assigned.TrueForAll(IsLiteral)),
        _ => false,
    };
}

/// <summary>
/// A section as it was written. Each key keeps all values assigned to it, oldest first, because the newest may be an
/// optional substitution that resolves to nothing. Mutable while files are read into it.
/// </summary>
internal sealed record ObjectExpression(ConfigurationOrigin Origin) : HoconExpression(Origin)
{
    public Dictionary<string, List<HoconExpression>> Fields { get; } = [];

    /// <summary>Problems that do not prevent reading, such as an included file that is missing.</summary>
    public List<ConfigurationProblem> Warnings { get; } = [];

    /// <summary>The files that were read for this section, and those that were missing.</summary>
    public List<SourceFile> Files { get; } = [];

    /// <summary>The warnings of this section and of all sections in it.</summary>
    public IEnumerable<ConfigurationProblem> AllWarnings =>
        Warnings.Concat(Sections.SelectMany(inner => inner.AllWarnings));

    /// <summary>The files of this section and of all sections in it.</summary>
    public IEnumerable<SourceFile> AllFiles => Files.Concat(Sections.SelectMany(inner => inner.AllFiles));

    private IEnumerable<ObjectExpression> Sections =>
        Fields.Values.SelectMany(assigned => assigned).OfType<ObjectExpression>();

    /// <summary>Assigns a value to a path. Sections assigned to the same path are merged.</summary>
    public void Assign(ReadOnlySpan<string> path, HoconExpression value)
    {
        if (path.Length > 1)
            Child(path[0], value.Origin).Assign(path[1..], value);
        else if (value is ObjectExpression section)
            Child(path[0], value.Origin).Merge(section);
        else
            Add(Assigned(path[0]), value);
    }

    private static void Add(List<HoconExpression> assigned, HoconExpression value)
    {
        if (value is AppendExpression next && assigned is [.., AppendExpression last] && last.With(next) is { } both)
            assigned[^1] = both;
        else
            assigned.Add(value);
    }

    /// <summary>Returns the values that come from <c>reference.conf</c>.</summary>
    public ObjectExpression OfReference()
    {
        var reference = new ObjectExpression(Origin);
        foreach (var (key, values) in Fields)
            foreach (var value in values.Where(value => CretoConfiguration.IsReference(value.Origin)))
                reference.Assign([key], value is ObjectExpression section ? section.OfReference() : value);
        return reference;
    }

    /// <summary>
    /// Copies all assignments of another section into this section. The other section is not changed.
    /// </summary>
    public void Merge(ObjectExpression newer)
    {
        Warnings.AddRange(newer.Warnings);
        Files.AddRange(newer.Files);
        foreach (var (key, values) in newer.Fields)
            foreach (var value in values)
                Assign([key], value);
    }

    private ObjectExpression Child(string key, ConfigurationOrigin origin)
    {
        var assigned = Assigned(key);
        if (assigned.Count > 0 && assigned[^1] is ObjectExpression existing)
            return existing;
        var child = new ObjectExpression(origin);
        assigned.Add(child);
        return child;
    }

    private List<HoconExpression> Assigned(string key)
    {
        if (!Fields.TryGetValue(key, out var assigned))
            Fields[key] = assigned = [];
        return assigned;
    }
}

/// <summary>A resolved value.</summary>
internal abstract record ConfigurationNode(ConfigurationOrigin Origin)
{
    /// <summary>Returns the values in this node that are no sections, with their paths below the given one.</summary>
    public IEnumerable<(string Path, ConfigurationNode Value)> Leaves(string path) => this is ObjectNode section
        ? section.Fields.SelectMany(inner => inner.Value.Leaves($"{path}.{HoconText.Segment(inner.Key)}"))
        : [(path, this)];
}

/// <summary>
/// The value of a <see cref="NullExpression"/>. The node is kept until all sections are merged, so that it hides older
/// values from any source. The resolver removes it from the final result.
/// </summary>
internal sealed record NullNode(ConfigurationOrigin Origin) : ConfigurationNode(Origin);

internal sealed record TextNode(string Text, ConfigurationOrigin Origin) : ConfigurationNode(Origin);

internal sealed record ArrayNode(ImmutableArray<ConfigurationNode> Items, ConfigurationOrigin Origin)
    : ConfigurationNode(Origin)
{
    /// <summary>
    /// Returns the items in brackets, separated by commas. Returns null if an item is not a text or contains a comma.
    /// </summary>
    public string? ToText()
    {
        var texts = Items.Select(item => (item as TextNode)?.Text).ToArray();
        var isPlain = texts.All(text => text?.IndexOf(',', StringComparison.Ordinal) < 0);
        return isPlain ? $"[{string.Join(", ", texts)}]" : null;
    }
}

internal sealed record ObjectNode(ImmutableDictionary<string, ConfigurationNode> Fields, ConfigurationOrigin Origin)
    : ConfigurationNode(Origin)
{
    public static readonly ObjectNode Empty =
        new(ImmutableDictionary<string, ConfigurationNode>.Empty, ConfigurationOrigin.Unknown);

    /// <summary>
    /// Whether this section hides all older values of its key instead of merging with them. True if the key's previous
    /// value was not a section, as in <c>a { x = 1 }, a = 5, a { y = 2 }</c>, where x is lost.
    /// </summary>
    public bool ReplacesOlder { get; private init; }

    /// <summary>Returns a section that has only a value at a path, whose segments need no quotes.</summary>
    public static ObjectNode At(string path, ConfigurationNode value) => (ObjectNode)path.Split('.').Reverse()
        .Aggregate(value, (inner, segment) => new ObjectNode(Empty.Fields.Add(segment, inner), value.Origin));

    /// <summary>Returns an older value, overridden by a newer one.</summary>
    public static ConfigurationNode Overlay(ConfigurationNode older, ConfigurationNode newer) =>
        newer is not ObjectNode { ReplacesOlder: false } section ? newer
        : older is ObjectNode below ? below.With(section)
        : section with { ReplacesOlder = true };

    /// <summary>Returns the value at a path, or null if there is none.</summary>
    public ConfigurationNode? Find(ReadOnlySpan<string> path)
    {
        if (path.IsEmpty)
            return this;
        var child = Fields.GetValueOrDefault(path[0]);
        return path.Length == 1 ? child : (child as ObjectNode)?.Find(path[1..]);
    }

    /// <summary>Returns this section, overridden by another one.</summary>
    public ObjectNode With(ObjectNode newer)
    {
        var fields = Fields.ToBuilder();
        foreach (var (key, value) in newer.Fields)
            fields[key] = fields.TryGetValue(key, out var older) ? Overlay(older, value) : value;
        return this with { Fields = fields.ToImmutable() };
    }
}
