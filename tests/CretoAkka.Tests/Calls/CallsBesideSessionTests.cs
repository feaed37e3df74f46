using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Calls;

/// <summary>A peer whose session is healthy while its calls are not.</summary>
[Trait("Rule", "open-period")]
public sealed class CallsBesideSessionTests : IDisposable
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly VirtualNetwork _network = new() { Seed = 1, Hocon = "creto.circuit-breaker.timeout = 8s" };
    private readonly PeerCircuits _circuits;

    public CallsBesideSessionTests()
    {
        _circuits = _network.Start("a").Circuits;
        _network.Start("b");
        _network.Introduce();
        _network.Pass(Second);
        for (var i = 0; i < 5; i++)
            Assert.True(Call(Outcome.Failure));
    }

    [Fact]
    public void A_ping_ends_the_open_period_but_only_calls_close_the_circuit()
    {
        _network.Pass(7 * Second);
        Assert.Equal(CircuitState.HalfOpen, _circuits.GetState("b"));

        Assert.True(Call(Outcome.Success) && Call(Outcome.Success));

        Assert.Equal(CircuitState.Closed, _circuits.GetState("b"));
    }

    [Fact]
    public void Calls_that_keep_failing_are_admitted_ever_more_rarely()
    {
        var admitted = 0;
        for (var second = 0; second < 32; second++, _network.Pass(Second))
            admitted += Call(Outcome.Failure) ? 1 : 0;

        Assert.InRange(admitted, 4, 6); // After 1, 2, 4, 8, 8 and 8 seconds at the earliest.
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void If_no_more_calls_come_within_the_timeout_pings_close_the_circuit(int calls)
    {
        _network.PassUntil(() => _circuits.GetState("b") == CircuitState.HalfOpen, 3 * Second);
        for (var i = 0; i < calls; i++)
            Assert.True(Call(Outcome.Success));

        _network.Pass(7.5 * Second);
        Assert.Equal(CircuitState.HalfOpen, _circuits.GetState("b"));
        _network.Pass(5 * Second);

        Assert.Equal((CircuitState.Closed, 1), (_circuits.GetState("b"), _circuits.GetStats("b").Trips));
    }

    public void Dispose() => _network.Dispose();

    private bool Call(Outcome outcome) =>
        _circuits.TryAcquire("b", out var permit) && _circuits.Complete(permit, outcome) == CompletionReply.Recorded;
}
