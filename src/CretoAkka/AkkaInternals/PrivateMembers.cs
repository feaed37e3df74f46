using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// The private members of Akka without which the circuits cannot work. They are checked at the start, because an
/// accessor fails only when it is first used, with an exception that names no cause.
/// </summary>
internal static class PrivateMembers
{
    public const string SerializersByType = "_serializerMap";
    public const string SerializersByNumber = "_serializersById";
    public const string SerializersByName = "_serializersByName";
    public const string ExtraNames = "_extraNames";

    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ImmutableArray<PrivateMember> Needed =
    [
        new(typeof(Serialization), SerializersByType, typeof(ConcurrentDictionary<Type, Serializer>)),
        new(typeof(Serialization), SerializersByNumber, typeof(Dictionary<int, Serializer>)),
        new(typeof(Serialization), SerializersByName, typeof(Dictionary<string, Serializer>)),
        new(typeof(RootGuardianActorRef), ExtraNames, typeof(IReadOnlyDictionary<string, IInternalActorRef>)),
    ];

    /// <summary>The version of Akka.NET that is loaded.</summary>
    public static string AkkaVersion => $"{typeof(ActorSystem).Assembly.GetName().Version?.ToString(3)}";

    /// <summary>Checks the members that the circuits need.</summary>
    /// <exception cref="NotSupportedException">A member is missing, or has another type.</exception>
    public static void Check() => Check(Needed);

    /// <inheritdoc cref="Check()"/>
    public static void Check(IEnumerable<PrivateMember> members)
    {
        var missing = members.Where(member => TypeOf(member) != member.Type).ToList();
        if (missing.Count > 0)
            throw new NotSupportedException(
                $"CretoAkka cannot run on Akka.NET version {AkkaVersion}, which has changed "
                + $"{string.Join(" and ", missing.Select(member => $"{member.Owner.Name}.{member.Name}"))}. Update "
                + "CretoAkka, or use the lowest version of Akka.NET that its package allows.");
    }

    private static Type? TypeOf(PrivateMember member) =>
        member.Owner.GetField(member.Name, Any)?.FieldType ?? member.Owner.GetMethod(member.Name, Any, [])?.ReturnType;
}

/// <summary>A field, or a method without parameters, and the type of its value.</summary>
internal sealed record PrivateMember(Type Owner, string Name, Type Type);
