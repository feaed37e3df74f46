using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "refusals")]
public sealed class CallLimitTests : CallingNode
{
    private static readonly CallOptions AtOnce = new() { WaitsForOperation = false };

    private const string Setting = "creto.circuit-breaker.max-concurrent-calls";
    private const string Two = Setting + " = 2\n";

    [Fact]
    public async Task One_more_call_is_refused_runs_its_fallback_and_is_no_failure()
    {
        Start(Two, nodes: "a");
        Assert.Equal((2, 2), (Fill(), Fill("c")));

        var refusal = Assert.IsType<CircuitOpenException>(Call(0.1));

        Assert.Contains(Setting, refusal.Message, StringComparison.Ordinal);
        Assert.True(refusal.Rejection is { IsOverLimit: true, State: CircuitState.Closed, RetryAfter.Ticks: > 0 });
        Assert.Equal(7, await Begin(0.1, new CallOptions<int> { FallbackResult = (_, _) => new(7) }));
        Assert.False(A.Circuits.TryAcquire("b", out _));
        Assert.True(A.Circuits.GetStats("b") is { Rejected: 11, Failures: 0, Neutral: 0 });
    }

    [Fact]
    public void The_log_warns_once_for_each_episode()
    {
        Start(Two, nodes: "a");
        for (var episode = 1; episode <= 2; episode++)
        {
            Pass(70, each: () => _ = Begin(5).AsTask());
            Pass(61);
            Assert.Equal(episode, A.Warnings.Count(line => line.Contains(Setting, StringComparison.Ordinal)));
        }
    }

    [Fact]
    public async Task Every_end_of_a_call_or_permit_frees_exactly_one_place()
    {
        Start(Two, nodes: "a");
        await A.Circuits.TryExecuteAsync("b", _ => Task.FromException(new IOException()));
        await A.Circuits.TryExecuteAsync("b", Task (_) => throw new IOException());
        await A.Circuits.ExecuteAsync("b", _ => Task.CompletedTask);
        Assert.IsType<FormatException>(Call(1, new() { ClassifyResult = _ => throw new FormatException() }));
        Assert.IsType<CircuitTimeoutException>(Call(12));
        Assert.Null(Call(1));
        Assert.True(A.Circuits.TryAcquire("b", out var completed));
        Assert.True(A.Circuits.TryAcquire("b", out var expired));
        A.Circuits.Complete(completed, Outcome.Success);
        Pass(11);
        A.Circuits.Complete(completed, Outcome.Success);
        A.Circuits.Complete(expired, Outcome.Success);

        Assert.Equal(2, Fill());
    }

