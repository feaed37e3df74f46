using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Util;

namespace CretoAkka.Payloads;

/// <summary>
/// Recognizes classes that only hold data: their constructor and setters only store, all their state travels, and they
/// have no finalizer. Creating one has no effect, whatever values a peer chooses. Thread-safe.
/// </summary>
internal static class DataClasses
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> Known = [];

    private static readonly DefaultJsonTypeInfoResolver Contracts =
        new() { Modifiers = { static type => MemberContract.Apply(type, static _ => Obstacles.None) } };

    private static readonly JsonSerializerOptions Options =
        new() { IncludeFields = true, RespectRequiredConstructorParameters = true };

    /// <summary>Returns whether a class only holds data.</summary>
    public static bool Contains(Type type) => Known.GetValue(type, static one => new(Inspect(one))).Value;

    private static bool Inspect(Type type)
    {
        try
        {
            return !type.IsAssignableTo(typeof(ISurrogated))
                && HasOnlyPlainMembers(type)
                && type.GetConstructors(Declared).Any(constructor => FieldStores.Of(constructor) is not null)
                && CarriesAllState(Contracts.GetTypeInfo(type, Options));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false; // The class needs a missing assembly, or JSON refuses it. The advice to its sender says so.
        }
    }

    private static bool HasOnlyPlainMembers(Type type) => type == typeof(object)
        || (type.GetMethod("Finalize", Declared, []) is null
            && type.GetProperties(Declared).All(
                property => property.SetMethod is not { IsAbstract: false } set || FieldStores.Of(set) is not null)
            && HasOnlyPlainMembers(type.BaseType!));

    private static bool CarriesAllState(JsonTypeInfo json)
    {
        var constructor = json.CreateObject is null
            ? json.ConstructorAttributeProvider as ConstructorInfo
            : Singletons.ConstructorOf(json.Type);
        if (json is not { Kind: JsonTypeInfoKind.Object, OnDeserializing: null }
            || constructor is null
            || FieldStores.Of(constructor) is not { } stores)
            return false;
        var sent = json.Properties.Where(member => member.Get is not null).ToList();
        var carried = sent.SelectMany(member => FieldsSetBy(member, stores));
        return StateFields.AllOf(json.Type).Except(carried).All(StateFields.IsMarkedIgnored)
            && WouldAkkaSend(json.Type, sent);
    }

    // Akka's default serializer has more ways to hold a member back, such as [IgnoreDataMember], and runs callbacks.
    private static bool WouldAkkaSend(Type type, List<JsonPropertyInfo> members) =>
        AkkaState.ContractOf(type) is { Converter: null, OnSerializingCallbacks: [], OnDeserializedCallbacks: [] } akka
        && !akka.Properties.Where(one => one is not { Ignored: false, ShouldSerialize: null, GetIsSpecified: null })
            .Any(held => members.Exists(member => ((MemberInfo)member.AttributeProvider!).Name == held.UnderlyingName));

    private static IEnumerable<FieldInfo> FieldsSetBy(
        JsonPropertyInfo member, IReadOnlyDictionary<FieldInfo, int> byConstructor) => member switch
        {
            { AssociatedParameter: { IsMemberInitializer: false, Position: var at } } => FieldsOf(byConstructor, at),
            { AttributeProvider: PropertyInfo { SetMethod: { } set } } => FieldsOf(FieldStores.Of(set)!, 0),
            _ => [StateFields.Behind(member.AttributeProvider)!],
        };

    private static IEnumerable<FieldInfo> FieldsOf(IReadOnlyDictionary<FieldInfo, int> stores, int parameter) =>
        stores.Where(store => store.Value == parameter).Select(store => store.Key);
}
