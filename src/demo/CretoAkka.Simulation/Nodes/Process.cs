using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Nodes;

/// <summary>
/// A simulated process with its own clock, which can be paused. The process can be stopped, started or frozen. A frozen
/// process queues incoming work until it thaws.
/// </summary>
internal abstract class Process(Agenda agenda)
{
    private readonly Queue<Action> _backlog = new();
    private TimeSpan _behind;
    private TimeSpan? _stoodStillAt;
    private TimeSpan? _armedFor;
    private long _arming;
    private int _freezes;

    public bool IsUp { get; private set; }

    /// <summary>Identifies this run of the process. Changes at every start.</summary>
    public long Incarnation { get; private set; }

    public bool IsFrozen => _freezes > 0;

    /// <summary>The time since the process started, on its own clock.</summary>
    public TimeSpan Now => (_stoodStillAt ?? agenda.Now) - _behind;

    /// <summary>
    /// Runs work in the process, now or when it thaws. A <see cref="TornException"/> ends the process.
    /// </summary>
    protected void Run(Action work) => Run(static (_, work, _) => ((Action)work)(), work, 0);

    /// <summary>An overload for static delegates, which avoids allocating a closure.</summary>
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

    // A separate method, because a lambda in Run would allocate its closure on every call, even when not frozen.
    private void Postpone(Action<Process, object, int> work, object what, int whom) =>
        _backlog.Enqueue(() => Run(work, what, whom));

    /// <summary>Called after each work item.</summary>
    protected abstract void Settle();

    /// <summary>Called when the timer set by <see cref="Arm"/> fires.</summary>
    protected abstract void Wake();

    /// <summary>Called when the process has ended.</summary>
    protected abstract void Stopped();

    /// <summary>Starts the process. Its clock begins at zero, like the clock of a real node.</summary>
    protected void Start(long incarnation)
    {
        IsUp = true;
        Incarnation = incarnation;
        _behind = _stoodStillAt ?? agenda.Now;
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

    public void Freeze() => _freezes++;

    /// <summary>Undoes one freeze. If no freeze remains, the process resumes and runs its backlog.</summary>
    public void Thaw()
    {
        if (--_freezes > 0)
            return;
        while (_backlog.TryDequeue(out var work))
            work();
    }

    public void StopClock() => _stoodStillAt ??= agenda.Now;

    /// <summary>Resumes the clock from the time at which it stopped.</summary>
    public void StartClock()
    {
        if (_stoodStillAt is not { } at)
            return;
        _behind += agenda.Now - at;
        _stoodStillAt = null;
        _armedFor = null;
        Run(Wake);
    }

    /// <summary>Schedules a wake-up on the process's own clock, unless an earlier wake-up is scheduled.</summary>
    protected void Arm(TimeSpan due)
    {
        if (_armedFor <= due || _stoodStillAt is not null)
            return;
        _armedFor = due;
        var arming = ++_arming;
        agenda.At(due + _behind, () => Ring(arming));
    }

    // If the clock was paused in the meantime, the timer fires early and is armed again.
    private void Ring(long arming)
    {
        if (arming != _arming || !IsUp)
            return;
        _armedFor = null;
        Run(static (process, _, _) => process.Wake(), this, 0);
    }
}

/// <summary>Simulates a crash in the middle of a work item.</summary>
internal sealed class TornException : Exception;
