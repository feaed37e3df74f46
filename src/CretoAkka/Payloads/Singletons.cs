using System.Reflection;
using System.Text.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>Recognizes classes that have no state and a static <c>Instance</c>.</summary>
internal static class Singletons
{
    private const BindingFlags AnyAccess = BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>Returns a function that reads the instance of a singleton, or null if the type is none.</summary>
    public static Func<object>? InstanceOf(Type type)
    {
        if (type.IsValueType || StateFields.AllOf(type).Any() || ConstructorOf(type) is null)
            return null;
        Func<object?, object?>? read = type.GetMember("Instance", AnyAccess | BindingFlags.Static) switch
        {
            [FieldInfo field] when type.IsAssignableTo(field.FieldType) => field.GetValue,
            [PropertyInfo property] when type.IsAssignableTo(property.PropertyType) => property.GetValue,
            _ => null,
        };
        return read is null ? null : () => read(null) is { } instance && instance.GetType() == type
            ? instance
            : ConstructorOf(type)!.Invoke(null);
    }

    /// <summary>Returns whether a type is a singleton whose constructor JSON would not call.</summary>
    public static bool HasPrivateConstructor(Type type) =>
        ConstructorOf(type) is { IsPublic: false } constructor
        && !constructor.IsDefined(typeof(JsonConstructorAttribute))
        && InstanceOf(type) is not null;

    /// <summary>Returns the constructor without parameters, or null if there is none.</summary>
    public static ConstructorInfo? ConstructorOf(Type type) =>
        type.GetConstructor(AnyAccess | BindingFlags.Instance, []);
}
