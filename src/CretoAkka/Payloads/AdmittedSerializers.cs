using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Serialization;
using Akka.Serialization;
using CretoAkka.AkkaInternals;
using Google.Protobuf;

namespace CretoAkka.Payloads;

/// <summary>
/// The serializers that may deserialize data from a peer: Akka's serializers for bytes, strings, numbers and Protobuf,
/// every serializer that the application has bound to its own types, and its serializers with string manifests that it
/// only lists. Thread-safe.
/// </summary>
/// <remarks>
/// Akka's other serializers are excluded because they create messages that control actors. Akka's default serializer,
/// and any serializer bound to <see cref="object"/>, is excluded because it creates whatever type the data names.
/// </remarks>
internal sealed class AdmittedSerializers(ExtendedActorSystem system)
{
    /// <summary>The number of Akka's serializer for Protobuf.</summary>
    public const int Protobuf = 2;

    private const int Bytes = 4;
    private const int Primitives = 17;

    // Limits the cache of type names, because a peer can spell the name of one type in many ways.
    private const int MaxNames = 4096;

    private static readonly Type[] ProtobufTypes = [typeof(IMessage)];
    private static readonly string? AkkaCompany = CompanyOf(typeof(Serializer).Assembly);

    // Without Akka.Remote, the serializers for primitives and Protobuf are not bound, so this class creates its own.
    // Binding them for the whole actor system would change how the application stores its data.
    private readonly ByteArraySerializer _bytes = new(system);
    private readonly PrimitiveSerializers _primitives = new(system, Config.Empty);
    private readonly ProtobufSerializer _protobuf = new(system);

    private readonly ConcurrentDictionary<(int Number, string Manifest), Type> _named = [];
    private readonly ConcurrentDictionary<Type, bool> _isApplicationCode = [];
    private volatile Bindings? _bindings;

    /// <summary>
    /// Returns the admitted serializer for a type, together with the serializer's identifier. Returns null if the type
    /// has no admitted serializer.
    /// </summary>
    public (Serializer Serializer, int Number)? WriterOf(Type type) => AkkaSerializerOf(type) switch
    {
        { } found when found is PrimitiveSerializers || IsOfApplication(found) => (found, found.Identifier),
        _ => BuiltInWriterOf(type),
    };

    /// <summary>Returns the serializer that Akka.Remote would use for a type, or null if there is none.</summary>
    public Serializer? AkkaSerializerOf(Type type)
    {
        try
        {
            return system.Serialization.FindSerializerForType(type);
        }
        catch (SerializationException)
        {
            return null; // Akka throws if akka.actor.serialization-settings.allow-unregistered-types is off.
        }
    }

    /// <summary>Returns whether this node has a serializer with this identifier, admitted or not.</summary>
    public bool Has(int number) => SerializerTables.ReaderOf(system.Serialization, number) is not null;

    /// <summary>
    /// Returns whether an admitted serializer can write a type. Avoids Akka's own lookup, because Akka would cache the
    /// result and ignore a binding that is added later.
    /// </summary>
    public bool CanWrite(Type type) => BuiltInWriterOf(type) is not null
        || Refresh().ByNumber.Values.Any(bound => bound.Types.Any(type.IsAssignableTo));

    /// <summary>Finds the serializer for a message of a peer, and checks the type that the manifest names.</summary>
    /// <param name="number">The serializer identifier that the peer sent.</param>
    /// <param name="manifest">The manifest that the peer sent.</param>
    /// <param name="reader">If the message is admitted, the reader that deserializes it.</param>
    /// <param name="refusal">Why the message may not be read, as a clause for the log. Null if it may be read.</param>
    public bool TryAdmit(int number, string manifest, out Reader reader, [NotNullWhen(false)] out string? refusal)
    {
        (reader, refusal) = (default, null);
        var found = ListedReaderOf(number) ?? ApplicationReaderOf(number) ?? BuiltInReaderOf(number);
        if (found is not var (serializer, _))
            refusal = FormattableString.Invariant($"serializer {number} is not bound to a type of this application");
        else if (serializer is SerializerWithStringManifest || (manifest.Length == 0 && serializer != _protobuf))
            reader = new(serializer, null);
        else if (TypeOf(number, manifest) is { } type)
            reader = new(serializer, type);
        else
            refusal = FormattableString.Invariant($"it names a type that is not bound to serializer {number}");
        return refusal is null;
    }

    private (Serializer, int)? BuiltInWriterOf(Type type) => type switch
    {
        _ when type == typeof(byte[]) => (_bytes, Bytes),
        _ when type == typeof(string) || type == typeof(int) || type == typeof(long) => (_primitives, Primitives),
        _ when type.IsAssignableTo(typeof(IMessage)) => (_protobuf, Protobuf),
        _ => null,
    };

