using CretoAkka.Experiments.Detection;

namespace CretoAkka.Node.Tests.Simulations;

/// <summary>The circuits as a failure detector, on the modelled traces of <c>creto simulate detection</c>.</summary>
[Trait("Rule", "failure-detection")]
[Trait("Category", "Long")]
public sealed class DetectionTests
{
    [Fact]
    public void A_peer_with_short_pauses_is_cut_off_for_less_than_3_percent_of_the_time_and_loses_nothing()
    {
        var trace = Run(Situation.ShortPauses, seconds: 175);

        Assert.InRange(trace.Circuits.ShareWrong, 0.001, 0.028);
        Assert.Equal(0, trace.Lost);
    }

    [Fact]
    public void A_peer_that_is_down_most_of_the_time_is_cut_off_for_longer_than_it_is_down() => Assert.InRange(
        Run(Situation.ShortPauses with { Pause = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(3)) }, 90)
            .Circuits.ShareWrong,
        0.75,
        1.4);

    [Theory]
    [InlineData("4 MB every 30 s, 10 Mbit/s", true)]
    [InlineData("1,000 x 1 KB every 45 s, 1 Mbit/s", true)]
    [InlineData("1,000 x 1 KB every 45 s, 1 Mbit/s", false)]
    [InlineData("250 and 750 ms by turns", true)]
    [InlineData("250 and 750 ms by turns", false)]
    public void A_slow_link_opens_no_circuit_on_either_node(string name, bool isBusy)
    {
        var trace = Run(Situation.All.Single(s => s.Name == name) with { IsBusy = isBusy }, seconds: 70);

        Assert.Equal((0, 0, 0), (trace.Circuits.Mistakes, trace.MistakesOfPeer, trace.Lost));
    }

    [Fact]
    public void A_distant_peer_is_trusted_again_within_two_round_trips_of_its_return() =>
        Assert.InRange(Run(Situation.Steady, seconds: 0, faults: 1).Circuits.Recovery!.Value, 0.25, 0.45);

    [Fact]
    public void Akkas_detectors_are_tuned_to_the_detection_time_of_the_circuit()
    {
        var trace = Run(Situation.Steady, seconds: 0, faults: 1);
        var own = trace.Circuits.Detection!.Value;

        Assert.All(
            [HeartbeatDetector.PhiAccrual, HeartbeatDetector.Deadline],
            detector => Assert.Equal(own, detector.TunedTo(own, trace).Detection!.Value, tolerance: 0.05));
    }

    [Fact]
    public void A_forgotten_connection_is_replaced_within_25_seconds() =>
        Assert.InRange(Run(Situation.SilentConnection, seconds: 0, faults: 1).Circuits.Recovery!.Value, 15, 17);

    private static Trace Run(Situation situation, int seconds, int faults = 0) => DetectionRun.Of(
        situation with { Duration = TimeSpan.FromSeconds(seconds), Faults = faults }, seed: 1, CancellationToken.None);
}
