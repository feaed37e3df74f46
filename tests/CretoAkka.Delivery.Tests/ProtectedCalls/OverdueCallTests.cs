using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>Calls that take longer than the adaptive timeout of 100 ms.</summary>
[Trait("Rule", "timeouts")]
public sealed class OverdueCallTests : CallingNode
{
    private CircuitStats Counts => A.Circuits.GetStats("b");

    [Theory]
    [InlineData(0.3)]
    [InlineData(9.9)]
    public void A_slow_call_to_a_fast_peer_returns_its_result(double seconds)
    {
        Train();

        Assert.Null(Call(seconds));
        Assert.Equal((201, 0, 0), (Counts.Successes, Counts.Failures, Counts.Trips));
    }

    [Fact]
    public void The_fifth_overdue_call_opens_the_circuit_and_each_fails_once_at_its_deadline()
    {
        Train();
        var calls = BeginAll(4, Never);
        Pass(5);
        Assert.Equal(CircuitState.Closed, State);

        calls.Add(Begin(Never).AsTask());
        Pass(0.09);
        Assert.Equal(CircuitState.Closed, State);
        Pass(0.03);

        Assert.Equal(TransitionCause.CallsOverdue, Assert.Single(A.EventsOf<CircuitOpened>()).Cause);
        Assert.Equal(0, Counts.Failures);
        Assert.DoesNotContain(calls, call => call.IsCompleted);
        Pass(10);
        Assert.Equal((5, 5, 0, 1), (Counts.Failures, Counts.Timeouts, Counts.Stale, Counts.Trips));
    }

    [Fact]
    public void Overdue_permits_open_the_circuit_too()
    {
        Train();
        for (var i = 0; i < 5; i++)
            Assert.True(A.Circuits.TryAcquire("b", out _));

        Pass(0.12);

        Assert.Equal(CircuitState.Open, State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Calls_that_began_before_an_answer_do_not_open_the_circuit(bool isReported)
    {
        Train();
        BeginAll(20, 2);
        Pass(0.05);

        if (isReported)
            A.Circuits.RecordSuccess("b");
        else
            Answer(1);

        Pass(3);
        Assert.Equal(0, Counts.Trips);
    }

    [Fact]
    public void An_answer_starts_the_count_again()
    {
        Train();
        for (var round = 0; round < 3; round++)
        {
            BeginAll(4, Never);
            Pass(0.2);
            Answer(1);
        }

        Assert.Equal(0, Counts.Trips);
    }

    [Fact]
    public void A_reset_starts_the_count_again()
    {
        Train();
        BeginAll(4, Never);
        Pass(0.2);

        A.Circuits.Reset("b");
        BeginAll(4, Never);
        Pass(1.1);
        Assert.Equal(CircuitState.Closed, State);

        BeginAll(1, Never);
        Pass(1.1);
        Assert.Single(A.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void Overdue_calls_that_succeed_close_the_circuit_at_once_and_count_as_successes()
    {
        Train();
        BeginAll(20, 0.3);
        Pass(0.29);
        Assert.Equal(CircuitState.Open, State);

        Pass(0.02);

        Assert.Equal((CircuitState.Closed, 220, 0), (State, Counts.Successes, Counts.Stale));
    }

    [Fact]
    public void A_late_success_does_not_undo_a_failed_probe_or_a_command()
    {
        Train();
        BeginAll(3, 1.5);
        BeginAll(3, 1.8);
        Pass(1.2);
        Assert.Null(Call(0.005, new() { ClassifyResult = _ => Outcome.Failure }));

        Pass(0.4);
        Assert.Equal(CircuitState.Open, State);
        A.Circuits.ForceOpen("b");
        Pass(0.4);
        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void One_very_slow_answer_delays_the_detection_of_a_hang_to_a_second_and_no_further()
    {
        Train();
        Answer(1, seconds: 8);
        Answer(200);

        BeginAll(5, Never);
        Pass(0.9);
        Assert.Equal(CircuitState.Closed, State);
        Pass(0.2);
        Assert.Equal(CircuitState.Open, State);
    }

    [Theory]
    [InlineData("early-probes = off")]
    [InlineData("call-timeout = 10s")]
    [InlineData("mode = off")]
    [InlineData("request-timeout = 1m, adaptive-timeout.min-samples = 1000, adaptive-timeout.max-samples = 1000")]
    public void No_call_is_overdue_with(string settings)
    {
        Train($"creto.circuit-breaker {{ {settings} }}");

        BeginAll(20, settings.Contains("1m", StringComparison.Ordinal) ? 50 : 9);
        Pass(60);

        Assert.Equal(0, Counts.Trips);
    }

    [Fact]
    public void Overdue_calls_cut_off_no_more_members_than_the_protocol_tolerates()
    {
        Train("creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }");
        Answer(200, peer: "c");
        for (var i = 0; i < 5; i++)
            _ = (Begin(1, peer: "b").AsTask(), Begin(1, peer: "c").AsTask());

        Pass(0.5);
        Assert.Single(A.Circuits.GetPeers(), peer => peer.Stats.State == CircuitState.Open);
        Assert.Single(A.Circuits.GetPeers(), peer => peer.Stats.IsSuspected);

        Pass(0.6);
        Answer(20);
        Answer(20, peer: "c");
        Assert.All(A.Circuits.GetPeers(), peer => Assert.Null(peer.Stats.Outage));
    }

    [Fact]
    public void Overdue_calls_that_are_given_up_let_the_adaptive_timeout_grow()
    {
        Train();
        for (var i = 0; i < 100; i++, Pass(0.1))
            GiveUp(after: 0.15, latency: 0.3);

        Assert.Equal((0, Ms(200)), (Counts.Trips, A.Circuits.GetTimeout("b")));
    }

    private void Train(string hocon = "")
    {
        Start(hocon, "a");
        Answer(200);
    }

    private List<Task<int>> BeginAll(int calls, double seconds) =>
        [.. Enumerable.Range(0, calls).Select(_ => Begin(seconds).AsTask())];
}
