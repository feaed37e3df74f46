using CretoAkka.Experiments.Processes;
using CretoAkka.Experiments.Proxies;

namespace CretoAkka.Experiments.Faults;

/// <summary>Temporarily impairs the link to the victim. The reverse direction is unaffected.</summary>
/// <param name="begins">A short label for the start of the fault.</param>
/// <param name="condition">The impairment to apply.</param>
internal sealed class WorseLink(string begins, LinkImpairment condition) : IFault
{
    /// <summary>Limits the bandwidth to about a tenth of the offered load.</summary>
    public static WorseLink Slow => new("slow", new LinkImpairment { BytesPerSecond = 100_000 });

    /// <summary>Drops all frames to the victim. Frames from the victim still arrive.</summary>
    public static WorseLink Cut => new("cut off one way", new LinkImpairment { Loss = 1 });

    /// <inheritdoc/>
    public string Begins => begins;

    /// <inheritdoc/>
    public string Ends => "as before";

    /// <inheritdoc/>
    public bool NeedsNetwork => true;

    /// <inheritdoc/>
    public Task BeginAsync(Fleet fleet, CancellationToken cancellation)
    {
        fleet.ToVictim.Condition = condition;
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task EndAsync(Fleet fleet, CancellationToken cancellation)
    {
        fleet.ToVictim.Condition = LinkImpairment.Perfect;
        return Task.CompletedTask;
    }
}

/// <summary>The link to the victim freezes and thaws, again and again.</summary>
internal sealed class FlappingLink : IFault
{
    private static readonly TimeSpan Frozen = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Thawed = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _flapping = Task.CompletedTask;

    /// <inheritdoc/>
    public string Begins => "flapping";

    /// <inheritdoc/>
    public string Ends => "as before";

    /// <inheritdoc/>
    public bool NeedsNetwork => true;

    /// <inheritdoc/>
    public Task BeginAsync(Fleet fleet, CancellationToken cancellation)
    {
        _flapping = FlapAsync(fleet.ToVictim);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task EndAsync(Fleet fleet, CancellationToken cancellation)
    {
        _ended.SetResult();
        await _flapping;
        fleet.ToVictim.Thaw();
    }

    private async Task FlapAsync(DirectedLink link)
    {
        while (!_ended.Task.IsCompleted)
        {
            link.Freeze();
            await _ended.Task.WaitAsync(Frozen).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            link.Thaw();
            await _ended.Task.WaitAsync(Thawed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
