using Akka.Actor;

namespace CretoAkka.Calls;

/// <summary>Calls <see cref="SlotTable.Sweep"/> at the table's current interval. Thread-safe.</summary>
internal sealed class SweepTimer(IScheduler scheduler, SlotTable table)
{
    private readonly Lock _lock = new();
    private ICancelable? _running;

    /// <summary>Starts the sweeps, or changes their interval.</summary>
    public void Restart()
    {
        lock (_lock)
        {
            _running?.Cancel();
            if (table.IsClosed)
                return;
            try
            {
                _running = scheduler.Advanced.ScheduleRepeatedlyCancelable(table.Tick, table.Tick, table.Sweep);
            }
            catch (SchedulerException)
            {
                // The actor system is terminating, and closes the table next.
            }
        }
    }

    /// <summary>Ends the sweeps and all running permits.</summary>
    public void Stop()
    {
        table.Close();
        lock (_lock)
            _running?.Cancel();
    }
}
