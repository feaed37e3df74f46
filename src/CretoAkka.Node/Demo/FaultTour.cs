using System.Diagnostics;
using System.Globalization;
using CretoAkka.Core.Circuits;
using CretoAkka.Replicas.Nodes;

namespace CretoAkka.Node.Demo;

/// <summary>
/// node-4 hangs, recovers, is killed, restarts empty, lies and is released. Then its link to node-1 is cut, and finally
/// the primary hangs. Each fault lasts for at least its configured time, and until the observers have reacted. The tour
/// then waits for full recovery.
/// </summary>
/// <param name="cluster">The cluster to inject faults into.</param>
/// <param name="settings">The durations of the steps.</param>
/// <param name="say">Receives a progress message for each step.</param>
internal sealed class FaultTour(Cluster cluster, DemoSettings settings, Action<string> say)
{
    /// <summary>
    /// The replicas' view timer during a tour. It outlasts the victim's faults, or the victim would leave the view
    /// alone, and the advice needs the reports of all three backups.
    /// </summary>
    public static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(10);

    private readonly ReplicaNode _victim = cluster.Nodes.Single(node => node.Name == Cluster.Victim);

    /// <summary>Runs the whole tour. Cancellation undoes the active fault.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            say((await HealthAsync()).Text);
            await Task.Delay(settings.Before, cancellation);
            await HangAsync(cancellation);
            await Task.Delay(settings.Between, cancellation);
            await DieAsync(cancellation);
            await Task.Delay(settings.Between, cancellation);
            await LieAsync(cancellation);
            await Task.Delay(settings.Between, cancellation);
            await CutLinkAsync(cancellation);
            if (settings.HangsPrimary)
            {
                await Task.Delay(settings.Between, cancellation);
                await HangPrimaryAsync(cancellation);
            }
            say($"the tour is over; {(await HealthAsync()).Text}");
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            await Recovery.HealAsync(cluster);
        }
    }

    private async Task HangAsync(CancellationToken cancellation)
    {
        say($"{Cluster.Victim} hangs: its sockets are frozen in both directions");
        cluster.Network.Freeze(Cluster.Victim);
        await LastAsync(settings.HangFor, cancellation);
        say($"{Cluster.Victim} runs again");
        cluster.Network.Thaw(Cluster.Victim);
        await TakenInAsync(cancellation);
    }

    private async Task DieAsync(CancellationToken cancellation)
    {
        say($"{Cluster.Victim} is killed without a clean shutdown");
        await cluster.KillAsync(_victim);
        await LastAsync(settings.DownFor, cancellation);
        say($"{Cluster.Victim} restarts on the same port with empty memory");
        await cluster.RestartAsync(_victim);
        await TakenInAsync(cancellation);
    }

    private async Task LieAsync(CancellationToken cancellation)
    {
        say($"{Cluster.Victim} lies: it sends every node two different votes for one sequence number");
        await Lie.TellAsync(cluster, _victim);
        await LastAsync(settings.LieFor, cancellation);
        say($"an operator releases {Cluster.Victim} from quarantine");
        Recovery.Release(cluster);
        await TakenInAsync(cancellation);
    }

    private async Task CutLinkAsync(CancellationToken cancellation)
    {
        var (first, started) = (cluster.Nodes[0], Stopwatch.GetTimestamp());
        PeerId? Via() => first.System!.Circuits.GetPeers().Single(peer => peer.Peer == Cluster.Victim).Via;
        say($"the link between {first.Name} and {Cluster.Victim} is cut; both keep running");
        cluster.CutLink(true);
        var isMasked = await Poll.HoldsAsync(() => Via() is not null, settings.Limit, cancellation);
        Say(isMasked, $"{first.Name} reaches {Cluster.Victim} via {Via()}", "no detour was found", started);
        await WaitOutAsync(settings.CutFor, started, cancellation);
        say("the link is repaired");
        cluster.CutLink(false);
        started = Stopwatch.GetTimestamp();
        var isBack = await Poll.HoldsAsync(() => Via() is null, settings.Limit, cancellation);
        Say(isBack, "the detour has ended", "the detour has not ended", started);
    }

    // The view change also brings back a replica that has left the old view alone.
    private async Task HangPrimaryAsync(CancellationToken cancellation)
    {
        var primary = _victim.Spec.Group.PrimaryOf((await HealthAsync()).View);
        var backup = cluster.Observers.First(node => node.Name != primary);
        say($"the primary {primary} hangs; the view timer alone would wait {Cells.Time(settings.ViewTimeout)}");
        cluster.Network.Freeze(primary);
        var started = Stopwatch.GetTimestamp();
        var hasResumed = await Poll.HoldsAsync(() => TryWriteAsync(backup, cancellation), settings.Limit, cancellation);
        Say(hasResumed, "writes resume", "writes have not resumed", started);
        say($"{primary} runs again");
        cluster.Network.Thaw(primary);
        await Poll.HoldsAsync(
            async () => cluster.StatesTowards(primary).All(state => state == CircuitState.Closed)
                && (await HealthAsync()).IsHealthy,
            settings.Limit,
            cancellation);
    }

    // The pause is timed with a new write, because the clients' writes may have been ordered before the fault.
    private static async Task<bool> TryWriteAsync(ReplicaNode node, CancellationToken cancellation)
    {
        try
        {
            await node.PutAsync("tour-client", "1"u8.ToArray(), cancellation);
            return true;
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private static async Task WaitOutAsync(TimeSpan atLeast, long started, CancellationToken cancellation)
    {
        if (atLeast - Stopwatch.GetElapsedTime(started) is var rest && rest > TimeSpan.Zero)
            await Task.Delay(rest, cancellation);
    }

    /// <summary>Waits until all observers have noticed the fault and its minimum duration has elapsed.</summary>
    private async Task LastAsync(TimeSpan atLeast, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        var noticed = await AllAsync(state => state != CircuitState.Closed, cancellation);
        Say(
            noticed,
            $"all other replicas have opened their circuit to {Cluster.Victim}",
            $"not all other replicas have opened their circuit to {Cluster.Victim}",
            started);
        await WaitOutAsync(atLeast, started, cancellation);
    }

    private async Task TakenInAsync(CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        var closed = await AllAsync(state => state == CircuitState.Closed, cancellation)
            && await CaughtUpAsync(cancellation);
        Say(
            closed,
            $"{Cluster.Victim} has caught up, and all circuits to it are closed",
            $"{Cluster.Victim} has not recovered",
            started);
    }

    private Task<bool> AllAsync(Func<CircuitState, bool> wanted, CancellationToken cancellation) =>
        Poll.HoldsAsync(
            () => cluster.StatesTowards(Cluster.Victim).All(wanted), settings.Limit, cancellation);

    private async Task<bool> CaughtUpAsync(CancellationToken cancellation)
    {
        var goal = await cluster.Nodes[0].System!.StatusAsync();
        return await Poll.HoldsAsync(
            async () => await _victim.System!.StatusAsync() is { } status && status.Executed >= (goal?.Executed ?? 0),
            settings.Limit,
            cancellation);
    }

    private async Task<GroupHealth> HealthAsync() => new(await cluster.StatusesAsync());

    private void Say(bool good, string yes, string no, long started) => say(string.Create(
        CultureInfo.InvariantCulture,
        $"{(good ? yes : no)} after {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s"));
}

/// <summary>Waits for a condition that other threads make true.</summary>
internal static class Poll
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls the condition. Returns false if it is not met within <paramref name="limit"/>.</summary>
    public static async Task<bool> HoldsAsync(
        Func<Task<bool>> condition, TimeSpan limit, CancellationToken cancellation)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(started) >= limit)
                return false;
            await Task.Delay(Interval, cancellation);
        }
        return true;
    }

    /// <summary>Polls the condition. Returns false if it is not met within <paramref name="limit"/>.</summary>
    public static Task<bool> HoldsAsync(Func<bool> condition, TimeSpan limit, CancellationToken cancellation) =>
        HoldsAsync(() => Task.FromResult(condition()), limit, cancellation);
}

/// <summary>Undoes injected faults.</summary>
internal static class Recovery
{
    /// <summary>Resumes hung nodes, restarts dead ones, resets forced circuits and ends the quarantine.</summary>
    public static async Task HealAsync(Cluster cluster)
    {
        foreach (var node in cluster.Nodes)
            cluster.Network.Thaw(node.Name);
        foreach (var node in cluster.Nodes.Where(node => node.System is null))
            await cluster.RestartAsync(node);
        foreach (var circuits in cluster.Nodes.Select(node => node.System!.Circuits))
            foreach (var (peer, stats) in circuits.GetStats())
                if (stats.Mode is CircuitMode.ForcedOpen or CircuitMode.ForcedClosed)
                    circuits.Reset(peer);
        Release(cluster); // Last, because a budget slot freed above may have gone to quarantine the faulty node.
    }

    /// <summary>Ends the quarantine of node-4 at every observer.</summary>
    public static void Release(Cluster cluster)
    {
        foreach (var circuits in cluster.Observers.Select(node => node.System!.Circuits))
            if (circuits.GetQuorum().Charged.Contains(Cluster.Victim))
                circuits.ReleaseQuarantine(Cluster.Victim);
    }
}