    private (Serializer Serializer, Type[] Types)? BuiltInReaderOf(int number) => number switch
    {
        Bytes => (_bytes, []),
        Primitives => (_primitives, []),
        Protobuf => (_protobuf, ProtobufTypes),
        _ => null,
    };

    // A group changes a serializer in two steps: all nodes list the new one, and then bind it one after the other. A
    // serializer with string manifests chooses the type itself, so it needs no binding to check a manifest against.
    private (Serializer Serializer, Type[] Types)? ListedReaderOf(int number) =>
        number is not (Bytes or Primitives or Protobuf)
        && SerializerTables.ReaderOf(system.Serialization, number) is SerializerWithStringManifest listed
        && _isApplicationCode.GetOrAdd(listed.GetType(), IsApplicationCode)
        && !IsBoundToObject(listed)
            ? (listed, [])
            : null;

    // Stricter than IsOfAkka, because no binding shows that the application wants this serializer to read messages.
    private static bool IsApplicationCode(Type serializer) => serializer == typeof(SerializerWithStringManifest)
        || (serializer.Assembly != typeof(AdmittedSerializers).Assembly
            && serializer.Assembly.GetName().Name?.Split('.') is not ["Akka", ..]
            && IsApplicationCode(serializer.BaseType!));

    // The application may bind a serializer at any time, so an unknown number is looked up again.
    private (Serializer Serializer, Type[] Types)? ApplicationReaderOf(int number)
    {
        var bindings = _bindings;
        if (bindings?.Serialization != system.Serialization
            || (!bindings.ByNumber.ContainsKey(number) && MayBeOfApplication(number)))
            bindings = Refresh();
        return bindings.ByNumber.TryGetValue(number, out var bound) ? bound : null;
    }

    private bool MayBeOfApplication(int number) => number is not (Bytes or Primitives or Protobuf)
        && SerializerTables.ReaderOf(system.Serialization, number) is not null;

    private Type? TypeOf(int number, string manifest)
    {
        if (_named.TryGetValue((number, manifest), out var type))
            return type;
        var bound = Refresh().ByNumber.TryGetValue(number, out var own) ? own : BuiltInReaderOf(number);
        type = BoundTypes.Find(manifest, bound?.Types ?? []);
        if (type is not null && _named.Count < MaxNames)
            _named[(number, manifest)] = type;
        return type;
    }

    // Rebuilds the table of the application's serializers, by identifier. Two serializers may share an identifier, and
    // Akka then deserializes with only one of them. The identifier is admitted only if the serializer that Akka would
    // use belongs to the application.
    private Bindings Refresh()
    {
        var serialization = system.Serialization;
        var byNumber =
            from binding in SerializerTables.BindingsOf(serialization)
            group binding by binding.Value.Identifier into bound
            let reader = SerializerTables.ReaderOf(serialization, bound.Key)
            where reader is not null && IsOfApplication(reader)
            select KeyValuePair.Create(bound.Key, (reader, bound.Select(binding => binding.Key).ToArray()));
        return _bindings = new(serialization, byNumber.ToDictionary());
    }

    private bool IsOfApplication(Serializer serializer) =>
        !IsOfAkka(serializer.GetType().Assembly) && !IsBoundToObject(serializer);

    private bool IsBoundToObject(Serializer serializer) =>
        SerializerTables.BindingsOf(system.Serialization).GetValueOrDefault(typeof(object))?.Identifier
        == serializer.Identifier;

    // Whether an assembly is one of Akka's modules, which bind their serializers themselves. The Akka.Serialization.*
    // packages do not count: their serializers are bound by the application, and so are treated as the application's.
    private static bool IsOfAkka(Assembly assembly) =>
        assembly.GetName().Name?.Split('.') is ["Akka"] or ["Akka", not "Serialization", ..]
        && CompanyOf(assembly) == AkkaCompany;

    private static string? CompanyOf(Assembly assembly) =>
        assembly.GetCustomAttribute<AssemblyCompanyAttribute>()?.Company;

    /// <summary>
    /// An admitted serializer and, if the serializer needs it, the verified type of the message to read.
    /// </summary>
    internal readonly record struct Reader(Serializer Serializer, Type? Type)
    {
        /// <summary>Reads the message. Exceptions of the serializer are passed on.</summary>
        public object? Read(ExtendedActorSystem system, byte[] bytes, string manifest) => Serialization.WithTransport(
            system,
            (Reader: this, Bytes: bytes, Manifest: manifest),
            static m => m.Reader.Serializer is SerializerWithStringManifest named
                ? named.FromBinary(m.Bytes, m.Manifest)
                : m.Reader.Serializer.FromBinary(m.Bytes, m.Reader.Type));
    }

    private sealed record Bindings(
        Serialization Serialization, Dictionary<int, (Serializer Serializer, Type[] Types)> ByNumber);
}
