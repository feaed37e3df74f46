using System.Diagnostics;
using System.Reflection;
using Akka.Actor;
using Akka.Actor.Dsl;
using CretoAkka.Core.Circuits;
using CretoAkka.Testing;

namespace CretoAkka.RuntimeAsync.Tests;

/// <summary>The callers and their operations are compiled with runtime async, as all of this project is.</summary>
public sealed class CallerTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly TaskCompletionSource<int> _answer = new();

    public CallerTests()
    {
        _network.Start("a");
        _network.Start("b", replica: _ => Props.Create(() => new Echo()));
        _network.Introduce();
        _network.Pass(Seconds(3));
    }

    private VirtualNode A => _network.Nodes["a"];

    private CircuitState State => A.Circuits.GetState("b");

    public void Dispose() => _network.Dispose();

    [Fact]
    public void The_caller_is_no_state_machine() => Assert.True(
        ((Delegate)TraceAsync).Method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async));

    [Fact]
    public async Task A_caller_gets_a_result_and_keeps_its_trace()
    {
        var before = A.Circuits.GetStats("b").Successes;
        var end = Call();

        _answer.SetResult(7);

        Assert.Equal("7 in caller", await end);
        Assert.Equal(before + 1, A.Circuits.GetStats("b").Successes);
    }

    [Fact]
    public async Task Failures_reach_the_caller_and_open_the_circuit()
    {
        for (var i = 0; i < 5; i++)
        {
            var answer = new TaskCompletionSource<int>();
            var end = TraceAsync(() => A.Circuits.ExecuteAsync("b", _ => answer.Task));
            answer.SetException(new IOException());
            Assert.Equal("IOException in caller", await end);
        }

        Assert.Equal("CircuitOpenException in caller", await Call());
    }

    [Fact]
    public async Task A_hung_call_times_out()
    {
        var end = Call();

        _network.Pass(Seconds(10.2));

        Assert.Equal("CircuitTimeoutException in caller", await end);
    }

    [Fact]
    public async Task A_cancelled_call_is_no_failure()
    {
        using var cancellation = new CancellationTokenSource();
        var end = Call(cancellation.Token);

        await cancellation.CancelAsync();

        Assert.EndsWith("CanceledException in caller", await end, StringComparison.Ordinal);
        Assert.Equal((0, CircuitState.Closed), (A.Circuits.GetStats("b").Failures, State));
    }

    [Fact]
    public async Task An_open_circuit_refuses_a_direct_ask()
    {
        _network.Wire("a", "b").IsCut = true;
        _network.PassUntil(() => State == CircuitState.Open, Seconds(5));

        var end = TraceAsync(() => new(A.Circuits.GetActor("b").Ask<int>("request")));
        _network.Settle();

        Assert.Equal("CircuitOpenException in caller", await end);
    }

    // With runtime async, each of these awaits continues by way of a pool thread, for which Pass does not wait.
    [Fact]
    public async Task An_actor_that_awaits_in_a_loop_gets_all_replies_in_order()
    {
        var replies = A.System.ActorOf(actor => actor.ReceiveAsync<string>(async (_, context) =>
        {
            var (asker, numbers) = (context.Sender, new List<int>());
            for (var i = 0; i < 20; i++)
                numbers.Add(await A.Circuits.GetActor("b").Ask<int>(i));
            asker.Tell(numbers);
        })).Ask<List<int>>("start");

        await Await.ThatAsync(
            () =>
            {
                _network.Pass(Seconds(0.01));
                return replies.IsCompleted;
            },
            "the actor has all replies");

        Assert.Equal(Enumerable.Range(0, 20), await replies);
    }

    private Task<string> Call(CancellationToken cancellation = default) => TraceAsync(
        () => A.Circuits.ExecuteAsync("b", async token => await _answer.Task.WaitAsync(token), cancellation));

    private static async Task<string> TraceAsync(Func<ValueTask<int>> call)
    {
        using var activity = new Activity("caller").Start();
        try
        {
            return $"{await call()} in {Activity.Current?.OperationName}";
        }
        catch (Exception e)
        {
            return $"{e.GetType().Name} in {Activity.Current?.OperationName}";
        }
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<int>(number => Sender.Tell(number));
    }
}
