using System.Globalization;
using CretoAkka.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;

namespace CretoAkka.Node.Demo;

/// <summary>Line-by-line output for files, pipes and dumb terminals.</summary>
/// <param name="output">Receives the lines, each in a single write.</param>
/// <param name="clock">The time since the start of the run.</param>
internal sealed class PlainView(TextWriter output, Func<TimeSpan> clock) : IRunView
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private bool _ended;

    /// <inheritdoc/>
    public void Step(string line) => Write(line);

    /// <inheritdoc/>
    public void Changed(string observer, object happened)
    {
        if (EventText.Of(observer, happened) is { } line)
            Write(line);
    }

    /// <inheritdoc/>
    public void End()
    {
        lock (_lock)
            _ended = true;
    }

    /// <inheritdoc/>
    public async Task ShowAsync(Func<Task<RunSnapshot>> snapshot, CancellationToken cancellation)
    {
        try
        {
            while (true)
            {
                await Task.Delay(Interval, cancellation);
                Write(Summary(await snapshot()));
            }
        }
        catch (OperationCanceledException)
        {
            // The run is over.
        }
    }

    internal static string Summary(RunSnapshot run)
    {
        var executed = run.Nodes.Select(
            node => $"{node.Name}={node.Executed?.ToString(CultureInfo.InvariantCulture) ?? "down"}");
        var cutOff = run.Nodes.Where(node => node.Quorum?.Limit is not null).Select(node => string.Create(
            CultureInfo.InvariantCulture, $"{node.Name}={node.Quorum!.Used}/{node.Quorum.Limit}"));
        return $"{run.Headline}; executed {string.Join(' ', executed)}; "
            + $"cut off {string.Join(' ', cutOff)}; {Waiting(run)}";
    }

    private static string Waiting(RunSnapshot run)
    {
        var peers = run.Nodes.SelectMany(node => node.Peers).Select(peer => peer.Messages).ToList();
        return string.Create(
            CultureInfo.InvariantCulture,
            $"waiting {peers.Sum(m => m.Critical.Waiting)} critical, {peers.Sum(m => m.Normal.Waiting)} normal, ")
            + string.Create(CultureInfo.InvariantCulture, $"{peers.Sum(m => m.Bulk.Waiting)} bulk");
    }

    private void Write(string line)
    {
        lock (_lock)
        {
            if (!_ended)
                output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{clock().TotalSeconds,6:0.0}s  {line}"));
        }
    }
}

/// <summary>Formats a circuit or quorum event as one line.</summary>
internal static class EventText
{
    /// <summary>Returns the line, or null for an event that is not displayed.</summary>
    public static string? Of(string observer, object happened) => happened switch
    {
        CircuitProtocol.CircuitOpened e => $"{observer}: circuit to {e.Peer} opened because of {e.Cause}",
        CircuitProtocol.CircuitHalfOpened e => $"{observer}: circuit to {e.Peer} is half-open because of {e.Cause}",
        CircuitProtocol.CircuitClosed e => $"{observer}: circuit to {e.Peer} closed because of {e.Cause}",
        CircuitProtocol.IsolationRefused { Refusal: IsolationRefusal.BudgetSpent } e =>
            $"{observer}: {e.Peer} is suspected, but stays closed because no more members may be cut off",
        CircuitProtocol.DetourStarted e => $"{observer}: messages for {e.Peer} go via {e.Via}",
        CircuitProtocol.DetourEnded e => $"{observer}: messages for {e.Peer} use the direct link again",
        QuorumProtocol.EvidenceReported e => $"{observer}: {e.Peer} is proven faulty: {e.Kind}",
        QuorumProtocol.SafetyAlarm e => $"{observer}: alarm: {e.Signers.Count} replicas are proven faulty",
        QuorumProtocol.LocalIsolationSuspected => $"{observer}: this node seems to be cut off, so it opens no circuit",
        QuorumProtocol.LocalIsolationEnded => $"{observer}: this node can reach its peers again",
        _ => null,
    };
}