    [Fact]
    public async Task An_operation_that_blocks_its_caller_keeps_its_place_past_the_timeout()
    {
        Start(Two, nodes: "a");
        var meanwhile = 0;

        await A.Circuits.TryExecuteAsync("b", _ =>
        {
            Pass(11);
            meanwhile = Fill();
            return new TaskCompletionSource().Task;
        });

        Assert.Equal((1, 1), (meanwhile, Fill()));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    public void Probes_are_limited_too_and_all_places_are_free_after_the_recovery(int maxProbes, int admitted)
    {
        Start(Two + $"creto.circuit-breaker.half-open-max-calls = {maxProbes}", nodes: "a");
        Fill();
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure("b");
        Assert.False(Assert.IsType<CircuitOpenException>(Call(1)).Rejection.IsOverLimit);

        Pass(30);
        Assert.Equal(admitted, Fill());
        Pass(41);
        Answer(2);

        Assert.Equal((CircuitState.Closed, 2), (State, Fill()));
    }

    [Theory]
    [InlineData("mode = observe-only")]
    [InlineData("mode = off")]
    [InlineData("peers.b.max-concurrent-calls = off")]
    public void These_settings_lift_the_limit(string setting)
    {
        Start(Two + $"creto.circuit-breaker.{setting}", nodes: "a");

        Assert.Equal(10, Fill());
    }

    [Fact]
    public void Neither_an_Ask_nor_a_circuit_that_is_forced_closed_is_limited()
    {
        Start(Two);
        Fill();
        _ = A.Circuits.GetActor("b").Ask<string>("question");
        Pass(1);
        A.Circuits.ForceClose("b");

        Assert.Equal(("question", 10), (B.Received.Messages.Single(), Fill()));
    }

    [Fact]
    public void A_new_limit_counts_the_calls_that_already_wait()
    {
        Start(Two, nodes: "a");

        Assert.Equal([2, 3, 0, 10], new int?[] { 2, 5, 1, null }.Select(limit =>
        {
            A.Circuits.UpdateSettings(A.Circuits.Settings.Default with { MaxConcurrentCalls = limit });
            return Fill();
        }).ToList());
    }

    [Fact]
    public void A_call_without_an_end_takes_no_place()
    {
        Start(Two, nodes: "a");
        var endless = new CallOptions<int> { Timeout = TimeSpan.MaxValue };

        Assert.All(Enumerable.Range(0, 5), _ => Assert.False(Begin(60, endless).AsTask().IsCompleted));

        Assert.Equal(2, Fill());
    }

    [Fact]
    public async Task Answers_and_cancellations_that_race_on_many_threads_neither_lose_nor_add_a_place()
    {
        Start(Two, nodes: "a");
        Answer(1);

        await Parallel.ForAsync(0, 20_000, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, _) =>
        {
            using var caller = new CancellationTokenSource();
            var cancelling = i % 2 == 0 ? Task.Run(caller.Cancel, CancellationToken.None) : Task.CompletedTask;
            await A.Circuits.TryExecuteAsync("b", async _ => await Task.Yield(), caller.Token);
            await cancelling;
        });

        await Await.ThatAsync(() => CountFreePlaces() >= 2, "the last operations have ended");
        Assert.Equal(2, Fill());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_cancelled_call_keeps_its_place_until_its_operation_ends_or_times_out(bool isCancelledInside)
    {
        Start(Two + "creto.circuit-breaker.call-timeout = 100s", nodes: "a");
        TaskCompletionSource<int>[] operations = [new(), new()];
        foreach (var operation in operations)
        {
            using var caller = new CancellationTokenSource();
            var call = A.Circuits.ExecuteAsync("b", _ => Run(operation, caller), caller.Token, AtOnce);
            caller.Cancel();
            Assert.True(call.IsCanceled);
        }

        Pass(99);
        Assert.Equal(0, CountFreePlaces());
        Complete(operations[0]);
        Assert.Equal(1, CountFreePlaces());
        Pass(2);
        Assert.Equal(2, CountFreePlaces());
        Complete(operations[1]);
        Assert.Equal((2, 0), (CountFreePlaces(), A.Circuits.GetStats("b").Failures));

        Task<int> Run(TaskCompletionSource<int> operation, CancellationTokenSource caller)
        {
            if (isCancelledInside)
                caller.Cancel();
            return operation.Task;
        }

        // A timer has no synchronization context, so the continuations of the operation run at once.
        void Complete(TaskCompletionSource<int> operation)
        {
            A.Time.CreateTimer(_ => operation.SetResult(1), null, Ms(1), Timeout.InfiniteTimeSpan);
            Pass(0.01);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_health_check_whose_own_call_is_over_the_limit_says_nothing_about_the_peer(bool throws)
    {
        Start(Two + "creto.circuit-breaker.call-timeout = 100s", nodes: "a");
        Fill();
        var checks = 0;
        A.Circuits.SetHealthCheck("b", async token =>
        {
            checks++;
            var result = await A.Circuits.TryExecuteAsync("b", _ => Task.CompletedTask, token);
            return result.Succeeded || (throws ? throw new IOException("refused") : false);
        });

        Pass(20);

        Assert.InRange(checks, 10, int.MaxValue);
        Assert.Equal(0, A.Circuits.GetStats("b").Failures);
        Assert.Single(A.Warnings, line => line.Contains("says nothing about that peer", StringComparison.Ordinal));
    }

    private int CountFreePlaces()
    {
        List<Permit> permits = [];
        while (permits.Count < 10 && A.Circuits.TryAcquire("b", out var permit))
            permits.Add(permit);
        permits.ForEach(permit => A.Circuits.Complete(permit, Outcome.Neutral));
        return permits.Count;
    }

    // Starts ten calls that hang, and returns how many were admitted.
    private int Fill(string peer = "b") =>
        Enumerable.Range(0, 10).Count(_ => !Begin(Never, peer: peer).AsTask().IsCompleted);
}
