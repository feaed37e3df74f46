using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class ManyLanesTests : TwoNodes
{
    private int LaneWarnings => A.Warnings.Count(warning => warning.Contains("lanes", StringComparison.Ordinal));

    [Theory]
    [InlineData(1000, 0)]
    [InlineData(1002, 1)]
    public void Watermarks_work_in_a_thousand_lanes_and_further_lanes_cause_one_warning(int lanes, int warnings)
    {
        Start("creto.circuit-breaker.fallback.hold-while-open = on");
        CutUntilOpen();

        for (var lane = 0; lane < lanes; lane++)
        {
            A.Circuits.Send("b", lane, new() { Lane = $"group {lane}", Instance = 1 });
            A.Circuits.AdvanceWatermark($"group {lane}", 1);
        }
        Cut(false);
        Pass(5);

        Assert.Equal(Enumerable.Range(1000, lanes - 1000), Numbers);
        Assert.Equal(warnings, LaneWarnings);
    }

    [Fact]
    public void An_ignored_watermark_is_reported_if_messages_have_used_up_the_lanes()
    {
        Start();
        for (var lane = 0; lane < 1000; lane++)
            A.Circuits.Send("b", lane, new() { Lane = $"group {lane}" });

        A.Circuits.AdvanceWatermark("another", 1);
        Network.Settle();

        Assert.Equal(1, LaneWarnings);
    }
}
