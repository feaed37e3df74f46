using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>A peer that was added on first use, has a health check, and has gone.</summary>
[Trait("Rule", "peers")]
public sealed class CheckedPeerTests : CallingNodeTest
{
    public CheckedPeerTests()
        : base("""
            creto.session { keep-alive = 250ms, probe-interval = 100ms, min-timeout = 200ms }
            creto.quorum.retain-record = 5s
            creto.circuit-breaker { max-peers = 1, timeout = 1s }
            """)
    {
        Calls("pod", Outcome.Success, 1);
        Circuits.Parts.HealthChecks.Set(
            Circuits.Find("pod")!, () => new FunctionCheckRun(_ => new TaskCompletionSource<bool>().Task));
        Pass(2);
        Assert.Equal(CircuitState.Open, State("pod"));
    }

    [Fact]
    public void Health_checks_do_not_keep_an_idle_peer_from_being_forgotten()
    {
        Pass(10);

        Assert.Null(Circuits.FindPeer("pod"));
    }

    [Fact]
    public void A_running_health_check_does_not_keep_a_peer_from_being_replaced()
    {
        Assert.True(Call("new", Outcome.Success));

        Assert.Null(Circuits.FindPeer("pod"));
    }
}
