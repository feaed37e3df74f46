using System.Collections.Immutable;

namespace CretoAkka.Configuration.Hocon;

/// <summary>
/// Resolves substitutions: first in the whole configuration, then in the environment. An optional substitution without
/// a value keeps the earlier value. A substitution that depends on itself is an error. The total work is limited.
/// </summary>
internal sealed class HoconResolver(ObjectExpression root, Func<string, string?> environment)
{
    private const int MaxEvaluations = 250_000;
    private const int MaxChainLength = 64;

    // The substitutions that are being resolved, the innermost last.
    private readonly List<SubstitutionExpression> _inProgress = [];

    // The assigned values that are being evaluated. A substitution inside such a value sees only earlier assignments,
    // so that a value can extend its previous value: path = ${path}":/more".
    private readonly HashSet<HoconExpression> _evaluating = new(ReferenceEqualityComparer.Instance);
    private int _evaluations;
    private bool _hasMetNull;
    private ObjectNode? _defaults;

    /// <summary>
    /// Returns the resolved value at a path, or null if there is none. An empty path returns the whole configuration.
    /// </summary>
    /// <exception cref="CretoConfigurationException">A substitution cannot be resolved.</exception>
    public ConfigurationNode? Resolve(params ReadOnlySpan<string> path) => WithoutNulls(
        path.IsEmpty ? WithDefaults(EvaluateSection(root), DefaultAt([])) : Lookup([.. path]));

    private ConfigurationNode? Lookup(ImmutableArray<string> path)
    {
        var oldestFirst = new List<Assignment>();
        Collect(root, path, oldestFirst);
        var found = Merge(ValuesOf(oldestFirst));
        return WithDefaults(found, DefaultAt(path));
    }

    // Collects the assignments that may give a path its value, without evaluating them. Stops and returns false at the
    // assignment that is being evaluated, because a self-reference must see only earlier assignments.
    private bool Collect(HoconExpression value, ImmutableArray<string> path, List<Assignment> oldestFirst)
    {
        Spend(1, value.Origin);
        if (!path.IsEmpty && value is ObjectExpression section)
            return section.Fields.GetValueOrDefault(path[0]) is not { } assigned
                || CollectAll(assigned, path[1..], oldestFirst);
        if (!_evaluating.Contains(value))
        {
            oldestFirst.Add(new(value, path));
            return true;
        }
        if (path.IsEmpty)
            return false;
        List<HoconExpression> parts =
            value is ConcatenationExpression joined ? [.. joined.Parts.Select(part => part.Value)] : [value];
        // In d = ${base} { l += 2 }, the += must see the l of base. So the parts of the concatenation are treated as
        // consecutive assignments to d.
        return parts.Exists(part => part is ObjectExpression)
            ? CollectAll(parts, path, oldestFirst)
            : !parts.Contains(_inProgress[^1]);
    }

    private bool CollectAll(List<HoconExpression> values, ImmutableArray<string> path, List<Assignment> oldestFirst) =>
        values.TrueForAll(value => Collect(value, path, oldestFirst));

    // Yields the value that each assignment gives the path, lazily and newest first. Stops after an assignment that
    // replaces an enclosing section instead of merging with it: a = 5 hides every older value of a.b.
    private IEnumerable<ConfigurationNode?> ValuesOf(List<Assignment> oldestFirst)
    {
        foreach (var (value, path) in Enumerable.Reverse(oldestFirst))
        {
            var (node, hidesOlder) = (EvaluateAssigned(value), false);
            foreach (var key in path)
            {
                hidesOlder |= node is not (null or ObjectNode { ReplacesOlder: false });
                node = (node as ObjectNode)?.Fields.GetValueOrDefault(key);
            }
            yield return node;
            if (hidesOlder)
                yield break;
        }
    }

    // Merges the values of a key. Stops at the first value that hides the older values, so those are never evaluated.
    private static ConfigurationNode? Merge(IEnumerable<ConfigurationNode?> newestFirst)
    {
        ConfigurationNode? merged = null;
        foreach (var older in newestFirst.OfType<ConfigurationNode>())
        {
            merged = merged is null ? older : ObjectNode.Overlay(older, merged);
            if (merged is not ObjectNode { ReplacesOlder: false })
                break;
        }
        return merged;
    }

    // Returns the default from reference.conf. Defaults are needed only to restore a value that a null has removed, so
    // they are not evaluated until a null is found.
    private ConfigurationNode? DefaultAt(ImmutableArray<string> path) =>
        _hasMetNull ? (_defaults ??= EvaluateSection(root.OfReference())).Find(path.AsSpan()) : null;

    // Restores the values of reference.conf that null has removed. The result merges with other sections as usual.
    private static ConfigurationNode? WithDefaults(ConfigurationNode? node, ConfigurationNode? defaults)
    {
        if (node is not ObjectNode section)
            return node is null or NullNode ? defaults ?? node : node;
        var below = (defaults as ObjectNode ?? ObjectNode.Empty).Fields;
        var fields = section.Fields.Select(field => KeyValuePair.Create(
            field.Key, WithDefaults(field.Value, below.GetValueOrDefault(field.Key))!));
        return new ObjectNode(below.SetItems(fields), section.Origin);
    }

    private ConfigurationNode? WithoutNulls(ConfigurationNode? node) => node switch
    {
        _ when !_hasMetNull => node,
        NullNode => null,
        ArrayNode list => list with { Items = [.. list.Items.Select(WithoutNulls).OfType<ConfigurationNode>()] },
        ObjectNode section => new ObjectNode(
            section.Fields.Where(field => field.Value is not NullNode)
                .ToImmutableDictionary(field => field.Key, field => WithoutNulls(field.Value)!),
            section.Origin),
        _ => node,
    };

