using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Measures the overhead of a call relative to a typical network operation, and with many concurrent callers.
/// </summary>
internal sealed class CallOverheadCases
{
    private const int Callers = 16;

    // Enough calls to make the cost of starting 16 threads negligible.
    private const int ManyCalls = Callers * 40_000;

    private static readonly TimeSpan Operation = TimeSpan.FromMicroseconds(150);
    private static readonly TimeSpan FailingOperation = TimeSpan.FromMicroseconds(200);

    private readonly PeerCircuits _circuits;
    private readonly CallCount _count;
    private readonly PeerId _peer = MeasuredNode.Peer(503);
    private readonly PeerId _failing = MeasuredNode.Peer(504);

    public CallOverheadCases(MeasuredNode node)
    {
        _circuits = node.Circuits;
        _count = new(_circuits);
        var settings = _circuits.GetSettings(_failing);
        _circuits.UpdateSettings(_failing, settings with
        {
            Circuit = settings.Circuit with { FailureThreshold = 1_000_000 },
            CallFailureRate = null,
        });
        for (var caller = 0; caller < Callers; caller++)
            _circuits.UpdateSettings(PeerOf(caller), WithLongTimeout(_circuits.GetSettings(PeerOf(caller))));
    }

    public IEnumerable<Comparison> All() => OfOneCaller().Concat(OfManyCallers());

    private IEnumerable<Comparison> OfOneCaller()
    {
        var bare = Workload.Sync("the operation alone", Bare);
        yield return new Comparison(
            "call-share/success", "share of 150 us, success", Workload.Sync("through a circuit", Succeed), bare, null)
        {
            Ratio = Comparison.ShareOf(Operation),
            Check = CheckCounts,
        };
        yield return new Comparison(
            "call-share/failure", "share of 200 us, failure", Workload.Sync("through a circuit", Fail),
            Workload.Sync("the operation alone", BareFailure), null)
        {
            Ratio = Comparison.ShareOf(FailingOperation),
            Check = CheckCounts,
        };
        yield return new Comparison(
            "call-share/both", "share of both", Workload.Sync("through a circuit", Both),
            Workload.Sync("the operations alone", BareBoth), null)
        {
            Ratio = Comparison.ShareOf(Operation + FailingOperation),
            Check = CheckCounts,
        };

        yield return new Comparison(
            "call-share/failure-to-success", "a call that fails", Workload.Sync("a failure", Fail),
            Workload.Sync("a success", Succeed), 2.9);
    }

    private IEnumerable<Comparison> OfManyCallers()
    {
        var one = Workload.Parallel("16 callers of one peer", Callers, times => Call(times, _ => 0));
        var each = Workload.Parallel("16 callers of 16 peers", Callers, times => Call(times, caller => caller));
        var locks = Workload.Parallel("16 callers, each with a lock and a counter", Callers, CallWithLocks);
        yield return Row("contention/one-peer", one, locks, 1.9);
        yield return Row("contention/many-peers", each, locks, 1.9);
        yield return Row("contention/one-to-many", one, each, 1.0);

        Comparison Row(string name, Workload ours, Workload theirs, double recorded) =>
            new(name, ours.Name, ours, theirs, recorded)
        {
            Times = ManyCalls,
            IsWarmedUp = true,
            Check = CheckCounts,
        };
    }

    private static PeerId PeerOf(int caller) => MeasuredNode.Peer(600 + caller);

    // When 16 threads share a few cores, a thread can be suspended for longer than the minimum timeout.
    private static PeerSettings WithLongTimeout(PeerSettings settings) => settings with
    {
        AdaptiveTimeout = settings.AdaptiveTimeout! with
        {
            MinTimeout = settings.AdaptiveTimeout.MaxTimeout,
            BaseTimeout = settings.AdaptiveTimeout.MaxTimeout,
        },
    };

    private static void Bare(int times)
    {
        for (var i = 0; i < times; i++)
            Operations.Result(Operations.Immediate(i, default));
    }

    private void Succeed(int times) => Call(times, _peer);

    private void Call(int times, PeerId peer)
    {
        for (var i = 0; i < times; i++)
            Operations.Result(_circuits.ExecuteAsync(peer, Operations.Immediate, i));
        _count.Add(peer, times);
    }

    private static void BareFailure(int times)
    {
        for (var i = 0; i < times; i++)
            Operations.Failure(Operations.Fail(i, default));
    }

    private void Fail(int times)
    {
        for (var i = 0; i < times; i++)
            Operations.Failure(_circuits.ExecuteAsync(_failing, Operations.Fail, i));
        _circuits.RecordSuccess(_failing); // A million failures in a row would open the circuit.
        _count.Add(_failing, successes: 1, failures: times);
    }

    private void Both(int times)
    {
        Succeed(times);
        Fail(times);
    }

    private static void BareBoth(int times)
    {
        Bare(times);
        BareFailure(times);
    }

    private void Call(int times, Func<int, int> peerOf) => RunConcurrently(
        times, caller => Call(times / Callers, PeerOf(peerOf(caller))));

    private static void CallWithLocks(int times) => RunConcurrently(times, _ =>
    {
        var breaker = new NaiveBreaker(threshold: 5);
        for (var i = 0; i < times / Callers; i++)
            Operations.Result(breaker.ExecuteAsync(Operations.Immediate, i));
    });

    private static void RunConcurrently(int times, Action<int> caller)
    {
        var threads = Enumerable.Range(0, Callers).Select(i => new Thread(() => caller(i))).ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
    }

    private Task<string?> CheckCounts() => Task.FromResult(_count.Difference() ?? CheckStillClosed());

    private string? CheckStillClosed() =>
        _circuits.GetState(_failing) == Core.Circuits.CircuitState.Closed ? null : "the circuit opened";
}
