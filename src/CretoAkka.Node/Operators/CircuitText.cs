using System.Globalization;
using CretoAkka.Node.Demo;

namespace CretoAkka.Node.Operators;

/// <summary>
/// Formats a node's circuits as text. Peers choose their own names, so terminal control characters are replaced.
/// </summary>
internal static class CircuitText
{
    /// <summary>The maximum displayed length of a message from a node.</summary>
    public const int SentenceLength = 300;

    private const int NameLength = 60;

    /// <summary>Formats when a peer's trouble began, in UTC. Includes the date unless it is today.</summary>
    /// <param name="circuit">The node's report on the peer.</param>
    /// <param name="now">The node's time.</param>
    public static string Since(CircuitReport circuit, DateTimeOffset now)
    {
        if (circuit.Trouble?.Since?.UtcDateTime is not { } began)
            return "";
        return began.Date == now.UtcDateTime.Date ? Text($"{began:HH:mm}") : Text($"{began:d MMM HH:mm}");
    }

    /// <summary>The number of failed probes since the trouble began.</summary>
    public static string FailedProbes(CircuitReport circuit) =>
        circuit.Trouble is { FailedProbes: > 0 and var failed } ? Text($"{failed}") : "";

    /// <summary>The success rate over the last minute.</summary>
    public static string Success(CircuitReport circuit) =>
        circuit.Lately?.SuccessRate is { } rate ? Text($"{Math.Floor(rate * 1000) / 10:0.#} %") : "-";

    /// <summary>The messages delivered per second over the last minute.</summary>
    public static string Speed(CircuitReport circuit) =>
        circuit.Lately is { } lately ? Text($"{lately.MessagesPerSecond:0.#}") : "-";

    /// <summary>The host and port from the peer's actor path.</summary>
    public static string Host(CircuitReport circuit)
    {
        var path = circuit.Address ?? "";
        var host = path[(path.IndexOf('@', StringComparison.Ordinal) + 1)..];
        return Printable(host.Length == path.Length ? "" : host.Split('/')[0]);
    }

    /// <summary>The cause of the peer's trouble if it has any, otherwise of the circuit's last transition.</summary>
    public static string Cause(CircuitReport circuit) => Printable(circuit switch
    {
        { Evidence: { } evidence } => evidence,
        { Trouble: { Cause: not ("" or "None") and var cause, Failure: { } failure } } => $"{cause} ({failure})",
        { Trouble.Cause: not ("" or "None") and var cause } => cause,
        { Cause: "None" } => "",
        _ => circuit.Cause,
    });

    /// <summary>The number of consecutive failures, and the threshold that opens the circuit.</summary>
    public static string Failures(CircuitReport circuit) =>
        circuit.State == "Closed" ? Text($"{circuit.ConsecutiveFailures} of {circuit.FailureThreshold}") : "-";

    /// <summary>How many peers a table leaves out.</summary>
    public static string LeftOut(IEnumerable<PeerView> peers) =>
        Text($"{peers.Count()} more, {peers.Count(peer => peer.IsTroubled)} of them in trouble");

    /// <summary>Returns a runbook link for each distinct alert on these nodes and their peers.</summary>
    public static IEnumerable<string> Help(IReadOnlyList<NodeReading> nodes, IReadOnlyList<PeerView> peers)
    {
        if (nodes.FirstOrDefault(node => node.Runbook.Length > 0) is not { Runbook: var runbook })
            return [];
        return nodes.Select(node => node.Quorum?.Alert).Concat(peers.Select(peer => peer.Circuit.Trouble?.Alert))
            .Where(alert => !string.IsNullOrEmpty(alert)).Distinct(StringComparer.Ordinal)
            .Select(alert => Printable($"what to do: {runbook}#{alert!.ToLowerInvariant()}", SentenceLength));
    }

    /// <summary>A short description of the circuit's state.</summary>
    public static string Position(CircuitReport circuit) => Printable(circuit switch
    {
        { Mode: not "Automatic", Reach: "NotHeard" } => $"no answer ({circuit.Mode})",
        { Mode: not "Automatic" } => $"{circuit.State} ({circuit.Mode})",
        { Suspected: true } => $"{circuit.State}, suspected",
        { State: "Closed", Lately.Lost: > 0 } => "Closed, lost messages",
        { State: "Closed", Lately.OverLimit: > 0 and var refused } => Text($"Closed, {refused} over limit"),
        { Via: { } carrier } => $"{circuit.State}, via {carrier}",
        { Reach: "NotHeard" } => "no answer yet",
        _ => circuit.State,
    });

    /// <summary>The node and its quorum on one line.</summary>
    public static string Head(NodeReading node) => node switch
    {
        { Running: false } => $"{Name(node)} is down",
        { Quorum: null, Circuits.Length: 1 } => $"{Name(node)}: 1 peer",
        { Quorum: null } => Text($"{Name(node)}: {node.Circuits.Length} peers"),
        { Quorum: { } q } => (q.Reached < q.Quorum ? "No quorum at " : "")
            + Text($"{Name(node)}: {q.Reached} of {q.Total} reached, {q.Quorum} needed; ")
            + Text($"{q.Cut} of {q.Limit} cut off{(q.LocalIsolation ? "; this node seems to be cut off" : "")}"),
    };

    private static string Name(NodeReading node) => node.Instance.Length == 0
        ? Printable(node.Node)
        : $"{Printable(node.Node)}, {Printable(node.Instance)}";

    /// <summary>A change of one circuit on one line.</summary>
    public static string Change(NodeReading node, CircuitReport circuit) => Text(
        $"{node.Time.UtcDateTime:HH:mm:ss.f}  {Printable(node.Node)}: {Printable(circuit.Peer)} is ")
        + $"{Position(circuit)}{(circuit.Cause is "" or "None" ? "" : " because of " + Printable(circuit.Cause))}"
        + (Since(circuit, node.Time) is { Length: > 0 } since ? $", in trouble since {since}" : "")
        + FailedProbes(circuit) switch { "" => "", "1" => ", 1 probe failed", var count => $", {count} probes failed" };

    /// <summary>Replaces terminal control characters and truncates the text.</summary>
    public static string Printable(string text, int longest = NameLength)
    {
        var shown = string.Concat(text.Select(c => Steers(c) ? '?' : c));
        return shown.Length <= longest ? shown : shown[..(longest - 1)] + "…";
    }

    // Format characters can reverse the text direction, and a terminal may break the line at a separator.
    private static bool Steers(char c) => char.GetUnicodeCategory(c) is
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate
        or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    /// <summary>Formats a duration in seconds or milliseconds.</summary>
    public static string Time(double? seconds) =>
        Cells.Time(seconds is >= 0 and < 1e9 ? TimeSpan.FromSeconds(seconds.Value) : null);

    /// <summary>Formats with the invariant culture.</summary>
    public static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
