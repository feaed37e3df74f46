using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>
/// Calls that succeed, but take 100 ms or more. The circuit opens when half of at least four calls are that slow.
/// </summary>
[Trait("Rule", "trips")]
public sealed class SlowCallTests() : CircuitTestKit(TestSettings.Peer with
{
    SlowCalls = new SlowCallRule(Limit, new FailureRateRule(0.5, 4, 10, Span: null)),
})
{
    private static readonly PeerId Peer = "slow";
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(100);

    [Fact]
    public async Task A_peer_whose_calls_succeed_but_take_too_long_is_cut_off()
    {
        for (var i = 0; i < 3; i++)
            await CallAsync(Limit);
        Assert.Equal(CircuitState.Closed, Circuits.GetState(Peer));

        await CallAsync(Limit);

        var stats = Circuits.GetStats(Peer);
        Assert.Equal(
            (CircuitState.Open, TransitionCause.SlowCalls, 3, 1),
            (stats.State, stats.Cause, stats.Successes, stats.Failures));
    }

    [Fact]
    public async Task Fewer_slow_calls_than_the_share_cut_nobody_off()
    {
        for (var i = 0; i < 20; i++)
            await CallAsync(i % 5 > 2 ? Limit : TimeSpan.Zero);

        Assert.Equal((CircuitState.Closed, 20), (Circuits.GetState(Peer), Circuits.GetStats(Peer).Successes));
    }

    [Fact]
    public async Task A_slow_probe_keeps_the_circuit_open_and_a_fast_one_does_not()
    {
        Virtual.Bring(Peer, CircuitState.HalfOpen);
        await CallAsync(Limit);
        Assert.Equal(CircuitState.Open, Circuits.GetState(Peer));

        Virtual.Bring(Peer, CircuitState.HalfOpen);
        await CallAsync(TimeSpan.Zero);
        await CallAsync(TimeSpan.Zero);
        Assert.Equal(CircuitState.Closed, Circuits.GetState(Peer));
    }

    [Fact]
    public async Task Long_polls_close_a_half_open_circuit_although_they_are_slow()
    {
        Virtual.Bring(Peer, CircuitState.HalfOpen);

        for (var i = 0; i < 2; i++)
        {
            var answer = new TaskCompletionSource<int>();
            var poll = Circuits.ExecuteAsync(
                Peer, _ => answer.Task, options: new CallOptions { MaxWait = TimeSpan.MaxValue });
            Virtual.Pass(Limit);
            answer.SetResult(1);
            await poll;
        }

        Assert.Equal(CircuitState.Closed, Circuits.GetState(Peer));
    }

    [Fact]
    public async Task While_an_operator_holds_the_circuit_closed_slow_calls_are_successes()
    {
        Circuits.ForceClose(Peer);
        for (var i = 0; i < 10; i++)
            await CallAsync(Limit);

        Assert.Equal((10, 0), (Circuits.GetStats(Peer).Successes, Circuits.GetStats(Peer).Failures));
    }

    [Fact]
    public void Reported_successes_count_by_how_long_they_took()
    {
        for (var i = 0; i < 4; i++)
            Circuits.RecordSuccess(Peer, Limit);

        Assert.Equal(TransitionCause.SlowCalls, Circuits.GetStats(Peer).Cause);
    }

    [Fact]
    public async Task A_classifier_sees_how_long_the_call_took()
    {
        var options = new CallOptions
        {
            ClassifyTimedResult = (_, took) => took < Limit / 2 ? Outcome.Success : Outcome.Failure,
            ClassifyTimedException = (_, took) => took < Limit / 2 ? Outcome.Neutral : Outcome.Failure,
        };

        await CallAsync(TimeSpan.Zero, options);
        await CallAsync(Limit / 2, options);
        await Assert.ThrowsAsync<IOException>(() => CallAsync(TimeSpan.Zero, options, new IOException()));
        await Assert.ThrowsAsync<IOException>(() => CallAsync(Limit / 2, options, new IOException()));

        var stats = Circuits.GetStats(Peer);
        Assert.Equal((1, 2, 1), (stats.Successes, stats.Failures, stats.Neutral));
    }

    private async Task CallAsync(TimeSpan takes, CallOptions? options = null, Exception? throws = null)
    {
        var answer = new TaskCompletionSource<int>();
        var call = Circuits.ExecuteAsync(Peer, _ => new ValueTask<int>(answer.Task), options: options).AsTask();
        Pass(takes);
        if (throws is null)
            answer.SetResult(1);
        else
            answer.SetException(throws);
        await call;
    }
}
