using System.Diagnostics;
using CretoAkka.Replicas.Output;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace CretoAkka.Node.Operators;

/// <summary>
/// Implements <c>watch</c>: follows the circuits of nodes until interrupted, and reconnects when a node restarts.
/// </summary>
/// <param name="nodes">The addresses of the nodes.</param>
/// <param name="view">Displays the updates. Called by one thread at a time.</param>
/// <param name="timeout">How long a node may be silent before it is reported as lost. Null means 10 s.</param>
internal sealed class WatchRun(IReadOnlyList<NodeUrl> nodes, IWatchView view, TimeSpan? timeout = null)
{
    private static readonly TimeSpan AgainAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _viewing = new();
    private int _absent;

    /// <summary>Runs the command and returns the exit status.</summary>
    /// <exception cref="OperatorException">No node answers the first connection attempt.</exception>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var runs = nodes.Select(node => FollowAsync(node, stop.Token)).ToList();
        try
        {
            await await Task.WhenAny(runs); // These tasks end only by throwing.
            return ExitStatus.Done;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return ExitStatus.Done;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(runs).ContinueWith(static _ => { }, TaskScheduler.Default);
        }
    }

    private async Task FollowAsync(NodeUrl node, CancellationToken cancellation)
    {
        var (wasThere, isFirst) = (false, true);
        while (true)
        {
            var why = await ListenAsync(node, () => wasThere = true, cancellation);
            if (isFirst && !wasThere && Interlocked.Increment(ref _absent) == nodes.Count)
                throw why;
            isFirst = false;
            lock (_viewing)
                view.Lost(node, why.Message);
            await Task.Delay(AgainAfter, cancellation);
        }
    }

    // Returns the error that ended the stream. A running node never ends its stream.
    private async Task<OperatorException> ListenAsync(NodeUrl node, Action came, CancellationToken cancellation)
    {
        using var client = new NodeClient(node, timeout);
        try
        {
            await foreach (var json in client.StreamAsync(cancellation))
            {
                if (NodeReading.TryParse(json)?.WithRunbookOf(node) is not { } reading)
                    return new OperatorException($"{node} did not send the state of circuits. Check the address.");
                came();
                lock (_viewing)
                    view.Show(node, reading, json);
            }
            return new OperatorException($"{node} closed the connection.");
        }
        catch (OperatorException e)
        {
            return e;
        }
        catch (OperationCanceledException e) when (!cancellation.IsCancellationRequested)
        {
            return new OperatorException($"{node} has stopped sending updates.", e);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            return new OperatorException($"The connection to {node} is lost: {e.Message}", e);
        }
    }

    /// <summary>Chooses the view: JSON if requested, a table on a terminal, and plain lines otherwise.</summary>
    public static IWatchView ViewOf(bool json, IAnsiConsole? terminal, TextWriter output, TextWriter error) =>
        json ? new JsonWatch(output, error)
            : terminal is null ? new LinesWatch(output, error)
            : new TableWatch(terminal);
}

/// <summary>Displays circuit updates from nodes.</summary>
internal interface IWatchView
{
    /// <summary>Displays an update from a node.</summary>
    void Show(NodeUrl from, NodeReading node, string json);

    /// <summary>Reports that the connection to a node is lost, and why.</summary>
    void Lost(NodeUrl from, string why);
}

/// <summary>Prints each update as one line of JSON.</summary>
internal sealed class JsonWatch(TextWriter output, TextWriter error) : IWatchView
{
    public void Show(NodeUrl from, NodeReading node, string json) => output.WriteLine(json.ReplaceLineEndings(""));

    public void Lost(NodeUrl from, string why) => error.WriteLine(why);
}

/// <summary>Prints every circuit once, then a line per change. Meant for files and pipes.</summary>
internal sealed class LinesWatch(TextWriter output, TextWriter error) : IWatchView
{
    private readonly Dictionary<NodeUrl, (string Head, Dictionary<string, string> Positions)> _last = [];

    public void Show(NodeUrl from, NodeReading node, string json)
    {
        var (before, positions) = _last.TryGetValue(from, out var last) ? last : ("", new(StringComparer.Ordinal));
        var head = CircuitText.Head(node);
        if (head != before)
            output.WriteLine(head);
        _last[from] = (head, positions);
        foreach (var circuit in node.Circuits)
        {
            var position = CircuitText.LoggedPosition(circuit);
            if (positions.TryGetValue(circuit.Peer, out var was) && was == position)
                continue;
            positions[circuit.Peer] = position;
            output.WriteLine(CircuitText.Change(node, circuit));
        }
        foreach (var gone in positions.Keys.Except(node.Circuits.Select(c => c.Peer), StringComparer.Ordinal).ToList())
        {
            positions.Remove(gone);
            output.WriteLine($"{CircuitText.Printable(node.Node)}: {CircuitText.Printable(gone)} was removed");
        }
    }

