using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>Probes that end without a verdict: their callers give up, or a call inside them is refused.</summary>
[Trait("Rule", "outcomes")]
public sealed class NeutralProbeTests : CallingNode
{
    private const string OneProbe = "creto.circuit-breaker.half-open-max-calls = 1";

    private CircuitStats Counts => A.Circuits.GetStats("b");

    [Fact]
    public void Probes_that_are_given_up_close_the_circuit_once_it_has_been_half_open_for_an_open_period()
    {
        Start(nodes: "a");
        TripAndWait();

        KeepGivingUp(seconds: 29.5);
        Assert.Equal(CircuitState.HalfOpen, State);
        KeepGivingUp(seconds: 1);

        Assert.Equal((CircuitState.Closed, 0), (State, Counts.Successes));
        Assert.DoesNotContain(A.Warnings, line => line.Contains("giving up", StringComparison.Ordinal));
    }

    [Fact]
    public void They_do_not_close_it_while_health_checks_fail()
    {
        Start(nodes: "a");
        TripAndWait();
        A.Circuits.SetHealthCheck("b", _ => throw new IOException());

        KeepGivingUp(seconds: 200);

        Assert.Empty(A.EventsOf<CircuitClosed>());
    }

    [Theory]
    [InlineData("")]
    [InlineData(Shortens)]
    public void A_hung_peer_with_impatient_callers_stays_cut_off_until_it_answers(string hocon)
    {
        Start(hocon, "a");
        Answer(200);

        KeepGivingUp(seconds: 200, after: 0.5, latency: Never);
        Assert.Equal((1, 0), (Counts.Trips, A.EventsOf<CircuitClosed>().Count));

        KeepGivingUp(seconds: 2, after: 0.5, latency: 0.005);
        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void A_hung_peer_stays_cut_off_although_its_adaptive_timeout_has_outgrown_its_callers()
    {
        Start(nodes: "a");
        Answer(50, seconds: 0.1);

        for (var round = 0; round < 80; round++, Pass(1.5))
        {
            for (var call = 0; call < 8; call++)
                GiveUp(after: 0.3, latency: Never);
        }

        Assert.InRange(A.Circuits.GetTimeout("b"), Seconds(0.3), Seconds(1));
        Assert.Equal((1, 0), (Counts.Trips, A.EventsOf<CircuitClosed>().Count));
    }

    [Theory]
    [InlineData("thrown")]
    [InlineData("wrapped")]
    [InlineData("replaced")]
    [InlineData("result")]
    public void A_probe_that_fails_because_its_circuit_refused_a_call_inside_it_is_neutral(string way)
    {
        Start(OneProbe, "a");
        TripAndWait();

        for (var i = 0; i < 31; i++, Pass(1))
            CallNested(way);
        CallNested(way);

        Assert.Equal((CircuitState.Closed, 5, 1), (State, Counts.Failures, Counts.Trips));
    }

    [Theory]
    [InlineData("thrown")]
    [InlineData("wrapped")]
    public void A_call_that_fails_because_the_limit_refused_a_call_inside_it_is_neutral(string way)
    {
        Start("creto.circuit-breaker.max-concurrent-calls = 1", "a");

        for (var i = 0; i < 10; i++)
            CallNested(way);

        Assert.Equal((0, 10), (Counts.Failures, Counts.Neutral));
    }

    [Fact]
    public void A_refusal_by_another_circuit_is_a_failure()
    {
        Start(nodes: "a");
        TripAndWait();
        A.Circuits.ForceOpen("c");

        CallNested("thrown", inner: "c");

        Assert.Equal((CircuitState.Open, 6), (State, Counts.Failures));
    }

    private void TripAndWait()
    {
        for (var i = 0; i < 5; i++)
            Call(0.005, new() { ClassifyResult = _ => Outcome.Failure });
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(31));
    }

    private void KeepGivingUp(double seconds, double after = 0.06, double latency = 0.08)
    {
        for (var i = 0; i < seconds * 10; i++, Pass(0.1))
            GiveUp(after, latency);
    }

    private void CallNested(string way, string inner = "b")
    {
        CallOptions? options = way == "result"
            ? new() { ClassifyResult = result => result is true ? Outcome.Success : Outcome.Failure }
            : null;
        Assert.True(A.Circuits.TryExecuteAsync("b", _ => RequestAsync(), options: options).AsTask().IsCompleted);

        async Task<bool> RequestAsync()
        {
            try
            {
                return await A.Circuits.ExecuteAsync(inner, _ => Task.FromResult(true));
            }
            catch (CircuitOpenException e) when (way != "thrown")
            {
                return way == "result" ? false : throw new IOException("No data.", way == "wrapped" ? e : null);
            }
        }
    }
}
