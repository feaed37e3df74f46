using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>Each test runs a caller that is a state machine, or one that is compiled with runtime async.</summary>
public sealed class RuntimeAsyncTests : TwoNodes
{
    private readonly TaskCompletionSource<int> _answer = new();

    public RuntimeAsyncTests() => Start();

    private delegate Task<string> Caller(Func<ValueTask<int>> call);

    public static TheoryData<bool> BothKinds => [false, true];

    [Theory]
    [MemberData(nameof(BothKinds))]
    public async Task A_caller_gets_a_result_and_keeps_its_trace(bool isRuntimeAsync)
    {
        var before = A.Circuits.GetStats("b").Successes;
        var end = Call(isRuntimeAsync);

        _answer.SetResult(7);

        Assert.Equal("7 in caller", await end);
        Assert.Equal(before + 1, A.Circuits.GetStats("b").Successes);
    }

    [Theory]
    [MemberData(nameof(BothKinds))]
    public async Task Failures_reach_the_caller_and_open_the_circuit(bool isRuntimeAsync)
    {
        for (var i = 0; i < 5; i++)
        {
            var answer = new TaskCompletionSource<int>();
            var end = CallerOf(isRuntimeAsync)(() => A.Circuits.ExecuteAsync("b", _ => answer.Task));
            answer.SetException(new IOException());
            Assert.Equal("IOException in caller", await end);
        }

        Assert.Equal("CircuitOpenException in caller", await Call(isRuntimeAsync));
    }

    [Theory]
    [MemberData(nameof(BothKinds))]
    public async Task A_hung_call_times_out(bool isRuntimeAsync)
    {
        var end = Call(isRuntimeAsync);

        Pass(10.2);

        Assert.Equal("CircuitTimeoutException in caller", await end);
    }

    [Theory]
    [MemberData(nameof(BothKinds))]
    public async Task A_cancelled_call_is_no_failure(bool isRuntimeAsync)
    {
        using var cancellation = new CancellationTokenSource();
        var end = Call(isRuntimeAsync, cancellation.Token);

        await cancellation.CancelAsync();

        Assert.EndsWith("CanceledException in caller", await end, StringComparison.Ordinal);
        Assert.Equal((0, CircuitState.Closed), (A.Circuits.GetStats("b").Failures, State));
    }

    [Theory]
    [MemberData(nameof(BothKinds))]
    public async Task An_open_circuit_refuses_a_direct_ask(bool isRuntimeAsync)
    {
        CutUntilOpen();

        var end = CallerOf(isRuntimeAsync)(() => new(A.Circuits.GetActor("b").Ask<int>("request")));
        Network.Settle();

        Assert.Equal("CircuitOpenException in caller", await end);
    }

    private Task<string> Call(bool isRuntimeAsync, CancellationToken cancellation = default) =>
        CallerOf(isRuntimeAsync)(() => A.Circuits.ExecuteAsync(
            "b", token => isRuntimeAsync ? AnswerAsync(token) : new(_answer.Task.WaitAsync(token)), cancellation));

    private static Caller CallerOf(bool isRuntimeAsync)
    {
        Caller caller = isRuntimeAsync ? CallByRuntimeAsync : CallByStateMachineAsync;
        Assert.Equal(isRuntimeAsync, caller.Method.MethodImplementationFlags.HasFlag(MethodImplAttributes.Async));
        return caller;
    }

    [RuntimeAsyncMethodGeneration(true)]
    private async ValueTask<int> AnswerAsync(CancellationToken token) => await _answer.Task.WaitAsync(token);

    [RuntimeAsyncMethodGeneration(true)]
    private static async Task<string> CallByRuntimeAsync(Func<ValueTask<int>> call)
    {
        using var activity = new Activity("caller").Start();
        try
        {
            return Describe(await call());
        }
        catch (Exception e)
        {
            return Describe(e.GetType().Name);
        }
    }

    private static async Task<string> CallByStateMachineAsync(Func<ValueTask<int>> call)
    {
        using var activity = new Activity("caller").Start();
        try
        {
            return Describe(await call());
        }
        catch (Exception e)
        {
            return Describe(e.GetType().Name);
        }
    }

    private static string Describe(object outcome) => $"{outcome} in {Activity.Current?.OperationName}";
}
