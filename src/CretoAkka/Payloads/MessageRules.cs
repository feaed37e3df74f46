using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Inspects a message type and the types of all its members. Determines whether the type needs its own serializer, and
/// whether JSON might lose some of its fields.
/// </summary>
internal sealed class MessageRules
{
    private readonly MessageJson _json;
    private readonly HashSet<Type> _seen = [];
    private readonly Queue<Type> _subtypes = [];
    private bool _needsReadBack;

    private MessageRules(MessageJson json) => _json = json;

    /// <summary>Returns how messages of a type are serialized.</summary>
    public static MessageShape ShapeOf(Type type, MessageJson json)
    {
        var rules = new MessageRules(json);
        var isValue = MemberTypes.IsValue(type) && !type.IsAbstract;
        var flaw = isValue ? rules.ValueFlaw(type) : rules.FlawOf(type);
        // Subtypes are inspected only to set _needsReadBack. A flaw in a subtype is ignored here, because it affects
        // only the messages that contain that subtype.
        while (flaw is null && rules._subtypes.TryDequeue(out var subtype))
            rules.FlawOf(subtype);
        return new(MessageTable.NameOf(type), flaw is null ? json.TypeOf(type) : null, flaw, rules._needsReadBack)
        {
            Check = isValue && flaw is null ? MemberCheck.OfValue(type) : null,
        };
    }

    private string? ValueFlaw(Type type)
    {
        // An enum may have a converter of its own, and a local time may not exist in this time zone.
        _needsReadBack = type.IsEnum || type == typeof(DateTime);
        return MemberTypes.IsStandalone(MemberTypes.InnermostOf(type)) ? null : MemberFlaw(type, "its content");
    }

    private string? FlawOf(Type type)
    {
        if (!_seen.Add(type))
            return null; // The type is being checked, or has passed.
        if (type.IsAbstract || type.ContainsGenericParameters)
            return $"{type.Name} is abstract, an interface or an open generic type";
        try
        {
            return FlawOf(type, _json.TypeOf(type));
        }
        catch (Exception e) when (e is InvalidOperationException or NotSupportedException)
        {
            return $"System.Text.Json refuses {type.Name}: {e.Message}";
        }
    }

    private string? FlawOf(Type type, JsonTypeInfo json)
    {
        if (json.Kind != JsonTypeInfoKind.Object)
            return $"{type.Name} is a collection, or has a JSON converter of its own";
        _needsReadBack |= !MemberContract.CarriesAllFields(json);
        return ConstructorFlaw(type, json)
            ?? json.Properties.Select(member => FlawOf(type, member)).FirstOrDefault(flaw => flaw is not null);
    }

    private static string? ConstructorFlaw(Type type, JsonTypeInfo json)
    {
        if (json.CreateObject is not null)
            return null;
        if (json.ConstructorAttributeProvider is not ConstructorInfo constructor)
            return $"{type.Name} does not have exactly one public constructor: mark one with [JsonConstructor]";
        var bound = json.Properties.Select(member => member.AssociatedParameter?.Name).ToHashSet();
        return constructor.GetParameters().FirstOrDefault(parameter => !bound.Contains(parameter.Name)) is { } lost
            ? $"the constructor of {type.Name} takes '{lost.Name}', which is not a public member"
            : null;
    }

    private string? FlawOf(Type type, JsonPropertyInfo member) => member.CustomConverter is not null
        ? $"the member '{member.Name}' of {type.Name} has a JSON converter of its own"
        : MemberFlaw(member.PropertyType, $"the member '{member.Name}' of {type.Name}");

    private string? MemberFlaw(Type type, string member)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (MemberTypes.IsSimple(type))
            return null;
        if (MemberTypes.ElementOf(type) is { } element)
        {
            return MemberTypes.IsSet(type) && !HasSafeHash(element)
                ? $"{member} is a set of {element.Name}, whose hash codes a peer can make collide: use a list"
                : MemberFlaw(element, member);
        }
        if (MemberTypes.EntryOf(type) is var (key, value))
        {
            return MemberTypes.IsSimple(key)
                ? MemberFlaw(value, member)
                : $"{member} is a dictionary whose keys are of type {key.Name}";
        }
        if (MemberTypes.HasSubtypes(type))
            return AddSubtypes(type) ? null : $"{member} {Unknown(type)}";
        return MemberTypes.IsTuple(type) || _json.Table.Contains(type) ? FlawOf(type) : $"{member} {Unknown(type)}";
    }

    private bool AddSubtypes(Type type)
    {
        var subtypes = _json.Table.Types.Where(type.IsAssignableFrom).Where(MessageTable.IsSubtype).ToList();
        subtypes.ForEach(_subtypes.Enqueue);
        return subtypes.Count > 0;
    }

    private static string Unknown(Type type) => type switch
    {
        _ when type == typeof(object) => "is of type object, which allows anything",
        { IsAbstract: true } => $"is of type {type.Name}, of which no subtype is a known message",
        _ => $"is of type {type.Name}, which is neither a simple value nor a known message",
    };

    // String hash codes are randomized for each process, so a peer cannot make them collide.
    private static bool HasSafeHash(Type type) => type == typeof(string) || type == typeof(PeerId);
}
