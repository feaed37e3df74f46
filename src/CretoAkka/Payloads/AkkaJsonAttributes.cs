using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Applies Newtonsoft's <c>[JsonIgnore]</c> and <c>[JsonProperty]</c>, which Akka's default serializer honours, to the
/// contract of a type. Names on the wire stay those of the members, and no member becomes required.
/// </summary>
internal static class AkkaJsonAttributes
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns whether a member has <c>[JsonIgnore]</c>, also through a base class or an interface.</summary>
    public static bool IsIgnored(ICustomAttributeProvider? member) => member is MemberInfo info
        && info.DeclaringType!.GetInterfaces().SelectMany(one => one.GetMember(info.Name)).Append(info)
            .Any(one => Attribute.IsDefined(one, typeof(Newtonsoft.Json.JsonIgnoreAttribute)));

    /// <summary>Returns whether a member is set only because it has <c>[JsonProperty]</c>.</summary>
    public static bool IsAdded(ICustomAttributeProvider? member) =>
        member is FieldInfo { IsPublic: false, IsInitOnly: false } or PropertyInfo { SetMethod.IsPublic: false }
        && member.IsDefined(typeof(Newtonsoft.Json.JsonPropertyAttribute), inherit: false)
        && !member.IsDefined(typeof(JsonIncludeAttribute), inherit: false)
        && !member.IsDefined(typeof(JsonIgnoreAttribute), inherit: false)
        && !IsIgnored(member);

    /// <summary>Adds the private fields and private setters that have <c>[JsonProperty]</c>.</summary>
    public static void AddMembers(JsonTypeInfo type)
    {
        foreach (var info in MembersOf(type.Type).Where(IsAdded))
        {
            if (info is PropertyInfo { GetMethod.IsPublic: true } property)
            {
                foreach (var member in type.Properties.Where(one => info.Equals(one.AttributeProvider)))
                    member.Set ??= property.SetValue;
            }
            else
                type.Properties.Add(Create(type, info));
        }
    }

    /// <summary>Keeps ignored members off the wire, except those without which older nodes refuse a message.</summary>
    /// <remarks>The members stay in the contract, because the constructor may take them.</remarks>
    public static void SkipIgnored(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(one => !one.IsRequired && IsIgnored(one.AttributeProvider)))
        {
            (member.Get, member.Set) = (null, null);
            member.IsSetNullable |= !member.PropertyType.IsValueType;
            member.CustomConverter = (JsonConverter)Activator.CreateInstance(
                typeof(Skipped<>).MakeGenericType(member.PropertyType), [member.AssociatedParameter?.DefaultValue])!;
        }
    }

    private static IEnumerable<MemberInfo> MembersOf(Type? type) =>
        type is null ? [] : type.GetMembers(Declared).Concat(MembersOf(type.BaseType));

    private static JsonPropertyInfo Create(JsonTypeInfo type, MemberInfo info)
    {
        var (field, property, context) = (info as FieldInfo, info as PropertyInfo, new NullabilityInfoContext());
        var declared = field is null ? context.Create(property!) : context.Create(field);
        var member = type.CreateJsonPropertyInfo(field?.FieldType ?? property!.PropertyType, info.Name);
        member.AttributeProvider = info;
        member.Get = field is null ? property!.GetValue : field.GetValue;
        member.Set = field is null ? property!.SetValue : field.SetValue;
        if (declared.ReadState == NullabilityState.NotNull)
            member.IsGetNullable = member.IsSetNullable = false;
        return member;
    }

    // Gives a constructor the default of its parameter, whatever a peer has sent.
    private sealed class Skipped<T>(object? fallback) : JsonConverter<T>
    {
        public override bool HandleNull => true;

        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            reader.Skip();
            return fallback is null ? default : (T)fallback;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            throw new NotSupportedException("An ignored member is never written.");
    }
}
