using System.Text;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Core;
using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Wire;

namespace CretoAkka.Transports;

/// <summary>
/// Inspects the bytes of an incoming Akka.Remote message, and decides whether the message may be delivered to its
/// recipient. Thread-safe.
/// </summary>
/// <remarks>
/// The field numbers come from Akka's WireFormats.proto and ContainerFormats.proto. A message that contains a field
/// twice is refused, because Akka would merge the two values and so read different bytes than this class has checked.
/// </remarks>
internal sealed class InboundRules(ExtendedActorSystem system)
{
    /// <summary>The explanation for a message that a protected node gets at the path of a peer's reference.</summary>
    public const string SentByPath =
        "It was sent to the path of a peer's reference, and a node with keys, untrusted mode or the filter passes no"
        + " such message on. Tell the reference from GetActor or Sender itself, give a router an ActorRefRoutee, and"
        + " forward to other nodes through GetActor.";

    private const int Hyperion = -5;
    private const int Cluster = 5;
    private const int Selection = 6;

    private const int MaxReasons = 100;

    private readonly HashSet<string> _trusted =
        [.. system.Settings.Config.GetStringList("akka.remote.trusted-selection-paths", [])];

    private readonly bool _isUntrusted = system.Settings.Config.GetBoolean("akka.remote.untrusted-mode");
    private readonly AdmittedSerializers _serializers = new(system);
    private readonly Once _once = new(MaxReasons);

    /// <summary>Returns whether a message is allowed. Each reason for a refusal is logged once.</summary>
    public bool Admit(ReadOnlySpan<byte> message, Address from)
    {
        if (WhyRefused(message) is not { } reason)
            return true;
        if (_once.IsFirst(reason))
            Logging.GetLogger(system, typeof(RemoteFilter)).Warning(
                "Refused a message from {Address}. Others like it are refused without a log entry: {Reason} "
                + "Signing keys turn this filter on, unless you set {Key} = off",
                Printable.Line($"{from}"),
                Printable.Line(reason),
                RemoteProtection.Switch);
        return false;
    }

    /// <summary>Returns the reason to refuse a message, or null if the message is allowed.</summary>
    internal string? WhyRefused(ReadOnlySpan<byte> message)
    {
        const string malformed = "it is not a message of Akka.Remote.";
        Span<Range> fields = stackalloc Range[6];
        // AkkaProtocolMessage: 1 payload. Without a payload, it is a control message.
        if (!TryFind(message, fields))
            return malformed;
        if (IsAbsent(fields[1]))
            return null;
        // AckAndEnvelopeContainer: 2 envelope. Without an envelope, it is an acknowledgement.
        var container = message[fields[1]];
        if (!TryFind(container, fields))
            return malformed;
        if (IsAbsent(fields[2]))
            return null;
        // RemoteEnvelope: 1 recipient, 2 message.
        var envelope = container[fields[2]];
        if (!TryFind(envelope, fields))
            return malformed;
        var recipient = envelope[fields[1]];
        var payload = envelope[fields[2]];
        // ActorRefData: 1 path.
        return TryFind(recipient, fields) && TryReadPayload(payload, out var read)
            ? WhyPayloadRefused(read, recipient[fields[1]])
            : malformed;
    }

    private string? WhyPayloadRefused(RemotePayload payload, ReadOnlySpan<byte> recipient)
    {
        if (payload.Serializer == CretoSerializer.Number)
            return null;
        if (payload.Serializer == Selection)
            return WhySelectionRefused(payload.Content);
        if (FlawOf(payload) is { } flaw)
            return flaw;
        var path = PathOf(Encoding.UTF8.GetString(recipient));
        if (path.Split('/') is [_, var first, ..] && SupervisorName.Is(first))
            return SentByPath;
        return path.StartsWith("/temp/", StringComparison.Ordinal) || _trusted.Contains(path)
            || (payload.Serializer == Cluster && path.StartsWith("/system/cluster/", StringComparison.Ordinal))
            ? null
            : NotTrusted(path);
    }

    private static string NotTrusted(string path) => $"akka.remote.trusted-selection-paths does not contain {path}.";

    private static string PathOf(string recipient)
    {
        try
        {
            return ActorPath.TryParse(recipient, out var path) ? "/" + string.Join('/', path.Elements) : "";
        }
        catch (FormatException)
        {
            return ""; // Akka throws if the text after # is not a number.
        }
    }

    // SelectionEnvelope: 1 payload. Untrusted mode checks the path too, but does not log what it drops.
    private string? WhySelectionRefused(ReadOnlySpan<byte> selection)
    {
        Span<Range> fields = stackalloc Range[2];
        if (!TryFind(selection, fields) || !TryReadPayload(selection[fields[1]], out var payload))
            return "it is not a selection of actors.";
        var path = SelectedPath(selection);
        return FlawOf(payload) ?? (_isUntrusted && !_trusted.Contains(path) ? NotTrusted(path) : null);
    }

    // SelectionEnvelope: 2 steps. Selection: 2 name or pattern, which the step to a parent lacks.
    private static string SelectedPath(ReadOnlySpan<byte> selection)
    {
        Span<Range> fields = stackalloc Range[3];
        var steps = new List<string>();
        for (var at = 0; ProtobufFields.TryRead(selection, ref at, out var tag, out var step);)
        {
            if (tag >> 3 == 2 && TryFind(selection[step], fields))
                steps.Add(IsAbsent(fields[2]) ? ".." : Encoding.UTF8.GetString(selection[step][fields[2]]));
        }
        return "/" + string.Join('/', steps);
    }

    // Hyperion is always refused: it instantiates any type that the bytes name, regardless of the serialization
    // bindings.
    private string? FlawOf(RemotePayload payload)
    {
        if (payload.Serializer == Cluster)
            return null;
        var refusal = "serializer -5 creates any type that the sender names";
        return payload.Serializer != Hyperion
            && _serializers.TryAdmit(payload.Serializer, Encoding.UTF8.GetString(payload.Manifest), out _, out refusal)
                ? null
                : $"{refusal}. Bind a serializer of your own for messages between nodes.";
    }

    // Payload: 1 message, 2 serializerId, 3 messageManifest.
    private static bool TryReadPayload(ReadOnlySpan<byte> payload, out RemotePayload read)
    {
        Span<Range> fields = stackalloc Range[4];
        var isRead = TryFind(payload, fields);
        var at = 0;
        isRead &= ProtobufFields.TryReadNumber(payload[fields[2]], ref at, out var number);
        read = new()
        {
            Content = payload[fields[1]],
            Serializer = unchecked((int)number),
            Manifest = payload[fields[3]],
        };
        return isRead;
    }

    private static bool IsAbsent(Range field) => field.Equals(default);

    // Stores the byte range of protobuf field n in fields[n]. Returns false if the message is truncated, or contains
    // one of these fields twice.
    private static bool TryFind(ReadOnlySpan<byte> message, Span<Range> fields)
    {
        fields.Clear();
        for (var at = 0; at < message.Length;)
        {
            if (!ProtobufFields.TryRead(message, ref at, out var tag, out var value))
                return false;
            var field = tag >> 3;
            if (field < fields.Length)
            {
                if (!IsAbsent(fields[(int)field]))
                    return false;
                fields[(int)field] = value;
            }
        }
        return true;
    }

    private readonly ref struct RemotePayload
    {
        public ReadOnlySpan<byte> Content { get; init; }

        public int Serializer { get; init; }

        public ReadOnlySpan<byte> Manifest { get; init; }
    }
}
