using System.Collections.Frozen;
using System.Reflection;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the attributes of System.Text.Json whose effect the library does not know, so that their messages are checked.
/// A release of .NET may add an attribute, or allow an old one in a new place.
/// </summary>
internal static class JsonAttributes
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Static
        | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // Each of these loses nothing, or has a rule in MemberContract or MessageRules.
    private static readonly FrozenSet<Type> KnownOnTypes =
    [
        typeof(JsonConverterAttribute), typeof(JsonDerivedTypeAttribute), typeof(JsonNumberHandlingAttribute),
        typeof(JsonObjectCreationHandlingAttribute), typeof(JsonPolymorphicAttribute),
        typeof(JsonUnmappedMemberHandlingAttribute),
    ];

    private static readonly FrozenSet<Type> KnownOnMembers =
    [
        typeof(JsonConstructorAttribute), typeof(JsonIgnoreAttribute), typeof(JsonIncludeAttribute),
        typeof(JsonNumberHandlingAttribute), typeof(JsonObjectCreationHandlingAttribute),
        typeof(JsonPropertyNameAttribute), typeof(JsonPropertyOrderAttribute), typeof(JsonRequiredAttribute),
    ];

    /// <summary>Returns such an attribute of a type, its supertypes or their members. Null if there is none.</summary>
    public static Type? FindUnknown(Type type) => MemberTypes.SupertypesOf(type).Prepend(type)
        .Where(owner => !MemberTypes.IsOfRuntime(owner))
        .SelectMany(owner => Unknown(owner, KnownOnTypes).Concat(
            owner.GetMembers(Declared).Where(one => one is not Type).SelectMany(one => Unknown(one, KnownOnMembers))))
        .FirstOrDefault();

    private static IEnumerable<Type> Unknown(MemberInfo place, FrozenSet<Type> known) =>
        from attribute in place.CustomAttributes
        let type = attribute.AttributeType
        where type.IsAssignableTo(typeof(JsonAttribute)) || type.Assembly == typeof(JsonAttribute).Assembly
        where !known.Contains(type)
        select type;
}
