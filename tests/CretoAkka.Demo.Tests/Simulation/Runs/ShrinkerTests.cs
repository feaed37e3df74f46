using CretoAkka.Simulation.Engine;
using CretoAkka.Simulation.Faults;
using CretoAkka.Simulation.Runs;

namespace CretoAkka.Simulation.Tests.Runs;

[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class ShrinkerTests
{
    // Cutting all links permanently is enough to fail the run, so the schedule should shrink to that event.
    [Fact]
    public void Shrinking_removes_the_events_that_a_failure_does_not_need()
    {
        var settings = new RunSettings { Seed = 3, Mode = RunMode.Liveness, Duration = TimeSpan.FromSeconds(210) };
        var cut = new FaultEvent(TimeSpan.FromSeconds(20), null, FaultKind.Cut, []);
        FaultEvent[] schedule =
        [
            ScheduleText.Parse("3s for 4s crash node-1"),
            ScheduleText.Parse("5s for 10s loss 20 all"),
            ScheduleText.Parse("8s for 5s freeze node-3"),
            cut,
            ScheduleText.Parse("30s for 5s partition node-1 node-2"),
        ];
        var failed = Simulator.Run(settings, schedule);

        var shrunk = Shrinker.Shrink(settings, schedule, failed);

        Assert.Equal("liveness", failed.Violation!.Rule);
        Assert.Equal([cut], shrunk);
    }

    [Fact]
    public void A_rule_that_holds_costs_nothing_to_state() =>
        ViolationException.Unless(true, "I1", $"{Unreadable()}");

    [Fact]
    public void A_violation_names_its_rule_and_its_details()
    {
        var broken = Assert.Throws<ViolationException>(() => ViolationException.Unless(1 > 2, "I1", $"{1} > {2}"));

        Assert.Equal("I1: 1 > 2", broken.Message);
    }

    private static string Unreadable() => throw new InvalidOperationException("nobody should read this");
}
