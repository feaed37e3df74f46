using CretoAkka.Core.Latency;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Latency;

public class BoundByOthersSpec() : CircuitTestKit(TestSettings.Peer with
{
    AdaptiveTimeout = new AdaptiveTimeoutPolicy { BaseTimeout = TimeSpan.FromSeconds(2) },
})
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    [Trait("Rule", "timeouts")]
    public void The_timeout_of_a_peer_that_answers_ever_later_is_limited_by_those_of_the_others()
    {
        Answer("fast", 10, TimeSpan.FromMilliseconds(100));
        Answer("faster", 10, TimeSpan.FromMilliseconds(50));
        Answer(Node2, 10, TimeSpan.FromSeconds(5));
        Assert.Equal(TimeSpan.FromSeconds(2), Circuits.GetTimeout(Node2));
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void The_bound_by_the_others_follows_them_without_another_sample()
    {
        Answer(Node2, 10, TimeSpan.FromSeconds(5));
        Assert.Equal(TimeSpan.FromSeconds(8), Circuits.GetTimeout(Node2));
        Answer("fast", 10, TimeSpan.FromMilliseconds(100));
        Pass(TimeSpan.FromMilliseconds(150));
        Assert.Equal(TimeSpan.FromSeconds(2), Circuits.GetTimeout(Node2));
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void A_limited_timeout_stops_following_the_others_once_it_is_fixed()
    {
        Answer(Node2, 10, TimeSpan.FromSeconds(5));
        Assert.Equal(TimeSpan.FromSeconds(8), Circuits.GetTimeout(Node2));

        Circuits.UpdateSettings(
            Node2, TestSettings.Peer with { AdaptiveTimeout = null, RequestTimeout = TimeSpan.FromSeconds(7) });
        Answer("fast", 10, TimeSpan.FromMilliseconds(100));
        Pass(TimeSpan.FromMilliseconds(150));

        Assert.Equal(TimeSpan.FromSeconds(7), Circuits.GetTimeout(Node2));
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void A_peer_that_left_does_not_count_among_the_others()
    {
        PeerId[] leaving = ["left", "left-too"];
        foreach (var peer in leaving)
            Answer(peer, 10, TimeSpan.FromMilliseconds(500));
        Answer(Node2, 10, TimeSpan.FromSeconds(5));
        Assert.Equal(TimeSpan.FromSeconds(4), Circuits.GetTimeout(Node2));

        foreach (var peer in leaving)
            Assert.True(Circuits.RemovePeer(peer));
        Answer("fast", 10, TimeSpan.FromMilliseconds(100));
        Answer("faster", 10, TimeSpan.FromMilliseconds(50));
        Pass(TimeSpan.FromMilliseconds(150));
        Assert.Equal(TimeSpan.FromSeconds(2), Circuits.GetTimeout(Node2));
    }

    private void Answer(PeerId peer, int times, TimeSpan latency)
    {
        for (var i = 0; i < times; i++)
            Circuits.RecordSuccess(peer, latency);
        Pass(TimeSpan.FromMilliseconds(20));
    }
}
