using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Nodes;

/// <summary>
/// A process with a clock of its own. It can be stopped and started, or frozen: then it does the work that arrives
/// meanwhile when it thaws. Its clock can stop too.
/// </summary>
internal abstract class Process(Agenda agenda)
{
    private readonly Queue<Action> _backlog = new();
    private TimeSpan _behind;
    private TimeSpan? _stoodStillAt;
    private TimeSpan? _armedFor;
    private long _arming;
    private int _freezes;

    /// <summary>Whether it runs.</summary>
    public bool IsUp { get; private set; }

    /// <summary>The number of the process. Every start has another.</summary>
    public long Incarnation { get; private set; }

    /// <summary>Whether it is frozen.</summary>
    public bool IsFrozen => _freezes > 0;

    /// <summary>The time since the process started, on its own clock.</summary>
    public TimeSpan Now => (_stoodStillAt ?? agenda.Now) - _behind;

    /// <summary>
    /// Runs work in the process, now or when it thaws. A <see cref="TornException"/> ends the process.
    /// </summary>
    protected void Run(Action work) => Run(static (_, work, _) => ((Action)work)(), work, 0);

    /// <summary>The same for a function that captures nothing, which allocates nothing.</summary>
    protected void Run(Action<Process, object, int> work, object what, int whom)
    {
        if (!IsUp)
            return;
        if (IsFrozen)
        {
            Postpone(work, what, whom);
            return;
        }
        try
        {
            work(this, what, whom);
            Settle();
        }
        catch (TornException)
        {
            Stop();
        }
    }

    // A method of its own: what captures arguments is made wherever they are, captured or not.
    private void Postpone(Action<Process, object, int> work, object what, int whom) =>
        _backlog.Enqueue(() => Run(work, what, whom));

    /// <summary>Called after all work.</summary>
    protected abstract void Settle();

    /// <summary>Called when the time of <see cref="Arm"/> has come.</summary>
    protected abstract void Wake();

    /// <summary>Called when the process has ended.</summary>
    protected abstract void Stopped();

    /// <summary>Starts the process. Its clock begins at zero, as the clock of a node does.</summary>
    protected void Start(long incarnation)
    {
        (IsUp, Incarnation, _behind) = (true, incarnation, _stoodStillAt ?? agenda.Now);
        _armedFor = null;
    }

    /// <summary>Ends the process at once.</summary>
    public void Stop()
    {
        if (!IsUp)
            return;
        IsUp = false;
        _arming++;
        _backlog.Clear();
        Stopped();
    }

    /// <summary>Freezes the process.</summary>
    public void Freeze() => _freezes++;

    /// <summary>Lets the process go on, first with the work that it has missed.</summary>
    public void Thaw()
    {
        if (--_freezes > 0)
            return;
        while (_backlog.TryDequeue(out var work))
            work();
    }

    /// <summary>Stops its clock.</summary>
    public void StopClock() => _stoodStillAt ??= agenda.Now;

    /// <summary>Lets its clock go on from where it stopped.</summary>
    public void StartClock()
    {
        if (_stoodStillAt is not { } at)
            return;
        (_behind, _stoodStillAt) = (_behind + (agenda.Now - at), null);
        _armedFor = null;
        Run(Wake);
    }

    /// <summary>Wakes the process at a time of its own clock, unless it is woken before.</summary>
    protected void Arm(TimeSpan due)
    {
        if (_armedFor <= due || _stoodStillAt is not null)
            return;
        _armedFor = due;
        var arming = ++_arming;
        agenda.At(due + _behind, () => Ring(arming));
    }

    // If its clock stopped meanwhile, the time has not come yet, and it is armed again.
    private void Ring(long arming)
    {
        if (arming != _arming || !IsUp)
            return;
        _armedFor = null;
        Run(static (process, _, _) => process.Wake(), this, 0);
    }
}

/// <summary>Ends a process in the middle of its work.</summary>
internal sealed class TornException : Exception;
