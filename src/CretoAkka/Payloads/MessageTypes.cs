using System.Collections.Concurrent;
using System.Collections.Frozen;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the type that a name on the wire stands for: a type of the table, a built-in value, or a list of these. A peer
/// can name no other type. Thread-safe.
/// </summary>
/// <remarks>
/// The runtime never frees a type that it has constructed. The flat lists are bounded by the size of the table. Lists
/// of lists multiply with each level, so peers may name only <see cref="MaxNestedLists"/> of them. A liar who uses them
/// up cannot block a flat list, a registered list, or one that has arrived before.
/// <para>
/// Any peer can send simple values, the application's enums, lists with null elements and a Status.Success up to 8
/// levels deep. It can also use each listed serializer with a string manifest that is not bound to object. A list of
/// simple values of 1 MiB can allocate about 90 MiB and keep 40 MiB. All peers share <see cref="MaxNestedLists"/>, so
/// an application registers a type of nested list that a liar must not crowd out.
/// </para>
/// </remarks>
/// <param name="table">The types of the application.</param>
/// <param name="previous">The instance that this one replaces. Its count of nested lists goes on.</param>
internal sealed class MessageTypes(MessageTable table, MessageTypes? previous = null)
{
    /// <summary>The maximum number of lists around an element, in a type that is not registered.</summary>
    public const int MaxLevels = 4;

    /// <summary>The maximum number of types of nested lists that all peers together may name.</summary>
    public const int MaxNestedLists = 256;

    private const string NullablePrefix = "System.Nullable`1[";

    private static readonly FrozenDictionary<string, Type> BuiltIn =
        MemberTypes.BuiltIn.ToFrozenDictionary(MessageTable.NameOf, StringComparer.Ordinal);

    private static readonly FrozenDictionary<string, Type> Lists =
        MemberTypes.ListDefinitions.ToFrozenDictionary(list => list.FullName!, StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, Type> _lists = new(StringComparer.Ordinal);
    private readonly HashSet<string> _nested = previous?._nested ?? new(StringComparer.Ordinal);

    // The abstract classes and interfaces of the known messages. They can be the element type of a list.
    private Dictionary<string, Type> Supertypes => LazyInitializer.EnsureInitialized(ref field, FindSupertypes);

    /// <summary>Returns whether a node with the same table can find a type by its name.</summary>
    public bool CanName(Type type)
    {
        var name = MessageTable.NameOf(type);
        return (Known(name) ?? ParseList(name, levels: 1)?.Construct()) == type;
    }

    /// <summary>Returns the type that a peer names, or null and the reason as a clause for the log.</summary>
    public Type? Find(string name, out string? refusal)
    {
        refusal = null;
        if ((Known(name) ?? _lists.GetValueOrDefault(name)) is { } type)
            return type;
        if (ParseList(name, levels: 1) is not { } list)
            refusal = WhyUnknown(name);
        else if (list.Levels > 1 && !TryCountNested(name))
            refusal = "peers have named too many types of nested lists. Add this type with RegisterMessage";
        else
            return _lists.GetOrAdd(name, list.Construct());
        return null;
    }

    // The setting cannot name a generic type.
    private static string WhyUnknown(string name) => name.IndexOf('[', StringComparison.Ordinal) switch
    {
        < 0 => "this node does not know the type. Add it with RegisterMessage or creto.session.messages",
        var open when name.EndsWith("[]", StringComparison.Ordinal) || Lists.ContainsKey(name[..open]) =>
            "this node does not know the type of its elements. Register the same types as on the sender",
        _ => "this node does not know the type. Add it with RegisterMessage",
    };

    private Type? Known(string name) => table.Find(name) ?? BuiltIn.GetValueOrDefault(name);

    // Checks the whole name first, and constructs no type yet.
    private Parsed? ParseList(string name, int levels)
    {
        if (levels > MaxLevels || !name.EndsWith(']', StringComparison.Ordinal))
            return null;
        if (name.EndsWith("[]", StringComparison.Ordinal))
            return ParseElement(name[..^2], levels)?.Inside(element => element.MakeArrayType());
        var open = name.IndexOf('[', StringComparison.Ordinal);
        // No message has an interface as its type, but an element can.
        return open > 0 && Lists.GetValueOrDefault(name[..open]) is { } list && (levels > 1 || !list.IsInterface)
            ? ParseElement(name[(open + 1)..^1], levels)?.Inside(element => list.MakeGenericType(element))
            : null;
    }

    private Parsed? ParseElement(string name, int levels)
    {
        if ((Known(name) ?? Supertypes.GetValueOrDefault(name)) is { } known)
            return new(levels, () => known);
        if (name.StartsWith(NullablePrefix, StringComparison.Ordinal)
            && name.EndsWith(']', StringComparison.Ordinal)
            && Known(name[NullablePrefix.Length..^1]) is { IsValueType: true } value)
            return new(levels, () => typeof(Nullable<>).MakeGenericType(value));
        return ParseList(name, levels + 1);
    }

    private bool TryCountNested(string name)
    {
        lock (_nested)
            return _nested.Contains(name) || (_nested.Count < MaxNestedLists && _nested.Add(name));
    }

    private Dictionary<string, Type> FindSupertypes() => table.SubtypesOf(typeof(object))
        .SelectMany(MemberTypes.SupertypesOf)
        .Where(MemberTypes.HasSubtypes)
        .DistinctBy(MessageTable.NameOf, StringComparer.Ordinal)
        .ToDictionary(MessageTable.NameOf, StringComparer.Ordinal);

    private sealed record Parsed(int Levels, Func<Type> Construct)
    {
        public Parsed Inside(Func<Type, Type> list) => new(Levels, () => list(Construct()));
    }
}
