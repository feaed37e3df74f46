using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the public properties whose accessors the application has written, and may change a value on its way. Their
/// fields are often private and mutable, and so look like caches. Thread-safe.
/// </summary>
internal static class WrittenAccessors
{
    private const BindingFlags OfInstance = BindingFlags.Public | BindingFlags.Instance;

    private static readonly ConditionalWeakTable<Type, Accessors[]> Known = [];

    /// <summary>Returns the properties that take a value, and cannot be proven to return it unchanged.</summary>
    public static Accessors[] Of(Type type) => Known.GetValue(type, Find);

    /// <summary>Returns whether a property is among those of its type.</summary>
    public static bool Contains(PropertyInfo property) =>
        Array.Exists(Of(property.ReflectedType!), one => one.Property == property);

    private static Accessors[] Find(Type type)
    {
        var marked = Array.FindAll(type.GetConstructors(), IsMarked);
        var parameters = (marked is [] ? type.GetConstructors() : marked).SelectMany(one => one.GetParameters())
            .Select(parameter => parameter.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var found =
            from property in MemberTypes.IsOfFramework(type) ? [] : type.GetProperties(OfInstance)
            where !StateFields.IsAutoProperty(property) && property.GetIndexParameters() is []
            where property.GetSetMethod() is not null || parameters.Contains(property.Name)
            where !StateFields.IsIgnored(property) && !AkkaJsonAttributes.IsIgnored(property)
            let stored = StoredBy(property.GetSetMethod())
            where stored is null || !OnlyLoads(property.GetGetMethod(), stored)
            select new Accessors(property, stored);
        return [.. found];
    }

    // Both serializers have an attribute of this name.
    private static bool IsMarked(ConstructorInfo constructor) =>
        constructor.CustomAttributes.Any(one => one.AttributeType.Name == "JsonConstructorAttribute");

    private static FieldInfo? StoredBy(MethodInfo? setter) =>
        setter is null ? null : FieldStores.Of(setter)?.FirstOrDefault(store => store.Value == 0).Key;

    private static bool OnlyLoads(MethodInfo? getter, FieldInfo field) =>
        getter?.GetMethodBody()?.GetILAsByteArray() is
            [(byte)ILOpCode.Ldarg_0, (byte)ILOpCode.Ldfld, _, _, _, _, (byte)ILOpCode.Ret] code
        && BitConverter.ToInt32(code, 2) == field.MetadataToken;

    /// <summary>A property, and the field in which its setter stores the value if the setter does no more.</summary>
    internal sealed record Accessors(PropertyInfo Property, FieldInfo? Stored);
}
