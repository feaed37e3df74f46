using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Operators;

/// <summary><c>peers</c>: lists the circuits of one or several nodes, or does something to some.</summary>
/// <param name="options">What was asked for.</param>
/// <param name="output">Takes the list, and what was done.</param>
/// <param name="error">Takes what was refused, and which nodes are silent.</param>
/// <param name="width">How many characters a line may have.</param>
/// <param name="height">How many lines the screen has.</param>
internal sealed class PeersRun(
    PeersOptions options, TextWriter output, TextWriter error, int width = int.MaxValue, int height = int.MaxValue)
{
    // The line of one node, the headings, how many peers are left out, and a prompt of two lines.
    private const int OtherLines = 5;

    /// <summary>Runs it; returns the exit status.</summary>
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

    // One that is refused does not keep the others from being done.
    private async Task<int> ActAsync(NodeUrl node, NodeClient client, PeerAct act, CancellationToken cancellation)
    {
        var where = options.Nodes.Count > 1 ? $"{node}: " : "";
        try
        {
            var token = options.Token ?? node.Token ?? options.TokenOtherwise;
            await output.WriteLineAsync(where + await client.ActAsync(act, token, cancellation));
            return ExitStatus.Done;
        }
        catch (OperatorException e)
        {
            await error.WriteLineAsync($"error: {where}{e.Message}");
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

    // Null: it did not answer, which is said. One of several that is silent does not keep the others from being listed.
    private async Task<NodeReading?> AskAsync(NodeUrl url, CancellationToken cancellation)
    {
        using var client = new NodeClient(url);
        try
        {
            var json = await client.ReadAsync(cancellation);
            var node = NodeReading.TryParse(json)
                ?? throw new OperatorException($"{url} did not send the state of circuits. Check the address.");
            if (options.Json)
                await output.WriteLineAsync(json);
            return node;
        }
        catch (OperatorException e) when (options.Nodes.Count > 1)
        {
            await error.WriteLineAsync($"error: {e.Message}");
            return null;
        }
    }

    private async Task WriteAsync(List<NodeReading> nodes)
    {
        var peers = PeerView.Of(nodes);
        var help = CircuitText.Help(nodes, peers).ToList();
        // The worst peer is first, and a table that is longer than the screen would scroll it away.
        var room = Math.Max(1, height - OtherLines - help.Sum(line => 1 + ((line.Length - 1) / width)));
        var table = PeerTable.Of([.. peers.Take(room)], nodes.Count, width);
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

/// <summary>What <c>peers</c> was asked for.</summary>
/// <param name="Nodes">Where the nodes are.</param>
/// <param name="Acts">What to do on each of them; none: list.</param>
/// <param name="Token">The bearer token for all of them; null: that of each node's link.</param>
/// <param name="TokenOtherwise">The bearer token where a link has none; null: none.</param>
/// <param name="Json">Whether the list is the nodes' JSON, a line for each.</param>
internal sealed record PeersOptions(
    IReadOnlyList<NodeUrl> Nodes, IReadOnlyList<PeerAct> Acts, string? Token, string? TokenOtherwise, bool Json);

/// <summary>What an operator does to a peer's circuit.</summary>
/// <param name="Peer">Which peer.</param>
/// <param name="Name">force-open, force-close, reset or release.</param>
/// <param name="Duration">How long a force holds; null: until it is reset.</param>
/// <param name="OverrideBudget">Whether it is cut off even if the protocol does not tolerate one more.</param>
internal sealed record PeerAct(string Peer, string Name, TimeSpan? Duration, bool OverrideBudget);
