using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

[Trait("Rule", "orderly-stop")]
public sealed class CoarseTimerTests : TwoNodes
{
    [Theory]
    [InlineData("10ms", 1)]
    [InlineData("100ms", 0)]
    public void An_acknowledgement_waits_only_for_a_timer_that_fires_in_time(string tick, int unacknowledged)
    {
        Start($"akka.scheduler.tick-duration = {tick}", roundTrip: 0.02);
        Send(0, 1);
        Pass(0.05);

        Send(1, 1);
        Pass(0.02);

        Assert.Equal(unacknowledged, Stats.Outstanding);
    }
}
