using System.Globalization;
using CretoAkka.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;
using static System.FormattableString;

namespace CretoAkka.Node.Demo;

/// <summary>Line-by-line output for files, pipes and dumb terminals.</summary>
/// <param name="output">Receives the lines, each in a single write.</param>
/// <param name="clock">The time since the start of the run.</param>
internal sealed class PlainView(TextWriter output, Func<TimeSpan> clock) : IRunView
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<(string Observer, PeerId Peer)> _suspected = [];
    private bool _ended;

    /// <inheritdoc/>
    public void Step(string line) => Write(line);

    /// <inheritdoc/>
    public void Changed(string observer, object happened)
    {
        lock (_lock)
        {
            if (happened is CircuitProtocol.PeerRecovered recovered)
                _suspected.Remove((observer, recovered.Peer));
            if (EventText.Of(observer, happened) is not { } line)
                return;
            // IsolationRefused repeats for as long as the peer fails.
            if (happened is not CircuitProtocol.IsolationRefused refused || _suspected.Add((observer, refused.Peer)))
                Write(line);
        }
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

    /// <summary>Sums up the running nodes: the range of their progress, the fullest budget, and all queues.</summary>
    internal static string Summary(RunSnapshot run)
    {
        var executed = run.Nodes.Select(node => node.Executed).ToList();
        var budget = run.Nodes.Select(node => node.Quorum).MaxBy(quorum => quorum?.Used);
        var pending = run.Nodes.SelectMany(node => node.Peers).Sum(peer => peer.Queued + peer.Messages.Outstanding);
        var cutOff = budget?.Limit is null ? "" : Invariant($"cut off {budget.Used}/{budget.Limit}; ");
        return Invariant($"{run.Headline}; executed {executed.Min()}-{executed.Max()}; {cutOff}undelivered {pending}");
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
        QuorumProtocol.PrimarySuspected e => $"{observer}: the circuits advise replacing the primary {e.Primary}",
        QuorumProtocol.EvidenceReported e => $"{observer}: {e.Peer} is proven faulty: {e.Kind}",
        QuorumProtocol.SafetyAlarm e => $"{observer}: alarm: {e.Signers.Count} replicas are proven faulty",
        QuorumProtocol.LocalIsolationSuspected => $"{observer}: this node seems to be cut off, so it opens no circuit",
        QuorumProtocol.LocalIsolationEnded => $"{observer}: this node can reach its peers again",
        _ => null,
    };
}
