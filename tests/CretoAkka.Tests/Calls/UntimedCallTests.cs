using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Most calls to a busy peer do not read the clock. They must end like the calls that do.</summary>
public sealed class UntimedCallTests : CircuitTestKit
{
    // After so many calls in one tick, hardly any call reads the clock.
    private const int Many = 10_000;

    private static readonly PeerId Peer = "busy";

    public static TheoryData<bool, int> Paths => new() { { false, 1 }, { false, Many }, { true, 1 }, { true, Many } };

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Rule", "outcomes")]
    public async Task Each_result_and_each_exception_reaches_the_caller_and_counts_once(bool hasOptions, int before)
    {
        await Succeed(before);
        var later = new TaskCompletionSource<int>();

        var waiting = Call(hasOptions, _ => new(later.Task));
        await Assert.ThrowsAsync<IOException>(() => Call(hasOptions, _ => throw new IOException()));
        Assert.Equal(7, await Call(hasOptions, _ => new(7)));
        await Assert.ThrowsAsync<IOException>(
            () => Call(hasOptions, _ => ValueTask.FromException<int>(new IOException())));
        later.SetResult(8);

        Assert.Equal(8, await waiting);
        Assert.Equal((before + 2, 2, 0), Outcomes());
    }

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Rule", "probes")]
    public async Task A_result_after_the_deadline_is_a_timeout_though_the_operation_never_waited(
        bool hasOptions, int before)
    {
        await Succeed(before);

        await Assert.ThrowsAsync<CircuitTimeoutException>(() => Call(hasOptions, _ =>
        {
            Pass(2 * TestSettings.RequestTimeout);
            return new(7);
        }));

        Assert.Equal(8, await Call(hasOptions, token => new(token.IsCancellationRequested ? 0 : 8)));
        Assert.Equal((before + 1, 1, 0), Outcomes());
    }

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Rule", "local-pauses")]
    public async Task A_result_after_a_pause_reaches_the_caller_but_is_no_success(bool hasOptions, int before)
    {
        Pass(TestSettings.RequestTimeout);
        await Succeed(before);

        Assert.Equal(7, await Call(hasOptions, _ =>
        {
            StandStill(2 * TestSettings.RequestTimeout);
            return new(7);
        }));

        Assert.Equal((before, 0, 1), Outcomes());
    }

    [Theory]
    [MemberData(nameof(Paths))]
    [Trait("Rule", "permits")]
    public async Task A_result_of_an_earlier_generation_is_stale_and_the_next_one_counts(bool hasOptions, int before)
    {
        await Succeed(before);

        await Call(hasOptions, _ =>
        {
            Circuits.ForceClose(Peer);
            return new(7);
        });
        await Call(hasOptions, _ => new(8));

        Assert.Equal((before + 1, 1), (Circuits.GetStats(Peer).Successes, Circuits.GetStats(Peer).Stale));
    }

    [Fact]
    [Trait("Rule", "trips")]
    public async Task A_slow_call_to_a_busy_peer_counts_as_slow()
    {
        await Succeed(Many);
        var slow = TestSettings.RequestTimeout / 2;
        var rule = new SlowCallRule(slow, new FailureRateRule(1, 1, 1, Span: null));
        Circuits.UpdateSettings(Peer, Circuits.GetSettings(Peer) with { SlowCalls = rule });

        await Call(hasOptions: false, _ =>
        {
            Pass(slow);
            return new(7);
        });

        Assert.Equal(CircuitState.Open, Circuits.GetState(Peer));
    }

    private (long Successes, long Failures, long Neutral) Outcomes()
    {
        var stats = Circuits.GetStats(Peer);
        return (stats.Successes, stats.Failures, stats.Neutral);
    }

    private Task<int> Call(bool hasOptions, Func<CancellationToken, ValueTask<int>> operation) =>
        Circuits.ExecuteAsync(Peer, operation, options: hasOptions ? new CallOptions() : null).AsTask();

    private async Task Succeed(int calls)
    {
        for (var i = 0; i < calls; i++)
            await Call(hasOptions: false, static _ => new(1));
    }
}
