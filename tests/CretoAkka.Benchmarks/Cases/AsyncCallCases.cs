using CretoAkka.Benchmarks.Ratios;
using Polly;
using AkkaBreaker = Akka.Pattern.CircuitBreaker;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures the overhead of a call whose operation completes asynchronously.</summary>
internal sealed class AsyncCallCases(MeasuredNode node)
{
    private readonly PeerCircuits _circuits = node.Circuits;
    private readonly PeerId _peer = MeasuredNode.Peer(501);
    private readonly ResiliencePipeline _polly = PollyPeer.Closed();
    private readonly CallCount _count = new(node.Circuits);
    private readonly CancellationTokenSource _caller = new();
    private readonly AkkaBreaker _akka =
        new(node.System.Scheduler, 5, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30));

    public IEnumerable<Comparison> All()
    {
        var bare = OnOneThread("the operation alone", Bare);
        var ours = OnOneThread("PeerCircuits.ExecuteAsync", times => Ours(times, default));
        yield return new Comparison(
            "async-call/polly", "added to an operation that yields", ours,
            OnOneThread("Polly breaker + timeout", times => PollyCalls(times, default)), 0.068)
        {
            Bare = bare,
            Bound = Comparison.Cheaper,
            BytesBound = Operations.TokenBytes,
            Check = CheckCounts,
        };
        yield return new Comparison(
            "async-call/cancellable", "the same, the caller can cancel",
            OnOneThread("PeerCircuits.ExecuteAsync", times => Ours(times, _caller.Token)),
            OnOneThread("Polly breaker + timeout", times => PollyCalls(times, _caller.Token)), 0.1)
        {
            Bare = bare,
            Bound = Comparison.Cheaper,
            Check = CheckCounts,
        };
        yield return new Comparison(
            "async-call/akka", "added to an operation that yields", ours,
            OnOneThread("Akka.Pattern.CircuitBreaker", AkkaCalls), null)
        {
            Bare = bare,
        };
    }

    private static Workload OnOneThread(string name, Func<int, Task> loop) =>
        Workload.Sync(name, times => SingleThreadLoop.Run(() => loop(times)));

    private static async Task Bare(int times)
    {
        for (var i = 0; i < times; i++)
            await Operations.YieldToLoop(i, default);
    }

    private async Task Ours(int times, CancellationToken caller)
    {
        for (var i = 0; i < times; i++)
            await _circuits.ExecuteAsync(_peer, Operations.YieldToLoop, i, caller);
        _count.Add(_peer, times);
    }

    private Task<string?> CheckCounts() => Task.FromResult(_count.Difference());

    private async Task PollyCalls(int times, CancellationToken caller)
    {
        for (var i = 0; i < times; i++)
            await _polly.ExecuteAsync(static (s, ct) => Operations.YieldToLoop(s, ct), i, caller);
    }

    private async Task AkkaCalls(int times)
    {
        for (var i = 0; i < times; i++)
            await _akka.WithCircuitBreaker(i, static (s, ct) => Operations.YieldToLoop(s, ct).AsTask());
    }
}
