using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.TestKit;

namespace CretoAkka.Testing.Tests;

public sealed class VirtualSchedulerTests
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private readonly VirtualScheduler _scheduler = new(ConfigurationFactory.Empty, NoLogger.Instance);
    private readonly List<string> _fired = [];

    private IAdvancedScheduler Scheduler => _scheduler;

    [Fact]
    public void A_step_says_whether_a_timer_fired_in_it()
    {
        Scheduler.ScheduleOnce(2 * Step, () => _fired.Add("once"));
        Scheduler.ScheduleRepeatedly(3 * Step, 2 * Step, () => _fired.Add("again"));

        Assert.Equal([false, true, true, false, true, false], Steps(6));
        Assert.Equal(["once", "again", "again"], _fired);
    }

    [Fact]
    public void A_timer_that_was_cancelled_does_not_fire()
    {
        using var cancelable = new Cancelable(Scheduler);
        Scheduler.ScheduleRepeatedly(Step, Step, () => _fired.Add("again"), cancelable);
        Assert.Equal([true], Steps(1));

        cancelable.Cancel();

        Assert.Equal([false, false], Steps(2));
        Assert.Single(_fired);
    }

    [Fact]
    public void A_timer_can_cancel_another_that_is_due_in_the_same_step()
    {
        var later = Scheduler.ScheduleOnceCancelable(Step, () => _fired.Add("cancelled"));
        Scheduler.ScheduleOnce(Step / 2, later.Cancel);

        Assert.Equal([true], Steps(1));
        Assert.Empty(_fired);
    }

    [Fact]
    public void A_timer_without_a_delay_that_another_timer_sets_fires_in_the_next_step()
    {
        Scheduler.ScheduleOnce(Step, () => Scheduler.ScheduleOnce(TimeSpan.Zero, () => _fired.Add("second")));

        Assert.Equal([true, true, false], Steps(3));
        Assert.Equal(["second"], _fired);
    }

    [Fact]
    public void Steps_and_Akkas_Advance_move_the_same_clock_and_fire_the_same_timers()
    {
        TestScheduler akkas = _scheduler;
        var start = akkas.Now;
        Scheduler.ScheduleRepeatedly(2 * Step, 2 * Step, () => _fired.Add($"at {(akkas.Now - start) / Step}"));

        Steps(1);
        akkas.Advance(Step);
        Steps(3);
        akkas.AdvanceTo(start + (6 * Step));

        Assert.Equal(["at 2", "at 4", "at 6"], _fired);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void A_step_fires_a_timer_that_was_set_on_Akkas_class(int steps)
    {
        TestScheduler akkas = _scheduler;
        akkas.ScheduleOnce(steps * Step, () => _fired.Add("once"));

        Steps(Math.Max(steps, 1));

        Assert.Equal(["once"], _fired);
    }

    [Fact]
    public void A_step_without_a_timer_allocates_nothing()
    {
        Steps(1);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _scheduler.Step(Step);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private List<bool> Steps(int count) => [.. Enumerable.Range(0, count).Select(_ => _scheduler.Step(Step))];
}
