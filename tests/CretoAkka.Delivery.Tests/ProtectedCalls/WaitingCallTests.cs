using CretoAkka.Calls;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>Calls with <see cref="CallOptions.WaitsForOperation"/>, whose operations end only when told to.</summary>
[Trait("Rule", "outcomes")]
public sealed class WaitingCallTests : CallingNode
{
    private static readonly CallOptions Waits =
        new() { WaitsForOperation = true, Timeout = Seconds(2), DisposesLateResult = true };

    private readonly TaskCompletionSource<MemoryStream> _operation = new();
    private readonly CancellationTokenSource _caller = new();
    private CancellationToken _token;

    public WaitingCallTests() => Start("creto.circuit-breaker.max-concurrent-calls = 1", nodes: "a");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_late_result_reaches_the_caller_and_is_not_disposed(bool isCancelled)
    {
        var call = await BeginAndGiveUpAsync(isCancelled);

        _operation.SetResult(new());

        Assert.True((await call).CanRead);
        var stats = A.Circuits.GetStats("b");
        Assert.Equal((0, isCancelled ? 0 : 1), (stats.Successes, stats.Timeouts));
    }

    [Theory]
    [InlineData(false, typeof(CircuitTimeoutException))]
    [InlineData(true, typeof(OperationCanceledException))]
    public async Task A_late_exception_is_reported_as_the_timeout_or_the_cancellation(bool isCancelled, Type expected)
    {
        var call = await BeginAndGiveUpAsync(isCancelled);

        _operation.SetException(new IOException("The driver has cancelled the query."));

        Assert.IsAssignableFrom(expected, await Record.ExceptionAsync(() => call));
    }

    [Fact]
    public async Task The_timeout_counts_and_frees_the_place_at_its_deadline()
    {
        await BeginAndGiveUpAsync(isCancelled: false);

        Assert.Equal(1, A.Circuits.GetStats("b").Timeouts);
        Assert.True(A.Circuits.TryAcquire("b", out _));
    }

    [Fact]
    public async Task An_operation_that_blocks_past_its_timeout_returns_its_result()
    {
        var result = await A.Circuits.TryExecuteAsync(
            "b",
            _ =>
            {
                Pass(3);
                return Task.FromResult(new MemoryStream());
            },
            options: Waits);

        Assert.True(result.Value?.CanRead);
    }

    [Fact]
    public async Task A_call_that_ends_in_time_ends_as_usual()
    {
        await Assert.ThrowsAsync<IOException>(() => A.Circuits
            .ExecuteAsync("b", _ => Task.FromException(new IOException()), options: Waits).AsTask());
        await A.Circuits.ExecuteAsync("b", async _ => await Task.Yield(), options: Waits);

        Assert.True(A.Circuits.GetStats("b") is { Successes: 1, Failures: 1 });
    }

    private async Task<Task<MemoryStream>> BeginAndGiveUpAsync(bool isCancelled)
    {
        var call = A.Circuits.ExecuteAsync("b", Run, _caller.Token, Waits).AsTask();
        if (isCancelled)
            await _caller.CancelAsync();
        Pass(3);
        await Await.ThatAsync(() => _token.IsCancellationRequested, "the operation's token is cancelled");
        Assert.False(call.IsCompleted);
        return call;
    }

    private Task<MemoryStream> Run(CancellationToken token)
    {
        _token = token;
        return _operation.Task;
    }
}
