using CretoAkka.Payloads;
using CretoAkka.Sessions;
using CretoAkka.Wire;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Wire;

/// <summary>Writes every field of a message between nodes as text, so that two messages can be compared.</summary>
internal static class WireText
{
    public static string Of(object? message) => message switch
    {
        null => "-",
        Hello m => $"hello {m.From} {m.Nonce} {m.Incarnation} ping={m.Ping} versions={m.LowestVersion}"
            + $"-{m.HighestVersion} unnamed={m.IsUnnamed} to={m.To} {m.KeepAlive} {Of(m.Cluster)} {Of(m.Proof)}",
        Welcome m => $"welcome {m.From} {m.Nonce} {m.Incarnation} ping={m.Ping} version={m.Version}"
            + $" max={m.MaxBytes} {Of(m.Proof)}{(m.Uptime is null ? "" : $" up={m.Uptime}")}",
        Frame m => $"frame {m.From} {m.Nonce} {m.To} marker={m.Marker} {m.Target} bulk={m.IsBulk}"
            + $" followed={m.IsFollowed} {m.Position} [{All(m.Payloads)}] {Of(m.Ack)}",
        Acknowledged { Acknowledgement: var a } m => $"ack {m.From} {a.Nonce} {a.Incarnation} marker={a.Marker}"
            + $" arrived={a.Arrived} {a.Mailbox} {a.Delay} waiting={a.WaitingMarker} backlog={a.BacklogProgress}"
            + string.Concat(a.Streams.Select(
                s => $" [{s.Class} {s.Received} {s.Through} {s.Deferral} {All(s.Exceptions)}]")),
        UnknownSession m => $"unknown-session {m.From} {m.Nonce} {m.Incarnation} {Of(m.Proof)}",
        PrimaryReport m => $"report {m.From} {m.Nonce} {m.Number} {m.Primary} {m.View} withdrawn={m.IsWithdrawn}"
            + $" [{All(m.Failing)}]",
        Detoured m => $"detoured {m.From} {m.Nonce} {m.Number} {m.Source} {m.Addressee} {m.Manifest} {Hex(m.Data)}",
        RelayedMessage m => $"relay {m.Author} {m.Id} {m.Addressee} {Of(m.Payload)}",
        AuthenticatedFrame m => $"{m.From} {m.Nonce} {Of(Mac.Frame(m))} {Of(m.Ack)}",
        AuthenticatedAcknowledged m => $"{m.From} {m.Nonce} {Of(Mac.Acknowledged(m))}",
        AuthenticatedPrimaryReport m => $"{m.From} {m.Nonce} {Of(Mac.PrimaryReport(m))}",
        AuthenticatedDetoured m => $"{m.From} {m.Nonce} {Of(Mac.Detoured(m))}",
        ClusterIdentity m => $"cluster {m.Uid} [{All(m.Roles)}]",
        Payload m => $"{m.Number} {m.Serializer} {m.Manifest} {Hex(m.Data)}",
        Proof m => $"{Hex(m.Key)} {Hex(m.Signature)}",
        _ => message.ToString()!,
    };

    private static string All<T>(IEnumerable<T> items) => string.Join("; ", items.Select(item => Of(item)));

    private static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(bytes.Span);
}