    private ConfigurationNode? EvaluateAssigned(HoconExpression expression)
    {
        var isNew = _evaluating.Add(expression);
        var node = Evaluate(expression);
        if (isNew)
            _evaluating.Remove(expression);
        return node;
    }

    private ConfigurationNode? Evaluate(HoconExpression expression)
    {
        Spend(1, expression.Origin);
        _hasMetNull |= expression is NullExpression;
        return expression switch
        {
            TextExpression text => new TextNode(text.Text, text.Origin),
            NullExpression unset => new NullNode(unset.Origin),
            ObjectExpression section => EvaluateSection(section),
            ArrayExpression list => new ArrayNode(EvaluateItems(list), list.Origin),
            SubstitutionExpression substitution => EvaluateSubstitution(substitution),
            ConcatenationExpression parts => Concatenate(parts),
            AppendExpression append => Concatenate(append.Meaning),
        };
    }

    private ObjectNode EvaluateSection(ObjectExpression section)
    {
        var fields = ImmutableDictionary.CreateBuilder<string, ConfigurationNode>();
        foreach (var (key, assigned) in section.Fields)
            if (Merge(Enumerable.Reverse(assigned).Select(EvaluateAssigned)) is { } node)
                fields[key] = node;
        return new ObjectNode(fields.ToImmutable(), section.Origin);
    }

    private ImmutableArray<ConfigurationNode> EvaluateItems(ArrayExpression list) =>
        [.. list.Items.Select(Evaluate).OfType<ConfigurationNode>()];

    private ConfigurationNode? EvaluateSubstitution(SubstitutionExpression substitution)
    {
        if (_inProgress.Contains(substitution))
            throw Refuse(substitution.Origin, $"{Written(substitution)} refers to itself");
        _inProgress.Add(substitution);
        if (_inProgress.Count > MaxChainLength)
            throw Refuse(
                substitution.Origin,
                $"at most {MaxChainLength} substitutions may depend on each other, and a += of a ${{...}} is one");
        var found = LookupFromBase(substitution) ?? FromEnvironment(substitution);
        if (found is null && !substitution.Optional)
            throw Refuse(substitution.Origin, Collect(root, substitution.Path, [])
                ? $"{Written(substitution)} is neither a key nor an environment variable"
                : $"{Written(substitution)} refers to itself");
        _inProgress.Remove(substitution);
        return found;
    }

    private ConfigurationNode? LookupFromBase(SubstitutionExpression substitution)
    {
        var below = substitution.Base.IsEmpty ? null : Lookup([.. substitution.Base, .. substitution.Path]);
        var found = below ?? Lookup(substitution.Path);
        return found is TextNode or ArrayNode ? found with { Origin = substitution.Origin } : found;
    }

    private TextNode? FromEnvironment(SubstitutionExpression substitution)
    {
        var variable = string.Join('.', substitution.Path);
        var value = variable.Contains('\0', StringComparison.Ordinal) ? null : environment(variable);
        return value is null ? null : new TextNode(value, substitution.Origin with { Variable = variable });
    }

    private void Spend(int evaluations, ConfigurationOrigin at)
    {
        _evaluations += evaluations;
        if (_evaluations > MaxEvaluations)
            throw Refuse(at, "the substitutions add up to more than a configuration may hold");
    }

    private static string Written(SubstitutionExpression substitution) =>
        $"${{{(substitution.Optional ? "?" : "")}{HoconText.Key(substitution.Path)}}}";

    private static CretoConfigurationException Refuse(ConfigurationOrigin at, string why) =>
        new(ConfigurationProblem.OfText(at, why, found: null));

    // Texts are joined with the blanks between them, lists are appended, and sections are merged.
    private ConfigurationNode? Concatenate(ConcatenationExpression concatenation)
    {
        var parts = concatenation.Parts.Select(part => (part.Blanks, part.Value, Node: EvaluateAssigned(part.Value)))
            .ToList();
        var isText = !parts.Exists(part => part.Node is ArrayNode or ObjectNode);
        ConfigurationNode? joined = null;
        foreach (var (blanks, part, node) in parts)
        {
            // A null is skipped in a list or a section, so that += works after a null. In a text, a required
            // substitution that resolves to null becomes the word "null".
            var next = node is not NullNode ? node
                : isText && part is SubstitutionExpression { Optional: false } ? new TextNode("null", part.Origin)
                : null;
            if (next is not null)
                joined = joined is null ? next with { Origin = concatenation.Origin } : Join(joined, blanks, next);
        }
        return joined;
    }

    private ConfigurationNode Join(ConfigurationNode left, string blanks, ConfigurationNode right) =>
        (left, right) switch
        {
            (TextNode a, TextNode b) => Join(a, blanks, b),
            (ArrayNode a, ArrayNode b) => Join(a, b),
            (ObjectNode a, ObjectNode b) => a.With(b),
            _ => throw Refuse(right.Origin, "a text, a list and a section cannot be joined on one line"),
        };

    private TextNode Join(TextNode left, string blanks, TextNode right)
    {
        Spend(left.Text.Length + right.Text.Length, left.Origin);
        return left with { Text = string.Concat(left.Text, blanks, right.Text) };
    }

    private ArrayNode Join(ArrayNode left, ArrayNode right)
    {
        Spend(left.Items.Length + right.Items.Length, left.Origin);
        return left with { Items = left.Items.AddRange(right.Items) };
    }

    /// <summary>A value that was assigned to a path, or to a section that encloses the path.</summary>
    /// <param name="Value">The value.</param>
    /// <param name="Path">The part of the path that remains to be looked up inside the value.</param>
    private readonly record struct Assignment(HoconExpression Value, ImmutableArray<string> Path);
}
