using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Util;

namespace CretoAkka.Payloads;

/// <summary>
/// Recognizes classes that only hold data: all their state travels, and they have no finalizer. Thread-safe.
/// </summary>
/// <remarks>
/// Either the IL proves that the constructor and the setters only store, or the class has the shape of data: it is not
/// disposable, and is a singleton or keeps its state in auto-properties and public fields. A null check or a coverage
/// tool defeats the proof, but leaves the shape.
/// </remarks>
internal static class DataClasses
{
    private static readonly ConditionalWeakTable<Type, StrongBox<Admission>> Known = [];
    private static readonly IJsonTypeInfoResolver Contracts = MemberContract.Resolver(static _ => Obstacles.None);

    private static readonly JsonSerializerOptions Options =
        new() { IncludeFields = true, RespectRequiredConstructorParameters = true };

    private enum Admission
    {
        None,
        ByCode,
        ByShape,
    }

    /// <summary>Returns whether a class only holds data.</summary>
    public static bool Contains(Type type) => AdmissionOf(type) != Admission.None;

    /// <summary>Returns whether a class holds data, but its constructor or setters may do more than store.</summary>
    public static bool IsAdmittedByShape(Type type) => AdmissionOf(type) == Admission.ByShape;

    private static Admission AdmissionOf(Type type) => Known.GetValue(type, static one => new(Inspect(one))).Value;

    private static Admission Inspect(Type type)
    {
        try
        {
            if (type.IsAssignableTo(typeof(ISurrogated)) || HasFinalizer(type))
                return Admission.None;
            if (MayOnlyStore(type) && CarriesAllState(type, FieldsStoredBy))
                return Admission.ByCode;
            return HasShapeOfData(type) && HasNoHooks(type)
                && CarriesAllState(type, (_, sent) => sent.Select(one => StateFields.Behind(one.AttributeProvider)))
                    ? Admission.ByShape
                    : Admission.None;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The class needs a missing assembly, or JSON refuses it. The advice to its sender says so.
            return Admission.None;
        }
    }

    private static bool HasFinalizer(Type type) =>
        StateFields.MembersOf(type).Any(one => one.Name == "Finalize" && one.DeclaringType != typeof(object));

    private static bool MayOnlyStore(Type type) =>
        StateFields.MembersOf(type).OfType<PropertyInfo>().All(
            property => property.SetMethod is not { IsAbstract: false } set || FieldStores.Of(set) is not null)
        && StateFields.MembersOf(type).OfType<ConstructorInfo>().Any(
            constructor => constructor.DeclaringType == type && FieldStores.Of(constructor) is not null);

    private static bool HasShapeOfData(Type type) => !type.IsAssignableTo(typeof(IDisposable))
        && !type.IsAssignableTo(typeof(IAsyncDisposable))
        && (StateOf(type).Any() || Singletons.InstanceOf(type) is not null)
        && StateOf(type).All(field => field.IsPublic || StateFields.IsAutoProperty(StateFields.MemberOf(field)));

    private static IEnumerable<FieldInfo> StateOf(Type type) =>
        StateFields.AllOf(type).Where(field => !StateFields.IsMarkedIgnored(field));

    private static bool CarriesAllState(
        Type type, Func<ConstructorInfo, List<JsonPropertyInfo>, IEnumerable<FieldInfo?>?> findCarried)
    {
        var json = Contracts.GetTypeInfo(type, Options)!;
        var constructor = json.CreateObject is null
            ? json.ConstructorAttributeProvider as ConstructorInfo
            : Singletons.ConstructorOf(type);
        if (json.Kind != JsonTypeInfoKind.Object || type.IsAssignableTo(typeof(IJsonOnDeserializing))
            || constructor is null)
            return false;
        var sent = json.Properties.Where(member => member.Get is not null).ToList();
        return findCarried(constructor, sent) is { } carried
            && !StateOf(type).Except(carried).Any()
            && WouldAkkaSend(type, sent);
    }

    // Akka's default serializer has more ways to hold a member back, such as [IgnoreDataMember], and runs callbacks.
    private static bool WouldAkkaSend(Type type, List<JsonPropertyInfo> members) =>
        MessageHooks.AkkaContractOf(type)
            is { Converter: null, OnSerializingCallbacks: [], OnDeserializedCallbacks: [] } akka
        && !akka.Properties.Where(one => one is not { Ignored: false, ShouldSerialize: null, GetIsSpecified: null })
            .Any(held => members.Exists(member => ((MemberInfo)member.AttributeProvider!).Name == held.UnderlyingName));

    // Classes that only store have always traveled with these callbacks and converters, and so they still do.
    private static bool HasNoHooks(Type type) =>
        MessageHooks.AkkaContractOf(type) is
        {
            ItemConverter: null, OnDeserializingCallbacks: [], OnSerializedCallbacks: [], OnErrorCallbacks: [],
        } akka
        && akka.Properties.All(member => member is { Converter: null, ItemConverter: null });

    // Returns null if the constructor does more than store.
    private static IEnumerable<FieldInfo>? FieldsStoredBy(ConstructorInfo constructor, List<JsonPropertyInfo> sent) =>
        FieldStores.Of(constructor) is { } stores ? sent.SelectMany(member => FieldsSetBy(member, stores)) : null;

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
