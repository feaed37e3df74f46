using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Payloads;
using CretoAkka.Wire;

namespace CretoAkka.Sessions;

/// <summary>
/// Decides by the bytes of a message of Akka.Remote whether another node may tell it to the actor that it names.
/// Thread-safe.
/// </summary>
/// <remarks>
/// The fields are those of Akka's WireFormats.proto and ContainerFormats.proto. A field that is there twice is refused:
/// Akka would join the two, and read something else than was looked at here.
/// </remarks>
internal sealed class InboundRules(ExtendedActorSystem system)
{
    // Akka reserves the numbers up to this one, and Hyperion has one below 0.
    private const int LastOfAkka = 40;
    private const int Hyperion = -5;
    private const int Protobuf = 2;
    private const int Bytes = 4;
    private const int Cluster = 5;
    private const int Selection = 6;
    private const int Primitives = 17;

    private const int MostReasons = 100;

    private readonly HashSet<string> _trusted =
        [.. system.Settings.Config.GetStringList("akka.remote.trusted-selection-paths", [])];

    // The serializers are made later than the transport.
    private readonly Lazy<int?> _catchAll = new(() => PayloadCodec.CatchAllOf(system));
    private readonly ConcurrentDictionary<string, bool> _said = new(StringComparer.Ordinal);

    /// <summary>Whether a message may come in. If not, the log says why, once for each reason.</summary>
    public bool Admit(ReadOnlySpan<byte> message, Address from)
    {
        if (WhyRefused(message) is not { } reason)
            return true;
        if (_said.Count < MostReasons && _said.TryAdd(reason, true))
            Logging.GetLogger(system, typeof(RemoteFilter)).Warning(
                "Refused a message from {Address}. Others like it are refused without a log entry: {Reason}",
                Printable.Line($"{from}"),
                Printable.Line(reason));
        return false;
    }

    /// <summary>Why a message must not come in; null: it may.</summary>
    internal string? WhyRefused(ReadOnlySpan<byte> message)
    {
        const string malformed = "it is not a message of Akka.Remote.";
        Span<Range> fields = stackalloc Range[6];
        // AkkaProtocolMessage: 1 payload. Without one it is about the connection.
        if (!TryFind(message, fields))
            return malformed;
        if (IsAbsent(fields[1]))
            return null;
        // AckAndEnvelopeContainer: 2 envelope. Without one it acknowledges.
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
        return TryFind(recipient, fields) && TryReadPayload(payload, out var serializer, out var content)
            ? WhyKeptOut(serializer, content, recipient[fields[1]])
            : malformed;
    }

    private string? WhyKeptOut(int serializer, ReadOnlySpan<byte> content, ReadOnlySpan<byte> recipient)
    {
        if (serializer == CretoSerializer.Number)
            return null;
        if (serializer == Selection)
            return WhySelectionRefused(content);
        if (IsRefused(serializer))
            return FlawOf(serializer);
        var path = PathOf(Encoding.UTF8.GetString(recipient));
        return path.StartsWith("/temp/", StringComparison.Ordinal) || _trusted.Contains(path)
            || (serializer == Cluster && path.StartsWith("/system/cluster/", StringComparison.Ordinal))
            ? null
            : $"akka.remote.trusted-selection-paths does not contain {path}.";
    }

    private static string PathOf(string recipient)
    {
        try
        {
            return ActorPath.TryParse(recipient, out var path) ? "/" + string.Join('/', path.Elements) : "";
        }
        catch (FormatException)
        {
            return ""; // Akka throws where what follows # is no number.
        }
    }

    // SelectionEnvelope: 1 payload. Where it may go is what Akka checks in untrusted mode.
    private string? WhySelectionRefused(ReadOnlySpan<byte> selection)
    {
        Span<Range> fields = stackalloc Range[2];
        return !TryFind(selection, fields) || !TryReadPayload(selection[fields[1]], out var serializer, out _)
            ? "it is not a selection of actors."
            : IsRefused(serializer) ? FlawOf(serializer) : null;
    }

    private bool IsRefused(int serializer) =>
        serializer is Hyperion or (>= 0 and <= LastOfAkka and not (Protobuf or Bytes or Cluster or Primitives))
        || serializer == _catchAll.Value;

    private static string FlawOf(int serializer) =>
        string.Create(CultureInfo.InvariantCulture, $"serializer {serializer}")
        + " can write messages that control actors, or create any type that the sender names. Bind a serializer of your"
        + " own for messages between nodes.";

    // Payload: 1 message, 2 serializerId.
    private static bool TryReadPayload(ReadOnlySpan<byte> payload, out int serializer, out ReadOnlySpan<byte> content)
    {
        Span<Range> fields = stackalloc Range[3];
        var isRead = TryFind(payload, fields);
        content = payload[fields[1]];
        var at = 0;
        isRead &= ProtobufFields.TryReadNumber(payload[fields[2]], ref at, out var number);
        serializer = unchecked((int)number);
        return isRead;
    }

    private static bool IsAbsent(Range field) => field.Equals(default);

    // Where each field is that has a place in the list. False: the message is cut off, or has one of them twice.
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
}
