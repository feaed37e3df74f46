using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "local-pauses")]
public sealed class StarvedCallerTests : CallingNode
{
    private static readonly CallOptions TwoSeconds = new() { Timeout = Seconds(2) };

    [Theory]
    [InlineData("")]
    [InlineData("call-timeout = 2s")]
    [InlineData("adaptive-timeout.enabled = off, request-timeout = 2s")]
    public void A_healthy_peer_is_called_again_soon_after_this_node_was_short_of_threads(string settings)
    {
        var options = settings.Length == 0 ? TwoSeconds : null;
        Start($"creto.circuit-breaker {{ {settings} }}", nodes: "a");
        Answer(10, options: options);
        for (var stall = 0; stall < 10; stall++)
        {
            for (var call = 0; call < 5; call++)
                _ = Begin(Never, options).AsTask();
            A.IsPaused = true;
            Pass(1);
            A.IsPaused = false;
            Pass(0.01);
        }
        Assert.NotEqual(CircuitState.Closed, State);

        Pass(3);

        Answer(10, options: options);
    }

    [Fact]
    public void Without_a_pause_the_same_timeouts_keep_the_circuit_open()
    {
        Start(nodes: "a");
        for (var call = 0; call < 5; call++)
            Assert.IsType<CircuitTimeoutException>(Call(Never, TwoSeconds));

        Pass(29);

        Assert.IsType<CircuitOpenException>(Call(0.005));
    }
}
