using CretoAkka.Dashboard;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>
/// Dashboard buttons that inject faults. Any node can hang. Only node-4, whose circuits are excluded from the
/// statistics, can also be killed or made to lie.
/// </summary>
/// <param name="cluster">The cluster to inject faults into.</param>
/// <param name="say">Receives a progress message for each action.</param>
internal sealed class FaultPanel(Cluster cluster, Action<string> say) : IDisposable
{
    private static readonly TimeSpan TimeToCatch = TimeSpan.FromSeconds(3);

    private readonly SemaphoreSlim _one = new(1);
    private readonly ReplicaNode _victim = cluster.Nodes.Single(node => node.Name == Cluster.Victim);
    private bool _isOver;

    public DashboardPanel ToPanel() => new(
        "Inject faults",
        [
            .. cluster.Nodes.Select(node => Act(node, "hang", () => Hang(node.Name))),
            .. cluster.Nodes.Select(node => Act(node, "resume", () => Resume(node.Name))),
            Act(_victim, "kill", KillAsync),
            Act(_victim, "restart", RestartAsync),
            Act(_victim, "lie", LieAsync),
        ]);

    /// <summary>Undoes all faults and rejects further actions, in preparation for the final checks.</summary>
    public async Task EndAsync()
    {
        await _one.WaitAsync();
        try
        {
            _isOver = true;
            await Recovery.HealAsync(cluster);
        }
        finally
        {
            _one.Release();
        }
    }

    public void Dispose() => _one.Dispose();

    private DashboardAct Act(ReplicaNode node, string name, Func<Task<string>> act) =>
        new(node.Name, name, cancellation => RunAsync(act, cancellation));

    private async Task<string> RunAsync(Func<Task<string>> act, CancellationToken cancellation)
    {
        await _one.WaitAsync(cancellation);
        try
        {
            if (_isOver)
                throw new InvalidOperationException("The run is over.");
            var sentence = await act();
            say(sentence);
            return sentence;
        }
        finally
        {
            _one.Release();
        }
    }

    private Task<string> Hang(string node)
    {
        cluster.Network.Freeze(node);
        return Task.FromResult($"{node} hangs: its sockets are frozen in both directions");
    }

    private Task<string> Resume(string node)
    {
        cluster.Network.Thaw(node);
        return Task.FromResult($"{node} runs again");
    }

    private async Task<string> KillAsync()
    {
        if (_victim.System is null)
            throw new InvalidOperationException($"{_victim.Name} does not run.");
        await cluster.KillAsync(_victim);
        return $"{_victim.Name} is killed without a clean shutdown";
    }

    private async Task<string> RestartAsync()
    {
        if (_victim.System is not null)
            throw new InvalidOperationException($"{_victim.Name} already runs.");
        await cluster.RestartAsync(_victim);
        return $"{_victim.Name} restarts on the same port with empty memory";
    }

    private async Task<string> LieAsync()
    {
        if (_victim.System is null)
            throw new InvalidOperationException($"{_victim.Name} does not run.");
        await Lie.TellAsync(cluster, _victim);
        var lie = $"{_victim.Name} lies: it sends every node two different votes for one sequence number";
        return await Poll.HoldsAsync(() => Task.FromResult(IsVictimCaught()), TimeToCatch, CancellationToken.None)
            ? lie
            : $"{lie}. No node has quarantined it, because the votes did not arrive within their view. "
                + "Resume the nodes that hang, and try again";
    }

    private bool IsVictimCaught() =>
        cluster.Observers.Any(node => node.System?.Circuits.GetQuorum().Charged.Contains(_victim.Name) == true);
}

/// <summary>Makes node-4 equivocate, which gives its peers proof that it is faulty.</summary>
internal static class Lie
{
    /// <summary>
    /// Sends two conflicting votes for one sequence number. The number must be above any that an observer has executed,
    /// because votes for decided numbers are ignored. It must also be inside every observer's window, even if that
    /// observer's last stable checkpoint lags behind.
    /// </summary>
    public static async Task TellAsync(Cluster cluster, ReplicaNode liar)
    {
        var seen = await Task.WhenAll(cluster.Observers.Select(async node =>
            node.System is { } system ? await system.StatusAsync() : null));
        var (view, executed) = (seen.Max(s => s?.View ?? 0), seen.Max(s => s?.Executed ?? 0));
        liar.System?.Equivocate(view, executed + ReplicaSettings.Default.Window / 4);
    }
}
