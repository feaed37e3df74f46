using CretoAkka.Core.Circuits;
using CretoAkka.Core.Latency;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Detection;

/// <summary>A peer's past faults neither count against it later nor hide new faults.</summary>
public sealed class RecoveredPeerTests : VirtualNetworkTest
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly VirtualNode _a;

    public RecoveredPeerTests()
    {
        var circuit = CircuitPolicy.Default;
        _a = Joined(Peer with { Circuit = circuit, AdaptiveTimeout = AdaptiveTimeoutPolicy.Default }).A;
    }

    [Theory]
    [Trait("Rule", "timeouts")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4)]
    [Trait("Category", "Long")]
    public void After_half_a_minute_of_normal_answers_a_hang_is_noticed_as_if_they_had_never_been_slow(int seconds)
    {
        Network.Wire("b", "a").Delay = _ => TimeSpan.FromSeconds(seconds);
        Talk(TimeSpan.FromSeconds(5));
        Network.Wire("b", "a").Delay = static _ => TimeSpan.Zero;
        Talk(TimeSpan.FromSeconds(seconds) + Minute / 2);
        AssertHangIsNoticedWithin(Ms(1000));
    }

    [Theory]
    [Trait("Rule", "timeouts")]
    [InlineData(1)]
    [InlineData(9)]
    [InlineData(100)]
    [Trait("Category", "Long")]
    public void The_latencies_of_a_hang_do_not_outlive_the_recovery(int seconds)
    {
        Talk(TimeSpan.FromSeconds(5));
        HoldAnswersFor(TimeSpan.FromSeconds(seconds));
        Talk(TimeSpan.FromSeconds(seconds + 1));
        Network.PassUntil(() => _a.Circuits.GetState(B) == CircuitState.Closed, Minute);
        Talk(TimeSpan.FromSeconds(2));
        AssertHangIsNoticedWithin(Ms(1000));
    }

    [Fact]
    [Trait("Rule", "open-period")]
    [Trait("Category", "Long")]
    public void A_long_outage_does_not_lengthen_a_short_one_a_few_minutes_later()
    {
        Cut(true);
        Network.Pass(20 * Minute);
        Cut(false);
        Network.Pass(6 * Minute);
        Assert.Equal(CircuitState.Closed, _a.Circuits.GetState(B));

        Cut(true);
        Network.Pass(Minute / 6);
        Assert.Equal(CircuitState.Open, _a.Circuits.GetState(B));
        Cut(false);
        Network.PassUntil(() => _a.Circuits.GetState(B) == CircuitState.Closed, TimeSpan.FromSeconds(4));
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void After_a_reset_a_peer_is_asked_as_often_as_after_its_first_trip()
    {
        Cut(true);
        Network.Pass(5 * Minute);
        Cut(false);
        _a.Circuits.Reset(B);
        Network.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal(CircuitState.Closed, _a.Circuits.GetState(B));

        CutUntilOpen(_a);
        Cut(false);
        Network.PassUntil(() => _a.Circuits.GetState(B) == CircuitState.Closed, TimeSpan.FromSeconds(2));
    }

    private void AssertHangIsNoticedWithin(TimeSpan most)
    {
        Network.Freeze("b");
        Talk(most);
        Assert.Equal(CircuitState.Open, _a.Circuits.GetState(B));
    }

    // After the hold, the delayed answers arrive one by one, as from a process that is catching up.
    private void HoldAnswersFor(TimeSpan length)
    {
        var end = Network.Now + length;
        var last = end;
        Network.Wire("b", "a").Delay = _ =>
        {
            if (Network.Now < end)
                last += Ms(20);
            return last > Network.Now ? last - Network.Now : TimeSpan.Zero;
        };
    }

    private void Talk(TimeSpan length) => Network.Pass(length, () => _a.Circuits.Send(B, 1));
}
