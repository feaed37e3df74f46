using CretoAkka.Experiments.Processes;

namespace CretoAkka.Experiments.Faults;

/// <summary>A fault that is injected into the victim of a fleet.</summary>
internal interface IFault
{
    /// <summary>A short label for the start of the fault.</summary>
    string Begins { get; }

    /// <summary>A short label for the end of the fault. Null if the fault is permanent.</summary>
    string? Ends { get; }

    /// <summary>Whether the fault can be injected again into the same processes.</summary>
    bool CanRepeat => false;

    /// <summary>Whether the links between the processes must go through proxies.</summary>
    bool NeedsNetwork => false;

    Task BeginAsync(Fleet fleet, CancellationToken cancellation);

    /// <summary>Ends the fault, so that the victim is reachable again.</summary>
    Task EndAsync(Fleet fleet, CancellationToken cancellation);
}

/// <summary>Kills the victim's process.</summary>
/// <param name="hasSuccessor">Whether a new process starts on the same port when the fault ends.</param>
internal sealed class Death(bool hasSuccessor) : IFault
{
    /// <inheritdoc/>
    public string Begins => "killed";

    /// <inheritdoc/>
    public string? Ends => hasSuccessor ? "restarted" : null;

    /// <inheritdoc/>
    public Task BeginAsync(Fleet fleet, CancellationToken cancellation) => fleet[Fleet.Victim].KillAsync();

    /// <inheritdoc/>
    public Task EndAsync(Fleet fleet, CancellationToken cancellation) =>
        hasSuccessor ? fleet.RestartVictimAsync(cancellation) : Task.CompletedTask;
}

/// <summary>
/// Suspends the victim's process, like a long pause or a swapping machine. Its sockets stay open, so the sender is not
/// notified.
/// </summary>
internal sealed class Hang : IFault
{
    /// <inheritdoc/>
    public string Begins => "stopped";

    /// <inheritdoc/>
    public string Ends => "goes on";

    /// <inheritdoc/>
    public bool CanRepeat => true;

    /// <inheritdoc/>
    public Task BeginAsync(Fleet fleet, CancellationToken cancellation)
    {
        fleet[Fleet.Victim].Hang();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task EndAsync(Fleet fleet, CancellationToken cancellation)
    {
        fleet[Fleet.Victim].Resume();
        return Task.CompletedTask;
    }
}
