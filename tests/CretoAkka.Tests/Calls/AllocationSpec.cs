using System.Diagnostics.CodeAnalysis;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Diagnostics;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Calls;

/// <summary>The allocations of a call after warm-up: only its token source.</summary>
/// <remarks>
/// Allocations are counted per thread, so other tests do not interfere. One thread runs all continuations of an
/// asynchronous operation. The tests take the minimum of several runs, because the runtime sometimes allocates too, for
/// example when it recompiles a method.
/// </remarks>
[SuppressMessage("Reliability", "CA2012", Justification = "The tests inspect calls without awaiting them.")]
[SuppressMessage("Usage", "xUnit1031", Justification = "The same as for CA2012.")]
public class AllocationSpec : CircuitTestKit
{
    private const int Times = 200;
    private const int Runs = 20;

    // The bytes for a new circuit value and the object that publishes it. For comparison, throwing an exception
    // allocates about 2,000 bytes, and inspecting one about 400.
    private const int NextCircuit = 176;

    private static readonly PeerId Node2 = "node-2";

    private static readonly long Tokens = Least(() =>
    {
        for (var i = 0; i < Times; i++)
            GC.KeepAlive(new CancellationTokenSource());
    });

    [Fact]
    public void A_call_that_completes_at_once_allocates_only_its_token() => Assert.Equal(Tokens, Least(() =>
    {
        for (var i = 0; i < Times; i++)
            Assert.True(
                Circuits.ExecuteAsync(Node2, static (s, _) => new ValueTask<int>(s), i).IsCompletedSuccessfully);
    }));

    [Fact]
    public void A_call_allocates_only_its_token_even_with_a_latency_listener()
    {
        var heard = 0;
        using var listener = new MeterListener
        {
            InstrumentPublished = (instrument, to) =>
            {
                if (instrument is { Meter.Name: CircuitTelemetry.Name, Name: "circuit_breaker.latency" })
                    to.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>((_, _, _, _) => heard++);
        listener.Start();
        Assert.Equal(Tokens, Least(() =>
        {
            for (var i = 0; i < Times; i++)
                Assert.True(Circuits.TryExecuteAsync(Node2, static _ => new ValueTask<int>(1)).Result.Succeeded);
        }));
        Assert.True(heard >= Times * Runs);
    }

    [Fact]
    public void A_call_without_a_result_allocates_only_its_token() => Assert.Equal(Tokens, Least(() =>
    {
        for (var i = 0; i < Times; i++)
            Assert.True(Circuits.ExecuteAsync(Node2, static (_, _) => default(ValueTask), i).IsCompletedSuccessfully);
    }));

    [Fact]
    public void A_call_whose_caller_can_cancel_allocates_only_its_token()
    {
        using var caller = new CancellationTokenSource();
        Assert.Equal(Tokens, Least(() =>
        {
            for (var i = 0; i < Times; i++)
            {
                Assert.True(Circuits.ExecuteAsync(
                    Node2, static (s, _) => new ValueTask<int>(s), i, caller.Token).IsCompletedSuccessfully);
            }
        }));
    }

    [Fact]
    public void A_permit_and_its_completion_allocate_nothing() => Assert.Equal(0, Least(() =>
    {
        for (var i = 0; i < Times; i++)
        {
            Assert.True(Circuits.TryAcquire(Node2, out var permit));
            Assert.True(Circuits.Complete(permit, Outcome.Success) == CompletionReply.Recorded);
        }
    }));

    [Fact]
    public void A_refusal_returned_as_a_value_allocates_nothing()
    {
        Fail(Node2, 3);
        Assert.Equal(0, Least(() =>
        {
            for (var i = 0; i < Times; i++)
            {
                var call = Circuits.TryExecuteAsync(Node2, static (s, _) => new ValueTask<int>(s), i);
                Assert.True(call.Result.Rejection is { State: CircuitState.Open });
                Assert.False(Circuits.TryExecuteAsync(Node2, static _ => new ValueTask<int>(1)).Result.Succeeded);
                Assert.False(Circuits.TryAcquire(Node2, out _));
            }
        }));
    }

    [Fact]
    public void A_failure_allocates_the_next_circuit_value_and_its_exception_is_not_inspected()
    {
        var failed = Task.FromException<int>(new TimeoutException());
        Circuits.AddPeer(Node2);
        Circuits.UpdateSettings(Node2, Unbreakable());

        var ours = Least(() =>
        {
            for (var i = 0; i < Times; i++)
                Assert.True(Circuits.ExecuteAsync(Node2, static (s, _) => new ValueTask<int>(s), failed).IsFaulted);
        });
        Assert.InRange((ours - Tokens) / Times, 1, NextCircuit);
    }

    [Fact]
    public void A_success_that_is_reported_allocates_nothing() => Assert.Equal(0, Least(() =>
    {
        for (var i = 0; i < Times; i++)
            Assert.True(Circuits.RecordSuccess(Node2) == CompletionReply.Recorded);
    }));

    [Fact]
    public void An_asynchronous_operation_allocates_only_its_token_more_than_without_the_circuit()
    {
        // Under the test's synchronization context, continuations would run on other threads.
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            var turns = new Turns();
            var bare = Many(times => turns.Finish(Bare(turns, times)));
            Assert.InRange(bare, Times, long.MaxValue); // Each operation really suspends, and allocates its state.
            Assert.Equal(bare + Tokens, Many(times => turns.Finish(Called(turns, times))));
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }
    }

    private PeerSettings Unbreakable()
    {
        var settings = Circuits.GetSettings(Node2);
        return settings with { Circuit = settings.Circuit with { FailureThreshold = Times * (Runs + 1) } };
    }

    // Excludes the one-time cost of the loop around the operations.
    private static long Many(Action<int> act) => Least(() => act(Times + 1)) - Least(() => act(1));

    private static async Task Bare(Turns turns, int times)
    {
        for (var i = 0; i < times; i++)
            await Operation(turns, default);
    }

    private async Task Called(Turns turns, int times)
    {
        for (var i = 0; i < times; i++)
            await Circuits.ExecuteAsync(Node2, Operation, turns);
    }

    private static async ValueTask<int> Operation(Turns turns, CancellationToken _)
    {
        await turns;
        return 1;
    }

    private static long Least(Action act)
    {
        var least = long.MaxValue;
        for (var run = 0; run < Runs; run++)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            act();
            least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
        }
        return least;
    }

    /// <summary>An awaitable that queues its continuations. The thread that calls Finish runs them in order.</summary>
    private sealed class Turns : INotifyCompletion
    {
        private readonly Queue<Action> _waiting = new();

        public bool IsCompleted => false;

        public Turns GetAwaiter() => this;

        public void OnCompleted(Action continuation) => _waiting.Enqueue(continuation);

        public void GetResult()
        {
        }

        public void Finish(Task task)
        {
            while (!task.IsCompleted)
                _waiting.Dequeue()();
            Assert.True(task.IsCompletedSuccessfully);
        }
    }
}
