using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// Reads the private serializer tables of an actor system. Akka has no public way to list the serializers and bindings
/// that were added in code.
/// </summary>
internal static class SerializerTables
{
    /// <summary>
    /// Returns the serializer of each type that is bound explicitly, or that Akka has looked up and cached.
    /// </summary>
    public static IReadOnlyDictionary<Type, Serializer> BindingsOf(Serialization serialization) =>
        ByType(serialization);

    /// <summary>Returns the serializer with this identifier, or null if there is none.</summary>
    public static Serializer? ReaderOf(Serialization serialization, int number) =>
        ByNumber(serialization).GetValueOrDefault(number);

    /// <summary>
    /// Changes the configuration of an actor system without losing its serializers. After each change, Akka recreates
    /// the serializers from the configuration alone, which drops the serializers that were added in code.
    /// </summary>
    /// <param name="system">The actor system.</param>
    /// <param name="change">Changes the configuration.</param>
    public static void KeepDuring(ExtendedActorSystem system, Action change)
    {
        var before = system.Serialization;
        change();
        var after = system.Serialization;
        if (ReferenceEquals(before, after))
            return;
        var added = ByType(after).Keys.Where(type => !ByType(before).ContainsKey(type)).ToList();
        foreach (var (name, serializer) in ByName(before).ToList())
            ByName(after)[name] = serializer;
        foreach (var (number, serializer) in ByNumber(before).ToList())
            ByNumber(after)[number] = serializer;
        // Copy the old bindings and cached look-ups, except those for a newly bound type or its subtypes. Such an old
        // entry would hide the new binding.
        foreach (var (type, serializer) in ByType(before).Where(binding => !added.Exists(binding.Key.IsAssignableTo)))
            ByType(after)[type] = serializer;
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = PrivateMembers.SerializersByType)]
    private static extern ref ConcurrentDictionary<Type, Serializer> ByType(Serialization serialization);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = PrivateMembers.SerializersByNumber)]
    private static extern ref Dictionary<int, Serializer> ByNumber(Serialization serialization);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = PrivateMembers.SerializersByName)]
    private static extern ref Dictionary<string, Serializer> ByName(Serialization serialization);
}
