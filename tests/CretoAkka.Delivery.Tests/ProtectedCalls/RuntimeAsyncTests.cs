using System.Diagnostics;
using System.Reflection;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>The callers and their operations are compiled with runtime async, as all of this project is.</summary>
public sealed class RuntimeAsyncTests : TwoNodes
{
    private readonly TaskCompletionSource<int> _answer = new();

    public RuntimeAsyncTests() => Start();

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

        Pass(10.2);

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
        CutUntilOpen();

        var end = TraceAsync(() => new(A.Circuits.GetActor("b").Ask<int>("request")));
        Network.Settle();

        Assert.Equal("CircuitOpenException in caller", await end);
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
}
