using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Finds the members that Akka's default serializer would write and set again, although their fields look like caches,
/// and the getters that show a private sequence. Thread-safe.
/// </summary>
/// <remarks>
/// A property is compared through its getter. A proof from its IL would fail under a coverage tool.
/// </remarks>
internal static class AkkaState
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Type, Member[]> Known = [];
    private static readonly DefaultContractResolver Contracts = new();

    /// <summary>Returns the members whose state <see cref="StateFields.SentOf"/> may miss.</summary>
    public static Member[] Of(Type type) => Known.GetValue(type, Find);

    /// <summary>Returns how Akka's serializer treats the members of a type, or null if it writes no members.</summary>
    public static JsonObjectContract? ContractOf(Type type)
    {
        try
        {
            return Contracts.ResolveContract(type) as JsonObjectContract;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // Akka cannot write this type, but JSON may.
        }
    }

    private static Member[] Find(Type type)
    {
        var skipped = StateFields.AllOf(type).Except(StateFields.SentOf(type)).ToList();
        if (skipped.Count == 0 || MemberTypes.IsOfRuntime(type) || ContractOf(type) is not { } contract)
            return [];
        // A getter computes a cache again on the receiver, so comparing the getter tells state from a cache.
        var sequences = skipped.FindAll(field => IsSequence(field.FieldType) && !StateFields.IsMarkedIgnored(field));
        var members =
            from akka in contract.Properties
            where akka is { Ignored: false, Readable: true } && !StateFields.IsCacheType(akka.PropertyType!)
            from info in akka.DeclaringType!.GetMember(akka.UnderlyingName!, Declared)
            where HasPrivateWriter(info)
                || (IsSequence(akka.PropertyType!) && FieldReads.Any(type, info, sequences))
                || contract.CreatorParameters.GetClosestMatchProperty(akka.PropertyName!) is not null
            where StateFields.Behind(info) is { } field
                ? skipped.Contains(field) && !StateFields.IsMarkedIgnored(field)
                : !StateFields.IsIgnored(info)
            select new Member(info, akka);
        return [.. members];
    }

    // Private texts and bytes are mostly cached digests, and checking those would slow every send down.
    private static bool IsSequence(Type type) =>
        type.IsAssignableTo(typeof(IEnumerable)) && type != typeof(string) && type != typeof(byte[]);

    // Akka calls private setters even without an attribute, unlike Newtonsoft's default contract.
    private static bool HasPrivateWriter(MemberInfo member) =>
        member is FieldInfo { IsPublic: false } or PropertyInfo { SetMethod.IsPublic: false };

    /// <summary>A field or a property, and the way in which Akka's serializer reads it.</summary>
    internal sealed record Member(MemberInfo Info, JsonProperty Akka)
    {
        /// <summary>Returns the value that Akka's serializer would write, or null if it would write none.</summary>
        public object? ValueIn(object owner)
        {
            try
            {
                return Akka.ShouldSerialize?.Invoke(owner) == false ? null : Akka.ValueProvider!.GetValue(owner);
            }
            catch (Newtonsoft.Json.JsonException)
            {
                return null; // A getter may throw while its value is not set.
            }
        }
    }
}
