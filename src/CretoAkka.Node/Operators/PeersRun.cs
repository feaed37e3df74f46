using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Operators;

/// <summary>Implements <c>peers</c>: lists the circuits of nodes, or forces, resets or releases them.</summary>
/// <param name="options">The command-line options.</param>
/// <param name="output">Receives the list and the results of actions.</param>
/// <param name="error">Receives errors about rejected actions and unreachable nodes.</param>
/// <param name="width">How many characters a line may have.</param>
/// <param name="height">How many lines the screen has.</param>
internal sealed class PeersRun(
    PeersOptions options, TextWriter output, TextWriter error, int width = int.MaxValue, int height = int.MaxValue)
{
    // Reserved for one node's summary, the headings, the count of omitted peers and a two-line prompt.
    private const int OtherLines = 5;

    /// <summary>Runs the command and returns the exit status.</summary>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        if (options.Acts.Count == 0)
            return await ListAsync(cancellation);
        var status = ExitStatus.Done;
        foreach (var node in options.Nodes)
        {
            using var client = new NodeClient(node);
            foreach (var act in options.Acts)
                status = Math.Max(status, await ActAsync(node, client, act, cancellation));
        }
        return status;
    }

    // A rejected action does not prevent the remaining actions.
    private async Task<int> ActAsync(NodeUrl node, NodeClient client, PeerAct act, CancellationToken cancellation)
    {
        var where = options.Nodes.Count > 1 ? $"{node}: " : "";
        try
        {
            await output.WriteLineAsync(where + await client.ActAsync(act, cancellation), CancellationToken.None);
            return ExitStatus.Done;
        }
        catch (OperatorException e)
        {
            await error.WriteLineAsync($"error: {where}{e.Message}", CancellationToken.None);
            return ExitStatus.Failed;
        }
    }

    private async Task<int> ListAsync(CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(options.Nodes.Select(node => AskAsync(node, cancellation)));
        var nodes = answers.OfType<NodeReading>().ToList();
        if (!options.Json && nodes.Count > 0)
            await WriteAsync(nodes);
        return nodes.Count == options.Nodes.Count && nodes.TrueForAll(node => node.Running)
            ? ExitStatus.Done
            : ExitStatus.Failed;
    }

    // If one of several nodes fails, prints the error and returns null, so that the others are still listed.
    private async Task<NodeReading?> AskAsync(NodeUrl url, CancellationToken cancellation)
    {
        using var client = new NodeClient(url);
        try
        {
            var json = await client.ReadAsync(cancellation);
            var node = NodeReading.TryParse(json)?.WithRunbookOf(url)
                ?? throw new OperatorException($"{url} did not send the state of circuits. Check the address.");
            if (options.Json)
                await output.WriteLineAsync(json, CancellationToken.None);
            return node;
        }
        catch (OperatorException e) when (options.Nodes.Count > 1)
        {
            await error.WriteLineAsync($"error: {e.Message}", CancellationToken.None);
            return null;
        }
    }

    private async Task WriteAsync(List<NodeReading> nodes)
    {
        var peers = PeerView.Of(nodes);
        var help = CircuitText.Help(nodes, peers).ToList();
        // The worst peer is first, and a table that is longer than the screen would scroll it away.
        var room = Math.Max(1, height - OtherLines - help.Sum(line => 1 + ((line.Length - 1) / width)));
        var table = PeerListing.Of([.. peers.Take(room)], nodes.Count, width);
        foreach (var node in nodes)
            await output.WriteLineAsync(CircuitText.Head(node));
        for (var row = 0; row < table.Rows.Length && peers.Count > 0; row++)
            await output.WriteLineAsync(table.Line(row));
        if (peers.Count > room)
            await output.WriteLineAsync($"{CircuitText.LeftOut(peers.Skip(room))}; to see all, pipe this into a pager");
        foreach (var line in help)
            await output.WriteLineAsync(line);
    }
}

/// <summary>The command-line options of <c>peers</c>.</summary>
/// <param name="Nodes">The addresses of the nodes.</param>
/// <param name="Acts">The actions to run on each node. If empty, the circuits are listed.</param>
/// <param name="Json">Whether to print one line of JSON per node instead of a table.</param>
internal sealed record PeersOptions(IReadOnlyList<NodeUrl> Nodes, IReadOnlyList<PeerAct> Acts, bool Json);

/// <summary>An operator action on a peer's circuit.</summary>
/// <param name="Peer">The peer's name.</param>
/// <param name="Name">force-open, force-close, reset or release.</param>
/// <param name="Duration">How long the circuit stays forced. Null means until it is reset.</param>
/// <param name="OverrideBudget">Whether to open the circuit even if that exceeds the isolation budget.</param>
internal sealed record PeerAct(string Peer, string Name, TimeSpan? Duration, bool OverrideBudget);
