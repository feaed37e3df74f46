using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>The observing node pauses again and again, as it does when it is short of threads.</summary>
[Trait("Rule", "local-pauses")]
public sealed class StallingNodeTests : CallingNode
{
    private const string OneSecond = "creto.circuit-breaker { adaptive-timeout.enabled = off, request-timeout = 1s }";

    private CircuitStats Counts => A.Circuits.GetStats("b");

    [Theory]
    [InlineData("a")]
    [InlineData("ab")]
    public void Hung_calls_open_the_circuit_whether_or_not_the_peer_answers_pings(string nodes)
    {
        Start(OneSecond, nodes);
        for (var i = 0; i < 10 && A.Circuits.TryAcquire("b", out _); i++)
        {
            Stall();
            A.Circuits.Broadcast(i);
            Pass(0.1);
        }

        Assert.Equal((1, 5), (Counts.Trips, Counts.Timeouts));
        Pass(31);
        Answer(2);
        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void A_call_that_is_not_excused_gets_one_new_deadline_and_then_fails()
    {
        SpendExcuse();
        Acquire();

        Stall(5);
        Pass(0.7);
        Assert.Equal(0, Counts.Timeouts);
        Stall();
        Assert.Equal(1, Counts.Timeouts);
    }

    [Fact]
    public void A_success_across_a_pause_does_not_count_but_earns_the_next_excuse()
    {
        SpendExcuse();
        var (answered, running) = (Acquire(), Acquire());
        Stall();

        A.Circuits.Complete(answered, Outcome.Success);
        Stall();
        A.Circuits.Complete(running, Outcome.Failure);

        Assert.Equal((0, 0, 3), (Counts.Successes, Counts.Failures, Counts.Neutral));
    }

    [Theory]
    [InlineData(Outcome.Success, 0)]
    [InlineData(Outcome.Failure, 1)]
    public void A_result_that_comes_after_a_pause_is_no_latency_sample(Outcome judged, int failures)
    {
        SpendExcuse(hocon: "");
        var answer = new TaskCompletionSource<int>();
        var options = new CallOptions { ClassifyResult = _ => judged };
        var call = A.Circuits.ExecuteAsync("b", _ => answer.Task, options: options);
        Stall();

        using var timer = A.Time.CreateTimer(_ => answer.SetResult(1), null, Seconds(0.01), Timeout.InfiniteTimeSpan);
        Pass(1);

        Assert.True(call.IsCompletedSuccessfully);
        Assert.Equal((failures, 0), (Counts.Failures, A.Circuits.GetLatencyStats("b").Samples));
    }

    [Fact]
    public void Every_pause_excuses_a_probe()
    {
        SpendExcuse();
        A.Circuits.ForceOpen("b", Seconds(1));
        Pass(2);
        for (var i = 0; i < 5; i++)
        {
            var probe = Acquire();
            Stall();
            A.Circuits.Complete(probe, Outcome.Failure);
        }

        Assert.Equal((CircuitState.HalfOpen, 0), (State, Counts.Failures));
    }

    [Fact]
    public void Calls_close_the_circuit_although_each_probe_spans_a_pause()
    {
        SpendExcuse();
        A.Circuits.ForceOpen("b", Seconds(1));
        Pass(2);
        for (var i = 0; i < 2; i++)
        {
            var probe = Acquire();
            Stall();
            A.Circuits.Complete(probe, Outcome.Success);
        }

        Assert.Equal((CircuitState.Closed, 2, 1), (State, Counts.Successes, Counts.Neutral));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_session_closes_the_circuit_although_each_probe_spans_a_pause(int maxProbes)
    {
        Start($"creto.circuit-breaker.half-open-max-calls = {maxProbes}", roundTrip: 0.16);
        for (var i = 0; i < 30; i++)
        {
            B.IsPaused = i < 15;
            Send(i * 100, 100);
            Stall();
        }

        Assert.Equal((CircuitState.Closed, 1), (State, Counts.Trips));
        Assert.Equal(Enumerable.Range(0, 3000), Numbers);
    }

    [Fact]
    public void Every_pause_excuses_a_health_check()
    {
        SpendExcuse();
        A.Circuits.SetHealthCheck("b", _ => new TaskCompletionSource<bool>().Task);
        for (var i = 0; i < 20; i++)
            Stall();

        Assert.Equal(0, Counts.Failures);
        Assert.InRange(Counts.Neutral, 5, 21);
    }

    [Fact]
    public void A_target_that_confirms_nothing_is_cut_off_although_its_node_acknowledges()
    {
        Start("creto.session.ack = processed");
        for (var i = 0; i < 15; i++)
        {
            Send(i, 1);
            Stall();
        }

        Assert.NotEqual(0, Counts.Trips);
    }

    private void SpendExcuse(string hocon = OneSecond)
    {
        Start(hocon, nodes: "a");
        Acquire();
        Stall();
    }

    private Permit Acquire()
    {
        Assert.True(A.Circuits.TryAcquire("b", out var permit));
        return permit;
    }

    private void Stall(double seconds = 0.6)
    {
        A.IsPaused = true;
        Pass(seconds);
        A.IsPaused = false;
        Pass(0.1);
    }
}
