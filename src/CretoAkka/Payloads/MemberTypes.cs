using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace CretoAkka.Payloads;

/// <summary>
/// Classifies the types that members of a message may have: simple values, collections, tuples and others.
/// </summary>
internal static class MemberTypes
{
    private static readonly FrozenSet<Type> Simple = ((Type[])
    [
        typeof(bool), typeof(char), typeof(string), typeof(Guid), typeof(PeerId),
        typeof(byte), typeof(sbyte), typeof(short), typeof(ushort), typeof(int), typeof(uint), typeof(long),
        typeof(ulong), typeof(Int128), typeof(UInt128), typeof(Half), typeof(float), typeof(double), typeof(decimal),
        typeof(BFloat16), typeof(Decimal32), typeof(Decimal64), typeof(Decimal128),
        typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
        typeof(byte[]), typeof(Memory<byte>), typeof(ReadOnlyMemory<byte>), typeof(BigInteger),
    ]).ToFrozenSet();

    private static readonly FrozenSet<Type> Lists = ((Type[])
    [
        typeof(List<>), typeof(IList<>), typeof(ICollection<>), typeof(IEnumerable<>), typeof(IReadOnlyList<>),
        typeof(IReadOnlyCollection<>), typeof(ImmutableArray<>), typeof(ImmutableList<>), typeof(IImmutableList<>),
        typeof(ReadOnlyCollection<>), typeof(Queue<>), typeof(Stack<>), typeof(LinkedList<>),
    ]).ToFrozenSet();

    private static readonly FrozenSet<Type> Sets = ((Type[])
    [
        typeof(HashSet<>), typeof(ISet<>), typeof(IReadOnlySet<>), typeof(ImmutableHashSet<>), typeof(IImmutableSet<>),
        typeof(SortedSet<>), typeof(ImmutableSortedSet<>),
    ]).ToFrozenSet();

    private static readonly FrozenSet<Type> Dictionaries = ((Type[])
    [
        typeof(Dictionary<,>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>), typeof(ImmutableDictionary<,>),
        typeof(IImmutableDictionary<,>), typeof(SortedDictionary<,>), typeof(SortedList<,>),
        typeof(ImmutableSortedDictionary<,>),
    ]).ToFrozenSet();

    // Nodes of 3.0.0 cannot read a record with such a member as JSON, so these types are not simple.
    private static readonly FrozenSet<Type> Standalone = ((Type[])
        [typeof(Akka.Done), typeof(Akka.NotUsed), typeof(nint), typeof(nuint)]).ToFrozenSet();

    /// <summary>The types that every node knows as messages and as elements of lists.</summary>
    public static IEnumerable<Type> BuiltIn => Simple.Concat(Standalone);

    /// <summary>The generic definitions of the list types, and of their interfaces.</summary>
    public static IEnumerable<Type> ListDefinitions => Lists;

    /// <summary>Returns whether a type may be a message or an element of one, but no member.</summary>
    public static bool IsStandalone(Type type) => Standalone.Contains(type);

    /// <summary>Returns whether a type is a single value or a collection, and not an object with members.</summary>
    public static bool IsValue(Type type) =>
        IsSimple(type) || IsStandalone(type) || ElementOf(type) is not null || EntryOf(type) is not null;

    /// <summary>
    /// Returns the type of the innermost elements of nested lists, without <see cref="Nullable{T}"/>. Returns any other
    /// type unchanged.
    /// </summary>
    public static Type InnermostOf(Type type) => !IsSet(type) && ElementOf(type) is { } element
        ? InnermostOf(Nullable.GetUnderlyingType(element) ?? element)
        : type;

    /// <summary>Returns whether a type is a simple value, without members of its own.</summary>
    public static bool IsSimple(Type type) => Simple.Contains(type) || type.IsEnum;

    /// <summary>Returns the element type of a list or set, or null if the type is neither.</summary>
    public static Type? ElementOf(Type type) => type switch
    {
        _ when IsSimple(type) => null,
        { IsSZArray: true } => type.GetElementType(),
        _ when Is(type, Lists) || IsSet(type) => type.GenericTypeArguments[0],
        _ => null,
    };

