using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>Other overloads for protected calls, and their results.</summary>
public class CallResultSpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    public async Task Outcomes_can_be_had_without_exceptions()
    {
        Assert.Equal((true, 5), Shown(await Circuits.TryExecuteAsync(Node2, _ => ValueTask.FromResult(5))));
        var failed = await Circuits.TryExecuteAsync(Node2, ValueTask<int> (_) => throw new FormatException("x"));
        Assert.IsType<FormatException>(failed.Error);
        Fail(Node2, 3);
        var refused = await Circuits.TryExecuteAsync(Node2, _ => ValueTask.FromResult(5));
        Assert.Equal((false, CircuitState.Open), (refused.Succeeded, refused.Rejection?.State));

        static (bool, int) Shown(CallResult<int> result) => (result.Succeeded, result.Value);
    }

    [Fact]
    public async Task A_refusal_can_be_answered_by_a_fallback()
    {
        Fail(Node2, 3);
        var asked = new List<CircuitRejection>();
        var number = new CallOptions<int>
        {
            FallbackResult = (r, _) => { asked.Add(r); return ValueTask.FromResult(-1); },
        };
        var nothing = new CallOptions { Fallback = (r, _) => { asked.Add(r); return ValueTask.CompletedTask; } };
        Assert.Equal(-1, await Circuits.ExecuteAsync(Node2, _ => ValueTask.FromResult(5), default, number));
        await Circuits.ExecuteAsync(Node2, _ => ValueTask.CompletedTask, default, nothing);
        Assert.Equal([CircuitState.Open, CircuitState.Open], asked.Select(r => r.State));
    }

    [Fact]
    public async Task Every_way_to_call_takes_tasks_and_value_tasks_with_and_without_a_result()
    {
        var (peer, five) = (Circuits.For(Node2), Task.FromResult(5));

        Assert.Equal(5, (await Circuits.TryExecuteAsync(Node2, _ => five)).Value);
        Assert.Equal(5, (await Circuits.TryExecuteAsync(Node2, async _ => await five)).Value);
        Assert.Equal(5, (await Circuits.TryExecuteAsync(Node2, static (task, _) => task, five)).Value);
        Assert.True((await Circuits.TryExecuteAsync(Node2, _ => ValueTask.CompletedTask)).Succeeded);
        Assert.True((await Circuits.TryExecuteAsync(Node2, async _ => await Task.Yield())).Succeeded);
        Assert.True((await Circuits.TryExecuteAsync(Node2, static (task, _) => new ValueTask(task), five)).Succeeded);
        Assert.True((await Circuits.TryExecuteAsync(Node2, static (task, _) => task, Task.CompletedTask)).Succeeded);
        Assert.Equal((5, 5), (await peer.ExecuteAsync(_ => five), await peer.ExecuteAsync(async _ => await five)));
        await peer.ExecuteAsync(_ => Task.CompletedTask);
        Assert.IsType<IOException>(
            (await Circuits.TryExecuteAsync(Node2, _ => Task.FromException(new IOException()))).Error);
        peer.ForceOpen();
        Assert.NotNull((await Circuits.TryExecuteAsync(Node2, _ => Task.CompletedTask)).Rejection);

        Assert.Equal((10, 1), (peer.Stats.Successes, peer.Stats.Failures));
    }

    [Fact]
    public async Task A_handle_uses_the_same_circuit_as_its_peer()
    {
        var circuit = Circuits.For(Node2);
        Assert.Equal(3, await circuit.ExecuteAsync(_ => ValueTask.FromResult(3)));
        Fail(Node2, 3);
        Assert.Equal((CircuitState.Open, 1L), (circuit.State, circuit.Stats.Successes));
    }

    [Fact]
    public async Task A_call_that_is_already_cancelled_returns_an_error_and_does_not_run()
    {
        var (cancelled, runs) = (new CancellationToken(canceled: true), 0);

        var result = await Circuits.TryExecuteAsync(Node2, _ => ValueTask.FromResult(++runs), cancelled);

        Assert.Equal(cancelled, Assert.IsType<OperationCanceledException>(result.Error).CancellationToken);
        Assert.Equal(0, runs);
    }

    [Fact]
    public async Task A_call_beyond_the_limit_on_peers_returns_an_error()
    {
        for (var i = 0; i < Circuits.Settings.MaxPeers; i++)
            Circuits.AddPeer($"other-{i}");

        var result = await Circuits.TryExecuteAsync(Node2, _ => ValueTask.FromResult(5));

        Assert.IsType<PeerLimitException>(result.Error);
    }

    [Fact]
    public async Task A_fallback_that_throws_fails_the_task_of_the_call()
    {
        Fail(Node2, 3);
        var options = new CallOptions<int> { FallbackResult = (_, _) => throw new IOException() };

        var call = Circuits.ExecuteAsync(Node2, _ => ValueTask.FromResult(5), default, options).AsTask();

        await Assert.ThrowsAsync<IOException>(() => call);
    }

    [Fact]
    public async Task A_call_without_a_result_passes_its_failure_to_the_caller_and_the_circuit()
    {
        var (peer, failed) = (Circuits.For(Node2), Task.FromException(new IOException()));

        await Assert.ThrowsAsync<IOException>(() => peer.ExecuteAsync(_ => new ValueTask(failed)).AsTask());
        await Assert.ThrowsAsync<IOException>(
            () => Circuits.ExecuteAsync(Node2, static (task, _) => task, failed).AsTask());

        Assert.Equal(2, peer.Stats.Failures);
    }

    [Fact]
    public void A_permit_equals_its_copy_and_no_other_permit()
    {
        Assert.True(Circuits.TryAcquire(Node2, out var first));
        Assert.True(Circuits.TryAcquire(Node2, out var concurrent));
        Circuits.Complete(first, Outcome.Success);
        Assert.True(Circuits.TryAcquire(Node2, out var later));
        Permit[] permits = [first, concurrent, later, first];

        Assert.Equal([true, false, false, true], permits.Select(permit => permit == first));
        Assert.Equal([false, true, true, false], permits.Select(permit => permit != first));
        Assert.Equal(3, permits.Cast<object>().Distinct().Count());
    }
}
