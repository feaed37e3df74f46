using System.Collections.Immutable;

namespace CretoAkka.Node.Operators;

/// <summary>
/// A text table of peers with a maximum width. If not all columns fit, those least useful during an incident are
/// omitted. Immutable.
/// </summary>
internal sealed class PeerListing
{
    /// <summary>The index of the state column.</summary>
    public const int Position = 1;

    /// <summary>The width of a table that does not go to a terminal.</summary>
    public const int UsualWidth = 120;

    private const string Gap = "  ";
    private const string SeenBy = "seen by";

    // In display order. Columns with a lower priority number get space first.
    private static readonly ImmutableArray<Column> Columns =
    [
        new("peer", 0, view => CircuitText.Printable(view.Circuit.Peer)),
        new("state", 0, view => CircuitText.Position(view.Circuit)),
        new("cause", 1, view => CircuitText.Cause(view.Circuit), view => view.IsTroubled),
        new("since, UTC", 2, view => CircuitText.Since(view.Circuit, view.Time), view => view.IsTroubled),
        new(SeenBy, 3, view => CircuitText.Printable(view.Observers)),
        new("silent for", 5, view => CircuitText.Time(view.Circuit.SilentFor), view => view.Circuit.SilentFor > 0),
        new("undelivered", 4, view => CircuitText.Undelivered(view.Circuit), GetsMessages),
        new("lost", 4, view => CircuitText.Text($"{view.Circuit.Lost}"), GetsMessages),
        new("msg/s", 7, view => CircuitText.Speed(view.Circuit), GetsMessages),
        new("calls/s", 5, view => CircuitText.Calls(view.Circuit), view => view.Circuit.OnlyCalls),
        new("success", 5, view => CircuitText.Success(view.Circuit)),
        new("p99", 6, view => CircuitText.Latency(view.Circuit, view.Circuit.LatencyP99)),
        new("address", 8, view => CircuitText.Host(view.Circuit), GetsMessages),
        new("probes failed", 9, view => CircuitText.FailedProbes(view.Circuit), view => view.IsTroubled),
        new("changes in", 10, view => CircuitText.Time(view.Circuit.ChangesIn), view => view.Circuit.ChangesIn >= 0),
        new("failures", 12, view => CircuitText.Failures(view.Circuit)),
        new("session timeout", 11, view => CircuitText.Time(view.Circuit.SessionTimeout), GetsMessages),
        new("call timeout", 13, view => CircuitText.Time(view.Circuit.CallTimeout)),
        new("p50", 14, view => CircuitText.Latency(view.Circuit, view.Circuit.LatencyP50)),
        new("trips", 15, view => CircuitText.Text($"{view.Circuit.Trips}")),
    ];

    private readonly ImmutableArray<int> _widths;

    private PeerListing(ImmutableArray<int> widths, ImmutableArray<ImmutableArray<string>> rows) =>
        (_widths, Rows) = (widths, rows);

    /// <summary>The headings, and the cells of each peer.</summary>
    public ImmutableArray<ImmutableArray<string>> Rows { get; }

    /// <summary>Makes a table.</summary>
    /// <param name="peers">The peers, in the order of the rows.</param>
    /// <param name="nodes">How many nodes were asked.</param>
    /// <param name="width">How many characters a line may have.</param>
    public static PeerListing Of(IReadOnlyList<PeerView> peers, int nodes, int width)
    {
        var columns = Columns.Where(column => column.Heading != SeenBy || nodes > 1)
            .Where(column => column.Applies is null || peers.Any(column.Applies))
            .Select(column => (column.Priority, Cells: CellsOf(column, peers))).ToList();
        var left = (long)width + Gap.Length;
        foreach (var column in columns.OrderBy(column => column.Priority).ToList())
        {
            var needed = WidthOf(column.Cells) + Gap.Length;
            if (needed <= left || column.Priority == 0)
                left -= needed;
            else
                columns.Remove(column);
        }
        return new PeerListing(
            [.. columns.Select(column => WidthOf(column.Cells))],
            [.. Enumerable.Range(0, peers.Count + 1).Select(row => RowOf(columns.Select(c => c.Cells[row])))]);
    }

    /// <summary>Returns a cell, padded up to the next column.</summary>
    public string Cell(int row, int column) => column == _widths.Length - 1
        ? Rows[row][column]
        : Rows[row][column].PadRight(_widths[column]) + Gap;

    /// <summary>Returns a row as one line.</summary>
    public string Line(int row) => string.Concat(_widths.Select((_, column) => Cell(row, column))).TrimEnd();

    private static bool GetsMessages(PeerView view) => !view.Circuit.OnlyCalls;

    private static ImmutableArray<string> RowOf(IEnumerable<string> cells) => [.. cells];

    private static ImmutableArray<string> CellsOf(Column column, IEnumerable<PeerView> peers) =>
        [column.Heading, .. peers.Select(column.Read)];

    private static int WidthOf(ImmutableArray<string> cells) => cells.Max(cell => cell.Length);

    // A column is left out if it applies to no peer.
    private sealed record Column(
        string Heading, int Priority, Func<PeerView, string> Read, Func<PeerView, bool>? Applies = null);
}