    /// <summary>Returns the element type of any generic sequence, or null if the type is none.</summary>
    public static Type? ItemOf(Type type) => type.GetInterfaces()
        .FirstOrDefault(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IEnumerable<>))
        ?.GenericTypeArguments[0];

    /// <summary>Returns the base classes and the interfaces of a type.</summary>
    public static IEnumerable<Type> SupertypesOf(Type type) => BasesOf(type).Concat(type.GetInterfaces());

    /// <summary>Returns whether a type belongs to .NET.</summary>
    public static bool IsOfRuntime(Type type) =>
        type.Assembly.FullName!.StartsWith("System.", StringComparison.Ordinal);

    /// <summary>Returns whether a type belongs to .NET or Akka, so that the application cannot change it.</summary>
    public static bool IsOfFramework(Type type) =>
        IsOfRuntime(type) || type.Assembly.GetName().Name?.Split('.') is ["Akka", ..];

    /// <summary>Returns whether a type is a set.</summary>
    public static bool IsSet(Type type) => Is(type, Sets);

    /// <summary>Returns whether a set or a dictionary keeps its keys in order.</summary>
    public static bool IsSorted(Type collection) => collection.Name.Contains("Sorted", StringComparison.Ordinal);

    /// <summary>Returns the element type of a set or the key type of a dictionary, and null for other types.</summary>
    public static Type? KeyOf(Type type) => IsSet(type) || Is(type, Dictionaries) ? type.GenericTypeArguments[0] : null;

    /// <summary>Returns whether a type may be a key. Bytes may not, because they are compared by reference.</summary>
    public static bool IsKey(Type type) => IsSimple(type)
        && type != typeof(byte[]) && type != typeof(Memory<byte>) && type != typeof(ReadOnlyMemory<byte>);

    /// <summary>
    /// Returns whether a type may be in a set: a key, or a record or tuple of such types. A record must not have an
    /// <c>Equals</c> of its own, because <see cref="KeyedComparer{T}"/> hashes all its fields.
    /// </summary>
    public static bool IsSetElement(Type type) => IsSetElement(type, levels: 3);

    /// <summary>Returns the key and value types of a dictionary, or null if the type is not a dictionary.</summary>
    public static (Type Key, Type Value)? EntryOf(Type type) => Is(type, Dictionaries)
        ? (type.GenericTypeArguments[0], type.GenericTypeArguments[1])
        : null;

    /// <summary>Returns whether a type is a .NET tuple or a <see cref="KeyValuePair{TKey, TValue}"/>.</summary>
    public static bool IsTuple(Type type) => type.IsConstructedGenericType
        && type.Assembly == typeof(ITuple).Assembly
        && (type.IsAssignableTo(typeof(ITuple)) || type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>));

    /// <summary>
    /// Returns whether a type is abstract and not a collection, so that its values are serialized as subtypes.
    /// </summary>
    public static bool HasSubtypes(Type type) => type.IsAbstract && !type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>Returns whether a type is an <see cref="ImmutableArray{T}"/>.</summary>
    public static bool IsImmutableArray(Type type) =>
        type.IsConstructedGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);

    /// <summary>Returns whether a value is a default <see cref="ImmutableArray{T}"/>, which throws when used.</summary>
    public static bool IsDefaultArray(object value) =>
        IsImmutableArray(value.GetType()) && value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType()));

    private static IEnumerable<Type> BasesOf(Type type) => type.BaseType is { } next ? [next, .. BasesOf(next)] : [];

    private static bool IsSetElement(Type type, int levels) => IsKey(type)
        || (levels > 0 && ComparesAllFields(type) && StateFields.AllOf(type).All(
            field => IsSetElement(Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType, levels - 1)));

    private static bool ComparesAllFields(Type type) => (IsTuple(type) && type.IsAssignableTo(typeof(ITuple)))
        || (!type.IsAbstract && type != typeof(object) && HasGeneratedEquals(type));

    private static bool HasGeneratedEquals(Type type) => type == typeof(object) || type == typeof(ValueType)
        || (type.GetMethod(nameof(Equals), BindingFlags.Public | BindingFlags.Instance, [type]) is { } equals
            && equals.IsDefined(typeof(CompilerGeneratedAttribute)) && HasGeneratedEquals(type.BaseType!));

    private static bool Is(Type type, FrozenSet<Type> definitions) =>
        type.IsConstructedGenericType && definitions.Contains(type.GetGenericTypeDefinition());
}
