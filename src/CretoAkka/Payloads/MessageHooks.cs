using System.Text.Json.Serialization.Metadata;
using Newtonsoft.Json.Serialization;

namespace CretoAkka.Payloads;

/// <summary>
/// The methods that a message wants called around its serialization, by the interfaces of System.Text.Json or by the
/// attributes that Akka's serializer honours. They often pack or rebuild state that is not serialized itself.
/// </summary>
internal static class MessageHooks
{
    private static readonly DefaultContractResolver Contracts = new();

    [ThreadStatic]
    private static bool _areSkipped;

    /// <summary>Adds the methods with attributes to a contract, which already has those of the interfaces.</summary>
    public static void Add(JsonTypeInfo type)
    {
        if (MemberTypes.IsOfFramework(type.Type) || AkkaContractOf(type.Type) is not { } akka)
            return;
        type.OnSerializing += All(akka.OnSerializingCallbacks);
        type.OnSerialized += All(akka.OnSerializedCallbacks);
        type.OnDeserializing += All(akka.OnDeserializingCallbacks);
        type.OnDeserialized += All(akka.OnDeserializedCallbacks);
    }

    /// <summary>Returns whether a type has a method that may change it here, and would not on Akka.Remote.</summary>
    public static bool NeedCheck(Type type) =>
        type.GetInterfaces().Any(one => one.Name.StartsWith("IJsonOn", StringComparison.Ordinal));

    /// <summary>Reads a message without the methods with attributes.</summary>
    public static object ReadWithout(ReadOnlyMemory<byte> written, JsonTypeInfo type)
    {
        _areSkipped = true;
        try
        {
            return RawBytes.Read(written, type)!;
        }
        finally
        {
            _areSkipped = false;
        }
    }

    /// <summary>Returns how Akka's serializer treats the members of a type, or null if it writes no members.</summary>
    public static JsonObjectContract? AkkaContractOf(Type type)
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

    private static Action<object>? All(IList<SerializationCallback> callbacks) =>
        callbacks.Count == 0 ? null : message =>
        {
            foreach (var callback in _areSkipped ? [] : callbacks)
                callback(message, default);
        };
}
