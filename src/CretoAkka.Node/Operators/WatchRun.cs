using System.Diagnostics;
using CretoAkka.Replicas.Output;
using Spectre.Console;
using Spectre.Console.Rendering;

namespace CretoAkka.Node.Operators;

/// <summary>
/// <c>watch</c>: follows the circuits of nodes until it is interrupted, and over restarts of the nodes.
/// </summary>
/// <param name="nodes">Where the nodes are.</param>
/// <param name="view">Shows what they tell. Called by one thread at a time.</param>
/// <param name="patience">How long a node may be silent before that is said; null: 10 s.</param>
internal sealed class WatchRun(IReadOnlyList<NodeUrl> nodes, IWatchView view, TimeSpan? patience = null)
{
    private static readonly TimeSpan AgainAfter = TimeSpan.FromSeconds(1);

    private readonly Lock _viewing = new();
    private int _absent;

    /// <summary>Runs it; returns the exit status.</summary>
    /// <exception cref="OperatorException">None of the nodes answers in the first place.</exception>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var runs = nodes.Select(node => FollowAsync(node, stop.Token)).ToList();
        try
        {
            await await Task.WhenAny(runs); // Only an exception ends one.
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

    // Returns why it ended: the stream of a node that runs has no end.
    private async Task<OperatorException> ListenAsync(NodeUrl node, Action came, CancellationToken cancellation)
    {
        using var client = new NodeClient(node, patience);
        try
        {
            await foreach (var json in client.StreamAsync(cancellation))
            {
                if (NodeReading.TryParse(json) is not { } reading)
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

    /// <summary>The view that suits: JSON, a table on a terminal, lines elsewhere.</summary>
    public static IWatchView ViewOf(bool json, IAnsiConsole? terminal, TextWriter output, TextWriter error) =>
        json ? new JsonWatch(output, error)
            : terminal is null ? new LinesWatch(output, error)
            : new TableWatch(terminal);
}

/// <summary>Shows what nodes tell of their circuits.</summary>
internal interface IWatchView
{
    /// <summary>A node told of them.</summary>
    void Show(NodeUrl from, NodeReading node, string json);

    /// <summary>A node tells no more for now, and why.</summary>
    void Lost(NodeUrl from, string why);
}

/// <summary>Each telling as one line of JSON, for programs.</summary>
internal sealed class JsonWatch(TextWriter output, TextWriter error) : IWatchView
{
    public void Show(NodeUrl from, NodeReading node, string json) => output.WriteLine(json.ReplaceLineEndings(""));

    public void Lost(NodeUrl from, string why) => error.WriteLine(why);
}

/// <summary>A line for each change, for files and pipes: at first all circuits, then what changes.</summary>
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
            var position = CircuitText.Position(circuit);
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
/// A table that is drawn again in place, no larger than the terminal: the worst peers first, and how many are left out.
/// </summary>
internal sealed class TableWatch(IAnsiConsole terminal) : IWatchView
{
    private const int MostHeads = 4;

    // Many nodes tell so often that a terminal would flicker.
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
        var below = help.Sum(line => 1 + ((line.Length - 1) / width)); // A link is not cut.
        var room = Math.Max(1, height - heads.Count - below - 3); // Headings, how many more, and the cursor's line.
        var drawn = new Rows(
            [.. heads, .. Peers(peers, nodes.Count, width, room), .. help.Select(line => new Text(line))]);
        var erased = _lines == 0 ? "" : CircuitText.Text($"\u001b[{_lines}F\u001b[J");
        _lines = Segment.SplitLines(drawn.GetSegments(terminal)).Count;
        terminal.Write(new Redrawn(erased, drawn));
    }

    // Of many nodes, those that are silent or lack something come first.
    private IEnumerable<IRenderable> Heads(int width)
    {
        var all = _nodes.Values
            .OrderByDescending(one => one.Silence is not null)
            .ThenByDescending(one => one.Node is { Running: false })
            .ThenByDescending(one => one.Node?.Quorum?.Alert is not null)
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
        var table = PeerTable.Of(shown, nodes, width);
        yield return new Text(table.Line(0), new Style(decoration: Decoration.Dim));
        for (var row = 1; row <= shown.Count; row++)
            yield return Row(table, row, shown[row - 1]);
        if (peers.Count > room)
            yield return new Text(CircuitText.LeftOut(peers.Skip(room)));
    }

    private static Paragraph Row(PeerTable table, int row, PeerView peer)
    {
        var line = new Paragraph();
        for (var column = 0; column < table.Rows[row].Length; column++)
            line.Append(table.Cell(row, column), column == PeerTable.Position ? ColourOf(peer) : Style.Plain);
        return line;
    }

    private static Style ColourOf(PeerView peer) => peer.Circuit switch
    {
        { State: "Open" } => new Style(Color.Red),
        _ when peer.IsTroubled || peer.Circuit.Reach == "NotHeard" => new Style(Color.Yellow),
        _ => new Style(Color.Green),
    };

    // Erases and draws in one write: a terminal would show the empty moment between two.
    private sealed class Redrawn(string erase, IRenderable drawn) : Renderable
    {
        protected override IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            drawn.Render(options, maxWidth).Prepend(Segment.Control(erase));
    }
}
