using System.Text.RegularExpressions;

namespace CretoAkka.Node.Operators;

/// <summary>The combined reports of the queried nodes on one peer. Immutable.</summary>
/// <param name="Circuit">The most severe report.</param>
/// <param name="Time">The time of that report.</param>
/// <param name="SeenBy">The nodes that report a problem with the peer.</param>
/// <param name="Nodes">How many nodes know the peer.</param>
internal sealed partial record PeerView(
    CircuitReport Circuit, DateTimeOffset Time, IReadOnlyList<string> SeenBy, int Nodes)
{
    private const int MostNamed = 2;

    /// <summary>Whether something is wrong with the peer.</summary>
    public bool IsTroubled => Badness(Circuit) > 0;

    /// <summary>A short description of the nodes that report a problem.</summary>
    public string Observers => SeenBy.Count == Nodes && Nodes > 1 ? CircuitText.Text($"all {Nodes}")
        : SeenBy.Count <= MostNamed ? string.Join(", ", SeenBy)
        : CircuitText.Text($"{SeenBy.Count} of {Nodes}");

    /// <summary>Returns one view for each peer, the worst first.</summary>
    public static IReadOnlyList<PeerView> Of(IEnumerable<NodeReading> nodes) =>
    [
        .. nodes.SelectMany(node => node.Circuits.Select(circuit => (Node: node, Circuit: circuit)))
            .GroupBy(seen => seen.Circuit.Peer, StringComparer.Ordinal)
            .Select(Of)
            .OrderByDescending(view => Badness(view.Circuit))
            .ThenBy(view => view.Circuit.Trouble?.Since ?? DateTimeOffset.MaxValue)
            .ThenBy(view => SortKey(view.Circuit.Peer), StringComparer.Ordinal),
    ];

    // node-2 before node-10: numbers are compared as if all had the same length.
    private static string SortKey(string name) =>
        Digits().Replace(name, static number => number.Value.PadLeft(20, '0'));

    [GeneratedRegex("[0-9]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Digits();

    // A node that cannot reach most of its peers is probably the cause itself. Its report is used only if no
    // healthier node knows the peer.
    private static PeerView Of(IGrouping<string, (NodeReading Node, CircuitReport Circuit)> peer)
    {
        var sighted = peer.Where(seen => !IsBlind(seen.Node)).ToList();
        var all = (sighted.Count > 0 ? sighted : [.. peer]).OrderByDescending(seen => Badness(seen.Circuit)).ToList();
        return new PeerView(
            all[0].Circuit,
            all[0].Node.Time,
            [.. all.Where(seen => Badness(seen.Circuit) > 0).Select(seen => seen.Node.Node)],
            all.Count);
    }

    private static bool IsBlind(NodeReading node) =>
        node.Circuits.Count(circuit => circuit.State != "Closed" || circuit.Suspected) is > 1 and var troubled
        && troubled > node.Circuits.Length / 2;

    // The same order as on the page.
    private static int Badness(CircuitReport circuit) => circuit switch
    {
        { Evidence: not null } or { Mode: "Quarantined" } => 5,
        { Mode: "ForcedOpen" } => 2,
        { State: "Open" or "HalfOpen" } => 4,
        { Suspected: true } => 3,
        { Trouble: not null } => 1,
        _ => 0,
    };
}
