using Akka.Pattern;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;
using Polly;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>The recipes of migration.md, each beside the real breaker that it replaces.</summary>
public sealed class RecipeTests : TwoNodes
{
    private const string Page = "docs/migration.md";
    private const string ForAkka = "maxFailures";
    private const string ForPolly = "FailureRatio";

    // No timeout or open period is a multiple of this, so no call comes at the very moment of a transition.
    private const double Interval = 0.107;

    private delegate Task Breaker(Func<CancellationToken, Task> operation);

    // A script has one letter for each call: the peer succeeds, errs, hangs, or throws a cancellation.
    public static TheoryData<string, int, bool> AkkaFaults =>
        new() { { "eeees", 60, false }, { "eeeees", 60, true }, { "e", 300, true }, { "h", 300, true } };

    public static TheoryData<string, int, bool> PollyFaults =>
        new() { { "ssssssssssssssseeeeee", 30, false }, { "eees", 80, true }, { "e", 300, true }, { "h", 300, true } };

    [Theory]
    [MemberData(nameof(AkkaFaults))]
    public async Task The_recipe_refuses_the_same_calls_as_the_breaker_of_Akka(string fault, int times, bool opens)
    {
        Start(settings: Recipe(ForAkka), nodes: "a");
        var script = Repeat("s", 30) + Repeat(fault, times) + Repeat("s", 150);

        AssertSame(await OneByOne(Akka(), script), await OneByOne(Ours, script), opens);
    }

    [Theory]
    [MemberData(nameof(PollyFaults))]
    public void The_recipe_refuses_the_same_calls_as_Polly(string fault, int times, bool opens)
    {
        Start(settings: Recipe(ForPolly), nodes: "a");
        var script = Repeat("s", 30) + Repeat(fault, times) + Repeat("s", 150);

        AssertSame(Steadily(Polly(), script), Steadily(Ours, script), opens);
    }

    [Fact]
    public void With_a_full_window_a_hang_opens_the_circuit_a_little_later_than_with_Polly()
    {
        Start(settings: Recipe(ForPolly), nodes: "a");
        var script = Repeat("s", 400) + Repeat("h", 200);

        var delay = Interval * (Steadily(Ours, script).IndexOf(true) - Steadily(Polly(), script).IndexOf(true));

        Assert.InRange(delay, Interval, 3);
    }

    [Theory]
    [InlineData("e", 2)]
    [InlineData("c", Interval)]
    public void Unlike_with_Polly_rare_errors_and_foreign_cancellations_open_the_circuit(string fault, double interval)
    {
        Start(settings: Recipe(ForPolly), nodes: "a");

        Assert.DoesNotContain(true, Steadily(Polly(), Repeat(fault, 25), interval));
        Assert.Equal(20, Steadily(Ours, Repeat(fault, 25), interval).IndexOf(true));
    }

    [Fact]
    public async Task Unlike_with_Polly_a_timeout_does_not_wait_and_a_refusal_has_no_inner_exception()
    {
        Start(settings: Recipe(ForPolly), nodes: "a");
        var (polly, deaf) = (Polly(), new TaskCompletionSource().Task);
        var (theirs, ours) = (polly(_ => deaf), Ours(_ => deaf));
        Steadily(polly, Repeat("e", 20));
        Steadily(Ours, Repeat("e", 20));

        await Assert.ThrowsAsync<CircuitTimeoutException>(() => ours);
        Assert.False(theirs.IsCompleted);
        Assert.IsType<IOException>((await Record.ExceptionAsync(() => polly(_ => deaf))).InnerException);
        Assert.Null((await Assert.ThrowsAsync<CircuitOpenException>(() => Ours(_ => deaf))).InnerException);
    }

