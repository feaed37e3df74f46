using System.Collections.Immutable;
using System.Diagnostics;
using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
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
    /// <summary>The replicas' view timer during a tour. It is long, to show how much sooner advice acts.</summary>
    public static readonly TimeSpan ViewTimeout = TimeSpan.FromSeconds(10);

    private readonly ReplicaNode _victim = cluster.Nodes.Single(node => node.Name == Cluster.Victim);
    private volatile ImmutableList<FaultReport> _faults = [];

    // When the current fault began or, during its recovery, when it ended.
    private long _since;

    /// <summary>The faults that have begun, with their results so far. Any thread may read them.</summary>
    public IReadOnlyList<FaultReport> Faults => _faults;

    private FaultReport Current
    {
        get => _faults[^1];
        set => _faults = _faults.SetItem(_faults.Count - 1, value);
    }

    /// <summary>Runs the whole tour. Cancellation undoes the active fault.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        try
        {
            say((await HealthAsync()).Text);
            await RunAsync(settings.Before, HangAsync, cancellation);
            await RunAsync(settings.Between, DieAsync, cancellation);
            await RunAsync(settings.Between, LieAsync, cancellation);
            await RunAsync(settings.Between, CutLinkAsync, cancellation);
            if (settings.HangsPrimary)
                await RunAsync(settings.Between, HangPrimaryAsync, cancellation);
            say($"the tour is over; {(await HealthAsync()).Text}");
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            await Recovery.HealAsync(cluster);
        }
    }

    private async Task RunAsync(TimeSpan delay, Func<CancellationToken, Task> fault, CancellationToken cancellation)
    {
        await Task.Delay(delay, cancellation);
        cluster.Counters.Pauses.Restart();
        try
        {
            await fault(cancellation);
        }
        finally
        {
            Current = Current with { LongestPause = cluster.Counters.Pauses.Longest };
        }
    }

    private async Task HangAsync(CancellationToken cancellation)
    {
        Begin($"{Cluster.Victim} hangs: its sockets are frozen in both directions", $"{Cluster.Victim} hung");
        cluster.Network.Freeze(Cluster.Victim);
        await LastAsync(settings.HangFor, cancellation);
        Announce($"{Cluster.Victim} runs again");
        cluster.Network.Thaw(Cluster.Victim);
        await RecoverAsync(cancellation);
    }

    private async Task DieAsync(CancellationToken cancellation)
    {
        Begin($"{Cluster.Victim} is killed without a clean shutdown", $"{Cluster.Victim} was killed");
        await Task.WhenAll(cluster.KillAsync(_victim), LastAsync(settings.DownFor, cancellation));
        Announce($"{Cluster.Victim} restarts on the same port with empty memory");
        await cluster.RestartAsync(_victim);
        await RecoverAsync(cancellation);
    }

    private async Task LieAsync(CancellationToken cancellation)
    {
        Begin(
            $"{Cluster.Victim} lies: it sends every node two different votes for one sequence number",
            $"{Cluster.Victim} lied");
        await Lie.TellAsync(cluster, _victim);
        await LastAsync(settings.LieFor, cancellation);
        Announce($"an operator releases {Cluster.Victim} from quarantine");
        Recovery.Release(cluster);
        await RecoverAsync(cancellation);
    }

    private async Task CutLinkAsync(CancellationToken cancellation)
    {
        var first = cluster.Nodes[0];
        PeerId? Via() => first.System!.Circuits.FindPeer(Cluster.Victim)!.Via;
        Begin(
            $"the link between {first.Name} and {Cluster.Victim} is cut; both keep running",
            $"{Cluster.Victim} lost its link to {first.Name}");
        cluster.CutLink(true);
        Current = Current with { Noticed = await TimeAsync(() => Via() is not null, cancellation) };
        Say(Current.Noticed, $"{first.Name} reaches {Cluster.Victim} via {Via()}", "no detour was found");
        await WaitOutAsync(settings.CutFor, cancellation);
        Announce("the link is repaired");
        cluster.CutLink(false);
        Current = Current with { Recovered = await TimeAsync(() => Via() is null, cancellation) };
        Say(Current.Recovered, "the detour has ended", "the detour has not ended");
    }

    private async Task HangPrimaryAsync(CancellationToken cancellation)
    {
        var primary = _victim.Spec.Group.PrimaryOf((await HealthAsync()).View);
        var backups = cluster.Observers.Where(node => node.Name != primary).ToList();
        bool Reaches(ReplicaNode node) => node.System!.Circuits.FindPeer(primary)!.Reach == PeerReach.Reached;
        Begin(
            $"the primary {primary} hangs; the view timer alone would wait {Cells.Time(settings.ViewTimeout)}",
            $"The primary {primary} hung");
        Current = Current with { ViewTimeout = settings.ViewTimeout };
        cluster.Network.Freeze(primary);
        var times = await Task.WhenAll(
            TimeAsync(() => !backups.Exists(Reaches), cancellation),
            TimeAsync(() => TryWriteAsync(backups[0], cancellation), cancellation));
        Current = Current with { Noticed = times[0], Resumed = times[1] };
        Say(Current.Resumed, "writes resume", "writes have not resumed");
        Announce($"{primary} runs again");
        cluster.Network.Thaw(primary);
        var recovered = await TimeAsync(
            async () => backups.TrueForAll(Reaches) && (await HealthAsync()).IsHealthy, cancellation);
        Current = Current with { Recovered = recovered };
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

    private async Task WaitOutAsync(TimeSpan atLeast, CancellationToken cancellation)
    {
        if (atLeast - Stopwatch.GetElapsedTime(_since) is var rest && rest > TimeSpan.Zero)
            await Task.Delay(rest, cancellation);
    }

    /// <summary>Waits until all observers have noticed the fault and its minimum duration has elapsed.</summary>
    private async Task LastAsync(TimeSpan atLeast, CancellationToken cancellation)
    {
        Current = Current with { Noticed = await AllAsync(state => state != CircuitState.Closed, cancellation) };
        Say(
            Current.Noticed,
            $"all other replicas have opened their circuit to {Cluster.Victim}",
            $"not all other replicas have opened their circuit to {Cluster.Victim}");
        await WaitOutAsync(atLeast, cancellation);
    }

    private async Task RecoverAsync(CancellationToken cancellation)
    {
        if (await AllAsync(state => state == CircuitState.Closed, cancellation) is not null)
            Current = Current with { Recovered = await CaughtUpAsync(cancellation) };
        Say(
            Current.Recovered,
            $"{Cluster.Victim} has caught up, and all circuits to it are closed",
            $"{Cluster.Victim} has not recovered");
    }

    private Task<TimeSpan?> AllAsync(Func<CircuitState, bool> wanted, CancellationToken cancellation) =>
        TimeAsync(() => cluster.StatesTowards(Cluster.Victim).All(wanted), cancellation);

    private async Task<TimeSpan?> CaughtUpAsync(CancellationToken cancellation)
    {
        var goal = await cluster.Nodes[0].System!.StatusAsync();
        return await TimeAsync(
            async () => await _victim.System!.StatusAsync() is { } status && status.Executed >= (goal?.Executed ?? 0),
            cancellation);
    }

    private async Task<GroupHealth> HealthAsync() => new(await cluster.StatusesAsync());

    private Task<TimeSpan?> TimeAsync(Func<bool> condition, CancellationToken cancellation) =>
        TimeAsync(() => Task.FromResult(condition()), cancellation);

    // Returns the time from the last announcement until the condition holds, or null if the limit passes first.
    private async Task<TimeSpan?> TimeAsync(Func<Task<bool>> condition, CancellationToken cancellation) =>
        await Poll.HoldsAsync(condition, settings.Limit, cancellation) ? Stopwatch.GetElapsedTime(_since) : null;

    private void Begin(string step, string past)
    {
        _faults = _faults.Add(new(step, past));
        Announce(step);
    }

    private void Announce(string step)
    {
        say(step);
        _since = Stopwatch.GetTimestamp();
    }

    private void Say(TimeSpan? result, string yes, string no) =>
        say($"{(result is null ? no : yes)} after {Cells.Time(result ?? Stopwatch.GetElapsedTime(_since))}");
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
