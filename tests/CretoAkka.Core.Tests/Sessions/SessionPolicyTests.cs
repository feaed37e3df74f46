using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Sessions;

[Trait("Rule", "failure-detection")]
public class SessionPolicyTests
{
    private static readonly SessionPolicy Policy = SessionPolicy.Default with
    {
        MinTimeout = TimeSpan.FromSeconds(1),
        MaxTimeout = TimeSpan.FromSeconds(3),
    };

    [Theory]
    [InlineData(0.5, 1)]
    [InlineData(2, 2)]
    [InlineData(4, 3)]
    public void The_marker_timeout_is_the_adaptive_timeout_within_bounds(double adaptive, double expected) =>
        Assert.Equal(TimeSpan.FromSeconds(expected), Policy.TimeoutFor(TimeSpan.FromSeconds(adaptive)));

    [Fact]
    public void By_default_a_window_has_128_KiB_and_a_frame_32_KiB() =>
        Assert.Equal((128 << 10, 32 << 10), (SessionPolicy.Default.WindowBytes, SessionPolicy.Default.FrameBytes));
}