    [Fact]
    public async Task With_the_option_of_the_recipe_a_timeout_waits_for_a_late_result_as_with_Polly()
    {
        Start(settings: Recipe(ForPolly), nodes: "a");
        var deaf = new TaskCompletionSource();
        var ours = A.Circuits.ExecuteAsync("store", _ => deaf.Task, options: new() { WaitsForOperation = true });
        Task[] calls = [Polly()(_ => deaf.Task), ours.AsTask()];

        Pass(3);
        Assert.All(calls, call => Assert.False(call.IsCompleted));
        deaf.SetResult();

        await Task.WhenAll(calls);
        Assert.Contains("WaitsForOperation = true", WorkingCopy.Read(Page), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unlike_with_Akka_the_back_off_survives_a_short_closing()
    {
        Start(settings: Recipe(ForAkka, "creto.circuit-breaker.backoff.factor = 2"), nodes: "a");
        var script = Repeat("eeeee" + Repeat("s", 110), 2);

        Assert.False((await OneByOne(Akka(factor: 2), script))[^1]);
        Assert.True((await OneByOne(Ours, script))[^1]);
    }

    [Theory]
    [InlineData("call-timeout", "", 5000)]
    [InlineData(ForAkka, "", 5000)]
    [InlineData(ForPolly, "", 5000)]
    [InlineData("call-timeout", "include \"classic\"", 1000)]
    public void Only_the_profile_classic_loses_messages_in_a_restart(string recipe, string more, int delivered)
    {
        Start(settings: Recipe(recipe, more));
        B.Dispose();
        for (var i = 0; i < 100; i++, Pass(0.1))
            Send(50 * i, 50);

        Network.Start("b");
        Drain();

        Assert.Equal(delivered, Numbers.Count());
    }

    private static CretoSettings Recipe(string word, string more = "")
    {
        var recipe = Pages.FencesOf(Page)
            .First(fence => fence.Text.Contains(word, StringComparison.Ordinal));
        return CretoConfiguration.Reference.WithText($"{recipe.Text}\n{more}", Page).ToSettings();
    }

    private static string Repeat(string letters, int times) => string.Concat(Enumerable.Repeat(letters, times));

    private static void AssertSame(List<bool> theirs, List<bool> ours, bool opens)
    {
        Assert.Equal(theirs, ours);
        Assert.Equal((opens, false), (ours.Contains(true), ours[^1]));
    }

    private static Task Act(char letter, CancellationToken token) => letter switch
    {
        's' => Task.CompletedTask,
        'e' => Task.FromException(new IOException()),
        'c' => Task.FromException(new OperationCanceledException()),
        _ => new TaskCompletionSource().Task.WaitAsync(token),
    };

    private Task Ours(Func<CancellationToken, Task> operation) => A.Circuits.ExecuteAsync("store", operation).AsTask();

    // Akka's open period follows the virtual scheduler, but its timeout runs in real time. So that timeout is short.
    private Breaker Akka(double factor = 1) =>
        new CircuitBreaker(A.System.Scheduler, 5, Ms(1), Seconds(10), Seconds(300), factor).WithCircuitBreaker;

    private Breaker Polly()
    {
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = A.Time }
            .AddCircuitBreaker(new() { FailureRatio = 0.5, MinimumThroughput = 20 }).AddTimeout(Seconds(2)).Build();
        return operation => pipeline.ExecuteAsync(token => new ValueTask(operation(token))).AsTask();
    }

    // Returns for each call whether it was refused. The calls overlap if the peer hangs.
    private List<bool> Steadily(Breaker breaker, string script, double interval = Interval) =>
    [
        .. script.Select(letter =>
        {
            Task? started = null;
            _ = breaker(token => started = Act(letter, token));
            Pass(interval);
            return started is null;
        }),
    ];

    // The same, but each call waits for the one before it. A hung call lets its timeout pass in virtual time.
    private async Task<List<bool>> OneByOne(Breaker breaker, string script)
    {
        List<bool> refusals = [];
        foreach (var letter in script)
        {
            Task? started = null;
            await Record.ExceptionAsync(() => breaker(token =>
            {
                Pass(letter == 'h' ? 2.01 : 0);
                return started = Act(letter, token);
            }));
            refusals.Add(started is null);
            Pass(Interval);
        }
        return refusals;
    }
}
