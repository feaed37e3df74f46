using Akka.Serialization;
using Akka.Util;
using Google.Protobuf;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// Judges by its declaration whether Akka's default serializer can write a type and read it back. When in doubt, the
/// answer is no.
/// </summary>
/// <remarks>
/// Trying it with the message would be exact, but unsafe: that serializer waits for tasks, runs endless sequences, and
/// creates any type that a dictionary from a peer names.
/// </remarks>
internal sealed class AkkaJsonRules
{
    // A generic type can have a member of an ever larger type.
    private const int MaxTypes = 256;

    private readonly IContractResolver _contracts;
    private readonly bool _writesIds;
    private readonly HashSet<Type> _seen = [];

    private AkkaJsonRules(IContractResolver contracts, bool writesIds) =>
        (_contracts, _writesIds) = (contracts, writesIds);

    // By default Akka gives each dictionary an identifier, which a read-only dictionary cannot be read with.
    private JObject EmptyDictionary => _writesIds ? new() { ["$id"] = "1" } : [];

    /// <summary>Returns whether a serializer can carry a type. Other serializers are taken at their word.</summary>
    public static bool CanCarry(Serializer serializer, Type type)
    {
        if (serializer is not NewtonSoftJsonSerializer json)
            return true;
        var contracts = json.Settings.ContractResolver ?? new DefaultContractResolver();
        var writesIds = json.Settings.PreserveReferencesHandling != Newtonsoft.Json.PreserveReferencesHandling.None;
        try
        {
            // A message that is written as one text or number, or by a converter, lacks the name of its type. It
            // arrives as a string, a long or a JObject.
            var contract = contracts.ResolveContract(type);
            return contract is { Converter: null } and not (JsonPrimitiveContract or JsonStringContract)
                && new AkkaJsonRules(contracts, writesIds).CanCarry(type);
        }
        catch (Newtonsoft.Json.JsonException)
        {
            return false;
        }
    }

    private bool CanCarry(Type? type)
    {
        if (type is null || type == typeof(object) || type.IsAssignableTo(typeof(ISurrogated)) || !_seen.Add(type))
            return true;
        return _seen.Count <= MaxTypes && _contracts.ResolveContract(type) switch
        {
            // These converters, such as that of KeyValuePair, cannot read numbers as Akka writes them.
            { InternalConverter: not null } and not JsonPrimitiveContract => false,
            JsonISerializableContract => false, // Nor can an exception, or another type that reads its own fields.
            JsonArrayContract list => CanCreate(type, new JArray())
                && !IsStack(type)
                && CanCarry(list.CollectionItemType),
            JsonDictionaryContract map => CanCreate(type, EmptyDictionary)
                && _contracts.ResolveContract(map.DictionaryKeyType ?? typeof(object)) is JsonPrimitiveContract
                && CanCarry(map.DictionaryValueType),
            JsonObjectContract => CanCarryObject(Nullable.GetUnderlyingType(type) ?? type),
            _ => true,
        };
    }

    private bool CanCarryObject(Type type)
    {
        if (AkkaJsonWriter.Loses(type))
            return false;
        if (MemberTypes.IsOfRuntime(type) && !type.IsInterface && !MemberTypes.IsTuple(type))
            return MemberTypes.IsSimple(type);
        // The serializer sets every member of a oneof, so the last member replaces the one that was sent.
        if (type.IsAssignableTo(typeof(IMessage)))
            return false;
        if (type.IsAbstract)
            return true;
        var contract = (JsonObjectContract)_contracts.ResolveContract(type);
        var parameters = contract.CreatorParameters;
        return (contract.DefaultCreator is not null || contract.OverrideCreator is not null || parameters.Count > 0)
            && parameters.All(one => contract.Properties.GetClosestMatchProperty(one.PropertyName!) is not null)
            && contract.Properties.All(member => member.Ignored || !member.Readable || CanCarry(member.PropertyType));
    }

    // The serializer has many ways to create a collection, and an empty one is safe to try. That proves nothing for a
    // struct, which can always be created.
    private bool CanCreate(Type collection, JToken empty)
    {
        if (collection.IsInterface || collection.IsValueType)
            return collection.IsInterface || MemberTypes.IsValue(collection);
        try
        {
            return empty.ToObject(collection, new() { ContractResolver = _contracts }) is not null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }

    // A stack is written from the top and filled from the bottom, so it arrives reversed.
    private static bool IsStack(Type? type) => type is not null
        && ((MemberTypes.IsOfRuntime(type) && type.Name.Contains("Stack", StringComparison.Ordinal))
            || IsStack(type.BaseType));
}
