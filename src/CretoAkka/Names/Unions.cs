using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka;

/// <summary>Finds the cases of C# unions, and converts between a union and its value. Thread-safe.</summary>
/// <remarks>
/// Only the keyword <c>union</c> counts. The compiler writes the constructors of such a type and allows no fields, so
/// its value is its whole state, and creating it runs no code of the application.
/// </remarks>
internal static class Unions
{
    // Unions may contain each other in a circle, and a generic one may contain an ever larger type.
    private const int MaxLevels = 4;

    private static readonly ConditionalWeakTable<Type, UnionCase[]> Known = [];

    /// <summary>Returns whether a type is a union.</summary>
    public static bool Contains(Type type) => CasesOf(type).Length > 0;

    /// <summary>Returns the cases of a union, and none for any other type.</summary>
    public static UnionCase[] CasesOf(Type type) =>
        type.IsValueType && type.IsAssignableTo(typeof(IUnion)) ? Known.GetValue(type, FindCases) : [];

    /// <summary>Returns the types of the cases of a union, and of the cases of the unions among them.</summary>
    public static IEnumerable<Type> TypesIn(Type type, int levels = MaxLevels) =>
        levels == 0 ? [] : CasesOf(type).SelectMany(one => TypesIn(one.Type, levels - 1).Prepend(one.Type));

    /// <summary>Returns the innermost value of a union. Returns an empty union and other objects unchanged.</summary>
    public static object ContentOf(object message) => ValueOf(message) is { } value ? ContentOf(value) : message;

    /// <summary>Returns whether the values of a type are values of another type, or fit into it as a union.</summary>
    public static bool Fits(Type type, Type target) =>
        type.IsAssignableTo(target) || TypesIn(target).Any(type.IsAssignableTo);

    /// <summary>
    /// Returns a message as a type, by taking it out of its union or by putting it into one. Returns null if neither
    /// gives that type. A value never moves from one union into another.
    /// </summary>
    public static object? Convert(object message, Type target) =>
        FormsOf(message).FirstOrDefault(target.IsInstanceOfType)
        ?? Wrap(message, Nullable.GetUnderlyingType(target) ?? target, MaxLevels);

    /// <summary>Returns the value of a union. Null for an empty union, and for any other object.</summary>
    public static object? ValueOf(object message) =>
        message is IUnion union && Contains(message.GetType()) ? union.Value : null;

    private static IEnumerable<object> FormsOf(object message)
    {
        for (var form = message; form is not null; form = ValueOf(form))
            yield return form;
    }

    private static object? Wrap(object value, Type union, int levels)
    {
        var cases = levels == 0 ? [] : CasesOf(union);
        return Array.Find(cases, one => one.Type.IsInstanceOfType(value))?.Create(value)
            ?? cases.Select(one => Wrap(value, one.Type, levels - 1) is { } inner ? one.Create(inner) : null)
                .FirstOrDefault(wrapped => wrapped is not null);
    }

    private static UnionCase[] FindCases(Type type) =>
    [
        .. from constructor in type.GetConstructors()
           where constructor.IsDefined(typeof(CompilerGeneratedAttribute))
           orderby constructor.MetadataToken
           select new UnionCase(constructor),
    ];
}

/// <summary>One case of a union.</summary>
internal sealed class UnionCase(ConstructorInfo constructor)
{
    private const byte NotNull = 1;

    /// <summary>The union that has the case.</summary>
    public Type Union => constructor.DeclaringType!;

    /// <summary>The declaration of the case, which says where it allows null.</summary>
    public ParameterInfo Declaration { get; } = constructor.GetParameters()[0];

    /// <summary>The type of the case, without <see cref="Nullable{T}"/>.</summary>
    public Type Type => field ??= Nullable.GetUnderlyingType(Declaration.ParameterType) ?? Declaration.ParameterType;

    /// <summary>Whether the case has a <c>?</c>, or is a class in code without nullable annotations.</summary>
    // NullabilityInfo would give a type parameter T the same answer as T?.
    public bool MayBeNull => Declaration.ParameterType.IsValueType
        ? Type != Declaration.ParameterType
        : (Declaration.GetCustomAttribute<NullableAttribute>()?.NullableFlags[0] ?? ContextOf(constructor)) != NotNull;

    private ConstructorInvoker Invoker => field ??= ConstructorInvoker.Create(constructor);

    /// <summary>Returns the union that holds a value of this case.</summary>
    public object Create(object value) => Invoker.Invoke(value);

    private static byte? ContextOf(MemberInfo? member) => member is null
        ? null
        : member.GetCustomAttribute<NullableContextAttribute>()?.Flag ?? ContextOf(member.DeclaringType);
}
