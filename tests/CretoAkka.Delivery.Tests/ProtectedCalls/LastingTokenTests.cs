using System.Reflection;
using System.Runtime.CompilerServices;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>An operation opens a stream with its token, and the stream outlives the call.</summary>
[Trait("Rule", "outcomes")]
public sealed class LastingTokenTests : CallingNode
{
    private readonly CancellationTokenSource _caller = new();
    private CancellationToken _token;

    public LastingTokenTests() => Start(nodes: "a");

    [Theory]
    [InlineData("returned", 0)]
    [InlineData("returned", 0.01)]
    [InlineData("asynchronous", 0.01)]
    [InlineData("kept elsewhere", 0.01)]
    [InlineData("nothing", 0.01)]
    public void The_stream_ends_with_its_caller_and_not_with_the_timeout(string stream, double seconds)
    {
        var call = A.Circuits.ExecuteAsync("b", token => OpenAsync(stream, seconds, token), _caller.Token);
        Pass(60);
        Collect();
        Assert.Equal((true, false), (call.IsCompletedSuccessfully, _token.IsCancellationRequested));

        _caller.Cancel();

        Assert.True(_token.IsCancellationRequested);
        Assert.Equal((1, 0), (A.Circuits.GetStats("b").Successes, A.Circuits.GetStats("b").Neutral));
    }

    [Fact]
    public async Task A_result_that_only_a_callback_ties_to_the_token_is_cancelled_after_a_collection_too()
    {
        var result = await A.Circuits.ExecuteAsync("b", Open, _caller.Token);
        await A.Circuits.ExecuteAsync("b", Open, _caller.Token); // The call's slot keeps the latest token.
        Collect();

        await _caller.CancelAsync();

        await result.Task.WaitAsync(Await.Limit);

        static ValueTask<TaskCompletionSource> Open(CancellationToken token)
        {
            var stream = new TaskCompletionSource();
            token.Register(stream.SetResult);
            return new(stream);
        }
    }

    [Fact]
    public void A_caller_that_lives_long_does_not_keep_the_streams_alive()
    {
        var streams = Enumerable.Range(0, 100).Select(_ => OpenAndForget()).ToList();

        Collect();

        Assert.InRange(streams.Count(stream => stream.IsAlive), 0, 1); // The call's slot keeps the latest token.
        Assert.InRange(CountCallbacks(_caller), 0, 1);
    }

    [Fact]
    public void A_call_that_leaves_nothing_behind_leaves_no_callback_on_its_callers_token()
    {
        var call = A.Circuits.ExecuteAsync(
            "b", token => new ValueTask<bool>(token.Register(() => { }).Unregister()), _caller.Token);

        Assert.Equal((true, 0), (call.IsCompletedSuccessfully, CountCallbacks(_caller)));
    }

    private static void Collect()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    }

    // No public member of .NET shows the callbacks of a token.
    private static int CountCallbacks(CancellationTokenSource source)
    {
        var count = 0;
        for (var node = Read(Read(source, "_registrations"), "Callbacks"); node is not null; node = Read(node, "Next"))
            count++;
        return count;

        static object? Read(object? owner, string field) =>
            owner?.GetType().GetRuntimeFields().Single(one => one.Name == field).GetValue(owner);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference OpenAndForget()
    {
        var stream = new object();
        var call = A.Circuits.ExecuteAsync(
            "b", token => new ValueTask<bool>(token.Register(_ => { }, stream) != default), _caller.Token);
        Assert.True(call.IsCompletedSuccessfully);
        return new(stream);
    }

    private async Task<object?> OpenAsync(string stream, double seconds, CancellationToken token)
    {
        _token = token;
        if (seconds > 0)
            await AnswerAfter(seconds).ConfigureAwait(false);
        return stream switch
        {
            "returned" => new CancellationTokenSource(),
            "asynchronous" => AsyncEnumerable.Range(0, 3).GetAsyncEnumerator(CancellationToken.None),
            "nothing" when token.Register(() => { }) != default => null,
            _ => token.Register(() => { }) != default,
        };
    }
}
