using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace CretoAkka.Payloads;

/// <summary>
/// The message types that are sent as JSON, indexed by name. JSON from a peer can create only these types. Immutable.
/// </summary>
/// <remarks>
/// An assembly brings its records, its enums, its unions and its <see cref="DataClasses"/>. A class is inspected
/// only when it is first looked up, because a program has many, and few of them are messages.
/// </remarks>
internal sealed class MessageTable
{
    /// <summary>A table without types.</summary>
    public static readonly MessageTable Empty = new([], [], admitsClasses: true);

    // Shared, because all actor systems of a process have the same assemblies.
    private static readonly ConditionalWeakTable<Assembly, MessageTable> Declared = [];

    private readonly ImmutableDictionary<string, Type> _types;
    private readonly ImmutableDictionary<string, Type> _classes;
    private readonly bool _admitsClasses;

    private MessageTable(
        ImmutableDictionary<string, Type> types, ImmutableDictionary<string, Type> classes, bool admitsClasses) =>
        (_types, _classes, _admitsClasses) = (types, classes, admitsClasses);

    /// <summary>The records, the enums, the unions and the registered types in the table.</summary>
    public IEnumerable<Type> Types => _types.Values;

    /// <summary>
    /// Returns a copy of this table with the messages of an assembly added. Types that are marked as local to a node
    /// are left out.
    /// </summary>
    public MessageTable With(Assembly assembly) => With(Declared.GetValue(assembly, Of));

    /// <summary>Returns a copy of this table with the types of another added.</summary>
    public MessageTable With(MessageTable more) => new(
        _types.IsEmpty ? more._types : Add(_types, more.Types),
        _classes.IsEmpty ? more._classes : Add(_classes, more._classes.Values),
        _admitsClasses);

    /// <summary>
    /// Returns a copy of this table with the given types added, and the cases of the unions among them. If two types
    /// have the same name, the first is kept.
    /// </summary>
    public MessageTable With(params IEnumerable<Type> types) =>
        new(Add(_types, types.SelectMany(type => CasesToRegister(type).Prepend(type))), _classes, _admitsClasses);

    /// <summary>Returns a copy in which no assembly, present or added later, brings its data classes.</summary>
    public MessageTable WithoutDataClasses() => new(_types, _classes, admitsClasses: false);

    /// <summary>Returns the type with this name, or null if there is none.</summary>
    public Type? Find(string name) => _types.GetValueOrDefault(name)
        ?? (_admitsClasses && _classes.TryGetValue(name, out var type) && DataClasses.Contains(type) ? type : null);

    /// <summary>Returns the types of the table that a member of an abstract type may hold.</summary>
    public IEnumerable<Type> SubtypesOf(Type type) =>
        Types.Concat(_classes.Values).Where(type.IsAssignableFrom).Where(IsSubtype).Where(Contains);

    /// <summary>Returns whether a type is a data class of a known assembly, and is not registered itself.</summary>
    public bool IsUnregisteredClass(Type type) => !_types.ContainsKey(NameOf(type))
        && _classes.GetValueOrDefault(NameOf(type)) == type
        && DataClasses.Contains(type);

    /// <summary>Returns whether adding the assembly of a type would put the type into this table.</summary>
    public bool WouldAdmitWithAssembly(Type type) =>
        new MessageTable([], [], _admitsClasses).With(type.Assembly).Contains(type);

    /// <summary>Returns whether a type is in the table.</summary>
    public bool Contains(Type type) => Find(NameOf(type)) == type;

    /// <summary>Returns whether a type is a union that a field may hold without a registration.</summary>
    public bool ContainsCasesOf(Type type) =>
        Unions.Contains(type) && MayLeaveNode(type) && CasesToRegister(type).All(Contains);

    /// <summary>
    /// Returns the name of a type on the wire: its full name without the assembly, so that nodes with different builds
    /// agree on it.
    /// </summary>
    public static string NameOf(Type type) => type.ToString();

    /// <summary>
    /// Returns whether messages of a type may leave their node, according to Akka's marker interfaces.
    /// </summary>
    public static bool MayLeaveNode(Type type) =>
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

    // A record with a private constructor counts as a class, so that an upgrade opens no protected node to it.
    private static MessageTable Of(Assembly assembly)
    {
        var concrete = TypesOf(assembly)
            .Where(type => type is { IsAbstract: false, ContainsGenericParameters: false } && MayLeaveNode(type))
            .ToList();
        var records = concrete.FindAll(type =>
            type.IsEnum || Unions.Contains(type) || (IsRecord(type) && !Singletons.HasPrivateConstructor(type)));
        var classes = concrete.Except(records)
            .Where(type => type.IsClass && !NameOf(type).Contains('<', StringComparison.Ordinal));
        return new(Add([], records), Add([], classes), admitsClasses: true);
    }

    private static IEnumerable<Type> CasesToRegister(Type union) => Unions.TypesIn(union)
        .Select(MemberTypes.InnermostOf)
        .Where(type => IsSubtype(type) && !MemberTypes.IsOfFramework(type) && MayLeaveNode(type));

    private static ImmutableDictionary<string, Type> Add(ImmutableDictionary<string, Type> to, IEnumerable<Type> types)
    {
        var all = to.ToBuilder();
        foreach (var type in types)
            all.TryAdd(NameOf(type), type);
        return all.ToImmutable();
    }

    // A record is recognized by its == operator, which the compiler generates and marks as generated.
    private static bool IsRecord(Type type) =>
        type.GetMethod(
            "op_Equality", BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly, [type, type])
            ?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;
}
