using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class ClassicProfileTests : CallingNode
{
    private static CretoConfiguration Classic => CretoConfiguration.Reference.WithProfile("classic");

    [Fact]
    public void Calls_to_a_fast_peer_get_the_request_timeout_and_are_refused_for_the_whole_open_period()
    {
        Start(nodes: "a", settings: Classic.WithValue("creto.circuit-breaker.request-timeout", "2s").ToSettings());
        Answer(20);
        for (var i = 0; i < 5; i++)
            AssertHangEndsAfter(2, "request-timeout");

        Pass(29, () => Assert.False(A.Circuits.TryAcquire("b", out _)));
        Pass(2);
        Answer(2);
        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void An_open_circuit_keeps_the_newest_1000_messages_until_a_ping_is_answered()
    {
        Start(settings: Classic.ToSettings());
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
        Send(0, 2500);
        Pass(3);
        Assert.Equal(1000, Stats.Queued);

        B.IsPaused = false;
        Drain(seconds: 5);
        Assert.Equal(Enumerable.Range(1500, 1000), Numbers);
    }

    [Fact]
    public void It_combines_with_every_other_profile_in_either_order() => Assert.All(
        CretoConfiguration.ProfileNames,
        name => Assert.Equal(
            Classic.WithProfile(name).ToSettings(),
            CretoConfiguration.Reference.WithProfile(name).WithProfile("classic").ToSettings()));
}
