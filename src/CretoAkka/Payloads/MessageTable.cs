using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// The message types that are sent as JSON, indexed by name. JSON from a peer can create only these types. Immutable.
/// </summary>
internal sealed class MessageTable
{
    /// <summary>A table without types.</summary>
    public static readonly MessageTable Empty = new(ImmutableDictionary<string, Type>.Empty);

    // Shared, because all actor systems of a process have the same assemblies.
    private static readonly ConditionalWeakTable<Assembly, Type[]> Declared = [];

    private readonly ImmutableDictionary<string, Type> _types;

    private MessageTable(ImmutableDictionary<string, Type> types) => _types = types;

    /// <summary>The types in the table.</summary>
    public IEnumerable<Type> Types => _types.Values;

    /// <summary>
    /// Returns a copy of this table with the concrete record types and the enums of an assembly added. Types that are
    /// marked as local to a node are left out.
    /// </summary>
    public MessageTable With(Assembly assembly) =>
        With(Declared.GetValue(assembly, static all => [.. TypesOf(all).Where(IsRecordOrEnum).Where(Travels)]));

    /// <summary>
    /// Returns a copy of this table with the given types added. If two types have the same name, the first is kept.
    /// </summary>
    public MessageTable With(params IEnumerable<Type> types)
    {
        var all = _types.ToBuilder();
        foreach (var type in types)
            all.TryAdd(NameOf(type), type);
        return new(all.ToImmutable());
    }

    /// <summary>Returns the type with this name, or null if there is none.</summary>
    public Type? Find(string name) => _types.GetValueOrDefault(name);

    /// <summary>Returns whether a type is in the table.</summary>
    public bool Contains(Type type) => Find(NameOf(type)) == type;

    /// <summary>
    /// Returns the name of a type on the wire: its full name without the assembly, so that nodes with different builds
    /// agree on it.
    /// </summary>
    public static string NameOf(Type type) => type.ToString();

    /// <summary>
    /// Returns whether messages of a type may leave their node, according to Akka's marker interfaces.
    /// </summary>
    public static bool Travels(Type type) =>
        !type.IsAssignableTo(typeof(INoSerializationVerificationNeeded))
        && !type.IsAssignableTo(typeof(IPossiblyHarmful));

    /// <summary>Returns whether a type may be the value of an abstract member or element.</summary>
    public static bool IsSubtype(Type type) => !type.IsAbstract && !MemberTypes.IsValue(type);

    /// <summary>Returns the types of an assembly that can be loaded.</summary>
    public static IEnumerable<Type> TypesOf(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>(); // The other types need a missing assembly, so they are unusable.
        }
    }

    // A record is recognized by its == operator, which the compiler generates and marks as generated.
    private static bool IsRecordOrEnum(Type type) =>
        type is { IsAbstract: false, ContainsGenericParameters: false }
        && (type.IsEnum || type.GetMethod(
            "op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly, [type, type])
            ?.IsDefined(typeof(CompilerGeneratedAttribute)) == true);
}
