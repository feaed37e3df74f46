using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>The caller's token, the operation's token, and the deadline that cancels it.</summary>
public sealed class CallTokenTests()
    : CallingNodeTest("creto.circuit-breaker { adaptive-timeout.enabled = off, request-timeout = 30s }")
{
    private static readonly CallOptions Protocol = new() { CancellationFailsAfter = Seconds(0.5) };

    [Theory]
    [InlineData(true, 0.5, CircuitState.Open, 5, 0)]
    [InlineData(true, 0.45, CircuitState.Closed, 0, 5)]
    [InlineData(false, 5, CircuitState.Closed, 0, 5)]
    [Trait("Rule", "outcomes")]
    public async Task A_cancellation_is_a_timeout_only_with_the_option_and_after_its_time(
        bool hasOption, double after, CircuitState state, int timeouts, int neutral)
    {
        using var caller = new CancellationTokenSource();
        var options = (hasOption ? Protocol : new()) with { WaitsForOperation = false };
        var calls = Enumerable.Range(0, 5).Select(_ => Hang("b", options, caller.Token)).ToList();
        Pass(after);

        await caller.CancelAsync();

        foreach (var call in calls)
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        var stats = Circuits.GetStats("b");
        Assert.Equal((state, timeouts, neutral), (stats.State, stats.Timeouts, stats.Neutral));
    }

    [Fact]
    [Trait("Rule", "outcomes")]
    public async Task A_late_cancellation_is_a_timeout_also_if_the_operation_notices_it_first()
    {
        using var caller = new CancellationTokenSource();
        var operation = new TaskCompletionSource<int>();
        var call = Circuits.ExecuteAsync("b", _ => operation.Task, caller.Token, Protocol).AsTask();
        caller.Token.Register(() => operation.SetException(new IOException())); // The last to register runs first.
        Pass(0.5);

        await caller.CancelAsync();

        await Assert.ThrowsAsync<IOException>(() => call);
        Assert.Equal(1, Circuits.GetStats("b").Timeouts);
    }

    [Fact]
    public void A_negative_time_for_cancellations_is_refused() => Assert.Throws<ArgumentOutOfRangeException>(
        () => new CallOptions { CancellationFailsAfter = TimeSpan.FromTicks(-1) });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Rule", "probes")]
    public void A_short_deadline_is_kept_although_the_node_started_with_a_long_one(bool byOptions)
    {
        Pass(4); // One sweep has run, and the next is far away.
        if (!byOptions)
            Circuits.UpdateSettings(Circuits.Settings.Default with { RequestTimeout = Seconds(0.1) });

        _ = Hang("b", byOptions ? new() { Timeout = Seconds(0.1) } : null);
        Pass(0.05);
        Assert.Equal(0, Circuits.GetStats("b").Timeouts);
        Pass(0.05);

        Assert.Equal((1, 0), (Circuits.GetStats("b").Timeouts, Circuits.GetStats("b").Neutral));
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void An_adaptive_timeout_that_is_turned_on_later_adapts_as_fast_as_from_the_start()
    {
        Circuits.UpdateSettings(Circuits.Settings.Default with { AdaptiveTimeout = new() });
        Calls("b", Outcome.Success, 10);
        Pass(0.1);

        Assert.Equal(Seconds(0.1), Circuits.GetTimeout("b"));
    }

    [Fact]
    [Trait("Rule", "permits")]
    public async Task The_timeout_of_one_call_does_not_cancel_the_token_of_an_earlier_one()
    {
        var earlier = await Circuits.ExecuteAsync("b", token => new ValueTask<CancellationToken>(token));
        var later = default(CancellationToken);
        var hung = Circuits.ExecuteAsync("c", token =>
        {
            later = token;
            return new TaskCompletionSource<CancellationToken>().Task;
        }, options: new() { Timeout = Seconds(0.1) }).AsTask();

        Pass(0.2);

        await Assert.ThrowsAsync<CircuitTimeoutException>(() => hung);
        Assert.Equal((false, true), (earlier.IsCancellationRequested, later.IsCancellationRequested));
    }
}
