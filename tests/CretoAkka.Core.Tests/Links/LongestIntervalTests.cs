using CretoAkka.Core.Circuits;

namespace CretoAkka.Core.Tests.Links;

/// <summary>The ping interval starts at its maximum, which is the open timeout.</summary>
[Trait("Rule", "open-period")]
public sealed class LongestIntervalTests()
    : LinkWorld(probeInterval: CircuitPolicy.Default.OpenTimeout)
{
    [Fact]
    public void Activity_brings_no_ping_forward_for_a_peer_that_fails_again_right_after_closing()
    {
        Send("a");
        Welcome();
        Trip();
        Recover();
        Trip();
        var pings = Hellos.Count;

        Link.OnPeerActivity(Now);
        Link.Hint(mayBeBack: true, Now);
        Pass(5 * T);

        Assert.Equal(pings, Hellos.Count);
    }

    [Fact]
    public void Activity_brings_a_ping_forward_after_the_first_trip_of_a_peer()
    {
        Send("a");
        Welcome();
        Trip();
        var pings = Hellos.Count;

        Link.OnPeerActivity(Now);
        Pass(5 * T);

        Assert.Equal(pings + 1, Hellos.Count);
    }
}
