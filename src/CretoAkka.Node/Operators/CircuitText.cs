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

    /// <summary>The success rate over the last minute, without an outage and the time before it.</summary>
    public static string Success(CircuitReport circuit) =>
        circuit.Lately?.SuccessRateSinceOutage is { } rate ? Percent(rate) : "-";

    /// <summary>The messages delivered per second over the last minute.</summary>
    public static string Speed(CircuitReport circuit) =>
        circuit is { SilentFor: null, Lately: { } lately } ? Text($"{lately.MessagesPerSecond:0.#}") : "-";

    /// <summary>The messages that wait, and those that were sent but not acknowledged.</summary>
    public static string Undelivered(CircuitReport circuit) => Text($"{(long)circuit.Queued + circuit.Outstanding}");

    /// <summary>A latency, unless it is from before the peer's silence.</summary>
    public static string Latency(CircuitReport circuit, double? seconds) =>
        Time(circuit.SilentFor is null ? seconds : null);

    /// <summary>The calls per second over the last minute, if the peer only gets calls.</summary>
    public static string Calls(CircuitReport circuit) =>
        circuit is { OnlyCalls: true, Lately.OutcomesPerSecond: var calls } ? Text($"{calls:0.#}") : "-";

    /// <summary>The host and port from the peer's actor path.</summary>
    public static string Host(CircuitReport circuit)
    {
        var path = circuit.Address ?? "";
        var host = path[(path.IndexOf('@', StringComparison.Ordinal) + 1)..];
        return Printable(host.Length == path.Length ? "" : host.Split('/')[0]);
    }

    /// <summary>The cause of the peer's trouble in words.</summary>
    public static string Cause(CircuitReport circuit) => Printable(circuit switch
    {
        { Trouble.Why: var why } => why,
        { Cause: "None" } or { State: "Closed" } => "",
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
        return nodes.Select(node => node.Alert).Concat(peers.Select(peer => peer.Circuit.Trouble?.Alert))
            .Where(alert => !string.IsNullOrEmpty(alert)).Distinct(StringComparer.Ordinal)
            .Select(alert => Printable($"what to do: {runbook}#{alert!.ToLowerInvariant()}", SentenceLength));
    }

    /// <summary>The circuit's state, in the words of the live page.</summary>
    public static string Position(CircuitReport circuit) => Printable(circuit switch
    {
        { Mode: not "Automatic", Reach: "NotHeard" } => "No answer",
        { State: "Closed", Suspected: false, Lately.Lost: > 0 } => "Messages lost",
        { Mode: "Quarantined" or "Off" } => circuit.Mode,
        { Mode: "ForcedOpen" } => "Forced open",
        { Mode: "ForcedClosed" } => "Forced closed",
        { State: "HalfOpen" } => "Half-open",
        { State: not "Closed" } => circuit.State,
        { Suspected: true } => "Suspected",
        { Trouble.Alert: "PeerFlooding" } => "Flooding",
        { Lately.OverLimit: > 0 and var refused } => Text($"Calls refused: {refused}"),
        { Trouble.Alert: "PeerFailing" } => "Failing",
        { Via: { } carrier } => $"Detour via {carrier}",
        { Reach: "NotHeard" } => "No answer yet",
        { Mode: "ObserveOnly" } => "Observed",
        _ => circuit.State,
    });

    /// <summary>The circuit's state in the names that the log uses, for lines that scripts may search.</summary>
    public static string LoggedPosition(CircuitReport circuit) => Printable(circuit switch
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

    /// <summary>The headline of the node's page.</summary>
    public static string Head(NodeReading node) =>
        (node.Instance.Length == 0 ? "" : $"[{Printable(node.Instance)}] ")
        + (node.LacksQuorum ? "No quorum: " : "")
        + Printable(node.Headline, SentenceLength)
        + (node.SeemsCutOff ? " It seems to be cut off." : "")
        + (node.Groups?.Worst is { Length: > 0 } worst ? $" {Printable(worst, SentenceLength)}" : "");

    private static string Percent(double share) => Text($"{Math.Floor(share * 1000) / 10:0.#} %");

    /// <summary>A change of one circuit on one line.</summary>
    public static string Change(NodeReading node, CircuitReport circuit) => Text(
        $"{node.Time.UtcDateTime:HH:mm:ss.f}  {Printable(node.Node)}: {Printable(circuit.Peer)} is ")
        + LoggedPosition(circuit) + (circuit.Cause is "" or "None" ? "" : " because of " + Printable(circuit.Cause))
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
