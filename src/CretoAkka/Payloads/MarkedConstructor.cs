using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace CretoAkka.Payloads;

/// <summary>
/// Resolves the default contracts. A class for which System.Text.Json finds no constructor gets the constructor that
/// has Newtonsoft's <c>[JsonConstructor]</c>.
/// </summary>
/// <remarks>
/// A modifier cannot choose a constructor, so the contract is built anew, as the source generator would build it.
/// </remarks>
internal sealed class MarkedConstructor : IJsonTypeInfoResolver
{
    private static readonly MethodInfo CreateOf =
        typeof(MarkedConstructor).GetMethod(nameof(Create), BindingFlags.NonPublic | BindingFlags.Static)!;

    private readonly DefaultJsonTypeInfoResolver _defaults = new();

    /// <summary>Returns the marked constructor of a class, or null if it has none or another one is chosen.</summary>
    public static ConstructorInfo? Of(Type type)
    {
        var all = type.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        var marked = Array.FindAll(all, one => one.IsDefined(typeof(Newtonsoft.Json.JsonConstructorAttribute)));
        var isChosen = type.IsValueType
            || all.Count(one => one.IsPublic) == 1
            || type.GetConstructor([]) is not null
            || all.Any(one => one.IsDefined(typeof(JsonConstructorAttribute)))
            || Singletons.InstanceOf(type) is not null;
        return !isChosen && marked is [var only] ? only : null;
    }

    /// <inheritdoc/>
    public JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        var original = _defaults.GetTypeInfo(type, options);
        if (original.Kind != JsonTypeInfoKind.Object || Of(type) is not { } constructor)
            return original;
        var contract = (JsonTypeInfo)CreateOf.MakeGenericMethod(type).Invoke(null, [constructor, options])!;
        contract.NumberHandling = original.NumberHandling;
        contract.UnmappedMemberHandling = original.UnmappedMemberHandling;
        foreach (var member in original.Properties)
            Copy(member, contract);
        return contract;
    }

    private static JsonTypeInfo<T> Create<T>(ConstructorInfo constructor, JsonSerializerOptions options)
        where T : notnull
    {
        var parameters = Array.ConvertAll(constructor.GetParameters(), Describe);
        var invoker = ConstructorInvoker.Create(constructor);
        return JsonMetadataServices.CreateObjectInfo(options, new JsonObjectInfoValues<T>
        {
            // The array comes from a pool, and may be too long.
            ObjectWithParameterizedConstructorCreator =
                arguments => (T)invoker.Invoke(new Span<object?>(arguments, 0, parameters.Length)),
            ConstructorParameterMetadataInitializer = () => parameters,
            ConstructorAttributeProviderFactory = () => constructor,
            PropertyMetadataInitializer = _ => [],
        });
    }

    private static JsonParameterInfoValues Describe(ParameterInfo parameter) => new()
    {
        Name = parameter.Name!,
        ParameterType = parameter.ParameterType,
        Position = parameter.Position,
        HasDefaultValue = parameter.HasDefaultValue,
        DefaultValue = parameter.HasDefaultValue ? DefaultOf(parameter) : null,
        IsNullable = new NullabilityInfoContext().Create(parameter).WriteState != NullabilityState.NotNull,
    };

    // Reflection gives the default of a nullable enum as a number.
    private static object? DefaultOf(ParameterInfo parameter) => parameter.DefaultValue is { } value
        && Nullable.GetUnderlyingType(parameter.ParameterType) is { IsEnum: true } type
            ? Enum.ToObject(type, value)
            : parameter.DefaultValue;

    // Adding a member binds it to the parameter of its name, so it gets its name on the wire afterwards.
    private static void Copy(JsonPropertyInfo member, JsonTypeInfo contract)
    {
        var copy = contract.CreateJsonPropertyInfo(member.PropertyType, ((MemberInfo)member.AttributeProvider!).Name);
        (copy.Get, copy.Set, copy.ShouldSerialize) = (member.Get, member.Set, member.ShouldSerialize);
        (copy.IsGetNullable, copy.IsSetNullable) = (member.IsGetNullable, member.IsSetNullable);
        copy.AttributeProvider = member.AttributeProvider;
        copy.CustomConverter = member.CustomConverter;
        copy.NumberHandling = member.NumberHandling;
        copy.IsRequired = member.IsRequired;
        copy.Order = member.Order;
        contract.Properties.Add(copy);
        copy.Name = member.Name;
    }
}
