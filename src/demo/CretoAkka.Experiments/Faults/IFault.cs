using CretoAkka.Experiments.Processes;

namespace CretoAkka.Experiments.Faults;

/// <summary>What befalls the victim of a fleet.</summary>
internal interface IFault
{
    /// <summary>What happens at its beginning, in a word.</summary>
    string Begins { get; }

    /// <summary>What happens at its end, in a word or two; null: it never ends.</summary>
    string? Ends { get; }

    /// <summary>Whether it can begin again after it ended, to the same processes.</summary>
    bool CanRepeat => false;

    /// <summary>Whether the links between the processes must be in our hands.</summary>
    bool NeedsNetwork => false;

    /// <summary>Begins it.</summary>
    Task BeginAsync(Fleet fleet, CancellationToken cancellation);

    /// <summary>Ends it; the victim can be reached again.</summary>
    Task EndAsync(Fleet fleet, CancellationToken cancellation);
}

/// <summary>The victim's process is killed; with a successor another one starts later on the same port.</summary>
/// <param name="hasSuccessor">Whether it does.</param>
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
/// The victim's process is stopped, as by a long pause or a machine that swaps. Its sockets stay open, and nothing
/// tells the sender.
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
