using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the instance fields that hold the state of a message, which are all fields except caches. Thread-safe.
/// </summary>
internal static class StateFields
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private const string Backing = ">k__BackingField";

    private static readonly ConditionalWeakTable<Type, FieldInfo[]> Known = [];
    private static readonly ConditionalWeakTable<Type, FieldInfo[]> Sent = [];

    /// <summary>Returns the fields of a type and of its base classes, without caches.</summary>
    public static FieldInfo[] Of(Type type) =>
        Known.GetValue(type, static one => [.. AllOf(one).Where(field => !IsCache(field))]);

    /// <summary>Like <see cref="Of"/>, but without the fields that have Newtonsoft's <c>[JsonIgnore]</c>.</summary>
    public static FieldInfo[] SentOf(Type type) =>
        Sent.GetValue(type, static one => [.. Of(one).Where(field => !IsMarkedIgnored(field))]);

    /// <summary>Returns whether a field or its property has the <c>[JsonIgnore]</c> of either serializer.</summary>
    public static bool IsMarkedIgnored(FieldInfo field) =>
        IsIgnored(field) || IsIgnored(MemberOf(field)) || AkkaJsonAttributes.IsIgnored(MemberOf(field));

    /// <summary>Returns the fields of a type and of its base classes.</summary>
    public static IEnumerable<FieldInfo> AllOf(Type? type) =>
        type is null ? [] : type.GetFields(Declared).Concat(AllOf(type.BaseType));

    /// <summary>
    /// Returns the field in which a member stores its value, or null if a property has no backing field.
    /// </summary>
    public static FieldInfo? Behind(ICustomAttributeProvider? member) => member switch
    {
        FieldInfo field => field.DeclaringType!.GetField(field.Name, Declared),
        PropertyInfo property => property.DeclaringType!.GetField($"<{property.Name}{Backing}", Declared),
        _ => null,
    };

    /// <summary>Returns the name of a member as it is written in the source code.</summary>
    public static string NameOf(MemberInfo member) =>
        member.Name.Split('<', '>') is ["", var name, _] ? name : member.Name;

    /// <summary>Names a member and its class for a refusal.</summary>
    public static string Describe(MemberInfo member) =>
        $"the field '{NameOf(member)}' of {TypeNames.Of(member.DeclaringType!)}";

    /// <summary>Returns whether members of a type never hold state.</summary>
    public static bool IsCacheType(Type type) =>
        type == typeof(Lock) || (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>));

    /// <summary>Returns whether a member has the <c>[JsonIgnore]</c> of System.Text.Json.</summary>
    public static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    /// <summary>Returns whether a member is a property whose accessors the compiler has written.</summary>
    public static bool IsAutoProperty(ICustomAttributeProvider? member) => member is PropertyInfo property
        && property.GetAccessors(nonPublic: true).All(one => one.IsDefined(typeof(CompilerGeneratedAttribute)));

    /// <summary>Returns the property that a backing field belongs to, or else the field.</summary>
    public static MemberInfo MemberOf(FieldInfo field) => field.Name.EndsWith(Backing, StringComparison.Ordinal)
        && Array.Find(field.DeclaringType!.GetProperties(Declared), one => one.Name == NameOf(field)) is { } property
            ? property
            : field;

    private static bool IsCache(FieldInfo field)
    {
        var property = MemberOf(field) as PropertyInfo;
        return IsIgnored(field)
            || (property is not null && IsIgnored(property))
            || IsCacheType(field.FieldType)
            || (field is { IsPrivate: true, IsInitOnly: false, DeclaringType.IsValueType: false }
                && !field.IsDefined(typeof(JsonIncludeAttribute))
                && !AkkaJsonAttributes.IsAdded(MemberOf(field))
                && (property is null || IsPrivateOrLazy(property)));
    }

    private static bool IsPrivateOrLazy(PropertyInfo property) =>
        property.SetMethod is null || property.GetAccessors(nonPublic: true).All(accessor => accessor.IsPrivate);
}
