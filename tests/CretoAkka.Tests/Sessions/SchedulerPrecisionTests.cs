using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Tests.Sessions;

[Trait("Decision", "D18")]
public sealed class SchedulerPrecisionTests
{
    [Theory]
    [InlineData("", 5)]
    [InlineData("akka.scheduler.tick-duration = 15ms", 0)]
    public void An_acknowledgement_leaves_in_time_even_if_Akkas_timer_is_two_ticks_late(string hocon, int milliseconds)
    {
        using var system = ActorSystem.Create("a", hocon);

        var policy = SessionPolicy.Default with { TimerLateness = SchedulerPrecision.MaxLateness(system) };

        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), policy.AckWithinFor(AckRequest.Delayed));
    }
}
