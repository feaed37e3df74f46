using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "timeouts")]
public sealed class FirstCallTests : CallingNode
{
    [Fact]
    public void Pings_do_not_shorten_the_first_calls_but_answers_and_reported_latencies_do()
    {
        Start(Shortens);
        Answer(8);
        A.Circuits.RecordLatency("b", Seconds(0.005));
        AssertHangEndsAfter(10, "base-timeout");

        A.Circuits.RecordSuccess("b", Seconds(0.005));
        Pass(0.1);

        Assert.InRange(Assert.IsType<CircuitTimeoutException>(Call(Never)).Timeout, Seconds(0.1), Seconds(0.2));
    }

    [Fact]
    public void A_lengthened_timeout_still_grows_when_the_peer_gets_slower()
    {
        Start("creto.circuit-breaker.mode = observe-only", "a");
        Answer(20, seconds: 4);
        Assert.NotNull(Call(11));
        Pass(0.1);

        Answer(5, seconds: 11);
    }

    [Theory]
    [InlineData("observe-only")]
    [InlineData("off")]
    public void In_a_mode_that_lets_everything_pass_only_a_given_timeout_is_below_the_base_timeout(string mode)
    {
        Start($"{Shortens}creto.circuit-breaker.mode = {mode}", "a");
        Answer(20);

        AssertHangEndsAfter(10, "base-timeout");
        AssertHangEndsAfter(0.2, "CallOptions.Timeout", new() { Timeout = Seconds(0.2) });
    }
}
