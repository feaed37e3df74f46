using System.Diagnostics.CodeAnalysis;
using CretoAkka.Calls;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>How long the caller waits by default for an operation that ends only when told to.</summary>
[Trait("Rule", "outcomes")]
public sealed class OperationEndTests : CallingNode
{
    private readonly TaskCompletionSource<object> _operation = new();

    public OperationEndTests() => Start(nodes: "a");

    public enum Token { Ignored, Registered, RegisteredEarlier }

    [Theory]
    [InlineData(Token.Ignored, null, 10)]
    [InlineData(Token.Ignored, 1, 10)]
    [InlineData(Token.Registered, null, 70)]
    [InlineData(Token.Registered, 1, 61)]
    [InlineData(Token.RegisteredEarlier, null, 70)]
    public void A_call_waits_for_a_minute_but_not_past_its_timeout_if_the_token_is_unused(
        Token use, int? cancelAfter, int endsAfter)
    {
        var call = Begin(use, cancelAfter);

        Pass(endsAfter - 0.1);
        Assert.False(call.IsCompleted);
        Pass(0.3);

        Assert.True(cancelAfter is null ? call.IsFaulted : call.IsCanceled);
    }

    [Theory]
    [InlineData(Token.RegisteredEarlier, null, 15)]
    [InlineData(Token.RegisteredEarlier, 1, 6)]
    [SuppressMessage("Reliability", "CA2012", Justification = "The test inspects the calls without awaiting them.")]
    public void The_log_warns_once_when_operations_have_ignored_their_tokens_for_five_seconds(
        Token use, int? cancelAfter, int warnsAfter)
    {
        ValueTask<object>[] calls = [Begin(use, cancelAfter), Begin(use, cancelAfter)];

        Pass(warnsAfter - 0.1);
        Assert.Empty(A.Warnings);
        Pass(0.3);
        Assert.Matches("A call to b .* for 5 s.*WaitsForOperation", Assert.Single(A.Warnings));
        Pass(70);

        Assert.Single(A.Warnings);
        Assert.All(calls, call => Assert.True(call.IsCompleted));
    }

    [Fact]
    public void An_operation_that_never_uses_its_token_causes_no_warning_because_the_timeout_holds()
    {
        var call = Begin(Token.Ignored, cancelAfter: 1);

        Pass(10.5);

        Assert.True(call.IsCanceled);
        Assert.Empty(A.Warnings);
    }

    [Fact]
    public async Task An_operation_that_needs_a_few_seconds_to_stop_causes_no_warning()
    {
        var call = Begin(Token.Registered, cancelAfter: 1);
        Pass(5);

        _operation.SetResult(1);
        await Await.ThatAsync(() => call.IsCompleted, "the call ends");
        Pass(10);

        Assert.Empty(A.Warnings);
    }

    [Fact]
    public void A_cancelled_call_without_a_timeout_waits_for_a_minute()
    {
        var call = Begin(Token.Ignored, cancelAfter: 1, new() { Timeout = TimeSpan.MaxValue });

        Pass(61.2);

        Assert.True(call.IsCanceled);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_timeout_counts_at_its_deadline_and_reaches_the_caller_when_the_operation_ends(bool succeeds)
    {
        var call = Begin(Token.Registered);
        Pass(10.2);
        Assert.Equal((false, 1), (call.IsCompleted, A.Circuits.GetStats("b").Timeouts));

        _ = succeeds ? _operation.TrySetResult(1) : _operation.TrySetException(new IOException());

        await Await.ThatAsync(() => call.IsCompleted, "the call ends");
        await Assert.ThrowsAsync<CircuitTimeoutException>(() => call.AsTask());
    }

    [Fact]
    public async Task The_caller_also_waits_until_a_late_result_is_disposed()
    {
        var call = Begin(Token.Registered, 1, new() { DisposesLateResult = true });
        var reader = new Reader();
        Pass(2);

        _operation.SetResult(reader);
        await Await.ThatAsync(() => reader.IsDisposing, "the result is being disposed");
        Assert.False(call.IsCompleted);
        reader.Disposed.SetResult();

        await Await.ThatAsync(() => call.IsCanceled, "the call ends");
    }

    [Fact]
    public void A_call_that_must_not_wait_ends_at_once()
    {
        var call = Begin(Token.Registered, cancelAfter: 1, new() { WaitsForOperation = false });

        Pass(1.01);

        Assert.True(call.IsCanceled);
    }

    [Fact]
    public async Task The_end_of_the_node_ends_every_wait()
    {
        var waiting = Begin(Token.Registered, cancelAfter: 1);
        var running = Begin(Token.Registered);
        Pass(2);

        Network.Dispose();

        await Await.ThatAsync(() => waiting.IsCanceled && running.IsCanceled, "both calls end");
    }

    private ValueTask<object> Begin(Token use, int? cancelAfter = null, CallOptions? options = null)
    {
        var caller = new CancellationTokenSource(Seconds(cancelAfter ?? Never), A.Time);
        return A.Circuits.ExecuteAsync("b", Run, caller.Token, options);

        Task<object> Run(CancellationToken token)
        {
            var registration = use == Token.Ignored ? default : token.Register(() => { });
            if (use == Token.RegisteredEarlier)
                registration.Dispose();
            return _operation.Task;
        }
    }

    private sealed class Reader : IAsyncDisposable
    {
        public TaskCompletionSource Disposed { get; } = new();

        public bool IsDisposing { get; private set; }

        public ValueTask DisposeAsync()
        {
            IsDisposing = true;
            return new(Disposed.Task);
        }
    }
}