    public void Lost(NodeUrl from, string why) => error.WriteLine(why);
}

/// <summary>
/// A table that is redrawn in place and fits the terminal. It lists the worst peers first and counts those omitted.
/// </summary>
internal sealed class TableWatch(IAnsiConsole terminal) : IWatchView
{
    private const int MostHeads = 4;

    // The minimum interval between redraws. Updates from many nodes would otherwise cause flicker.
    private static readonly TimeSpan Often = TimeSpan.FromSeconds(0.25);

    private readonly SortedDictionary<string, (NodeReading? Node, string? Silence)> _nodes =
        new(StringComparer.Ordinal);

    private long _drawnAt;
    private int _lines;

    public void Show(NodeUrl from, NodeReading node, string json)
    {
        _nodes[$"{from}"] = (node, null);
        Draw();
    }

    public void Lost(NodeUrl from, string why)
    {
        _nodes[$"{from}"] = (_nodes.GetValueOrDefault($"{from}").Node, why);
        Draw();
    }

    private void Draw()
    {
        if (_nodes.Count > 1 && Stopwatch.GetElapsedTime(_drawnAt) < Often)
            return;
        _drawnAt = Stopwatch.GetTimestamp();
        var (width, height) = (terminal.Profile.Width, terminal.Profile.Height);
        var nodes = _nodes.Values.Select(one => one.Node).OfType<NodeReading>().ToList();
        var peers = PeerView.Of(nodes);
        var heads = Heads(width).ToList();
        var help = CircuitText.Help(nodes, peers).ToList();
        var below = help.Sum(line => 1 + ((line.Length - 1) / width)); // Links wrap and are not truncated.
        var room = Math.Max(1, height - heads.Count - below - 3); // Headings, omitted count and cursor line.
        var drawn = new Rows(
            [.. heads, .. Peers(peers, nodes.Count, width, room), .. help.Select(line => new Text(line))]);
        var erased = _lines == 0 ? "" : CircuitText.Text($"\u001b[{_lines}F\u001b[J");
        _lines = Segment.SplitLines(drawn.GetSegments(terminal)).Count;
        terminal.Write(new Redrawn(erased, drawn));
    }

    // Nodes that are unreachable, down or have a quorum alert come first.
    private IEnumerable<IRenderable> Heads(int width)
    {
        var all = _nodes.Values
            .OrderByDescending(one => one.Silence is not null)
            .ThenByDescending(one => one.Node is { Running: false })
            .ThenByDescending(one => one.Node?.Alert is not null)
            .Select(one => one.Silence is { } why
                ? new Text(CircuitText.Printable(why, width), new Style(Color.Red))
                : new Text(CircuitText.Printable(CircuitText.Head(one.Node!), width)))
            .ToList();
        return all.Count <= MostHeads
            ? all
            : all.Take(MostHeads - 1).Append(new Text(CircuitText.Text($"{all.Count - MostHeads + 1} more nodes")));
    }

    private static IEnumerable<IRenderable> Peers(IReadOnlyList<PeerView> peers, int nodes, int width, int room)
    {
        if (peers.Count == 0)
            yield break;
        var shown = peers.Take(room).ToList();
        var table = PeerListing.Of(shown, nodes, width);
        yield return new Text(table.Line(0), new Style(decoration: Decoration.Dim));
        for (var row = 1; row <= shown.Count; row++)
            yield return Row(table, row, shown[row - 1]);
        if (peers.Count > room)
            yield return new Text(CircuitText.LeftOut(peers.Skip(room)));
    }

    private static Paragraph Row(PeerListing table, int row, PeerView peer)
    {
        var line = new Paragraph();
        for (var column = 0; column < table.Rows[row].Length; column++)
            line.Append(table.Cell(row, column), column == PeerListing.Position ? ColourOf(peer) : Style.Plain);
        return line;
    }

    private static Style ColourOf(PeerView peer) => peer.Circuit switch
    {
        { State: "Open" } => new Style(Color.Red),
        _ when peer.IsTroubled || peer.Circuit.Reach == "NotHeard" => new Style(Color.Yellow),
        _ => new Style(Color.Green),
    };

    // Erases and draws in one write, because the terminal would flicker between two writes.
    private sealed class Redrawn(string erase, IRenderable drawn) : Renderable
    {
        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            drawn.Render(options, maxWidth).Prepend(Segment.Control(erase));
    }
}
