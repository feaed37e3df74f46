using System.Diagnostics;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Core.Circuits;
using Polly;
using AkkaBreaker = Akka.Pattern.CircuitBreaker;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Calls through a closed circuit whose operation completes at once. The caller passes a token that can be
/// cancelled, to every breaker that takes one.
/// </summary>
internal sealed class CallCases(MeasuredNode node)
{
    private readonly PeerCircuits _circuits = node.Circuits;
    private readonly PeerId _peer = MeasuredNode.Peer(500);
    private readonly PeerId _timed = MeasuredNode.Peer(501);
    private readonly ResiliencePipeline _polly = PollyPeer.Closed();
    private readonly NaiveBreaker _naive = new(threshold: 5);
    private readonly AkkaBreaker _akka =
        new(node.System.Scheduler, 5, TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30));

    private readonly CancellationTokenSource _caller = new();
    private readonly CallCount _count = new(node.Circuits);
    private TimeSpan _longest;

    public IEnumerable<Comparison> All()
    {
        const string What = "call with a token, operation completes at once";
        const string Timed = "the same, with each call timed";
        var ours = Workload.Sync("PeerCircuits.ExecuteAsync", times => Ours(_peer, times));
        var akka = Workload.Sync("Akka.Pattern.CircuitBreaker", AkkaCalls);
        var naive = Workload.Sync("a lock and a count", Naive);
        yield return new Comparison("call/polly", What, ours, Polly, 0.21)
        {
            Bound = Comparison.Cheaper,
            BytesBound = Operations.TokenBytes,
            Check = CheckCountsAndTimeout,
        };
        yield return new Comparison("call/akka", What, ours, akka, 1.67) { BytesBound = Operations.TokenBytes };
        yield return new Comparison("call/lock", What, ours, naive, 3.56) { SharesRounds = true };
        yield return WithLimit();

        // A rule for slow calls makes the circuit time each call, as metrics do.
        var settings = _circuits.GetSettings(_timed);
        var rule = new SlowCallRule(TimeSpan.FromDays(1), new FailureRateRule(1, 100, 100, Span: null));
        _circuits.UpdateSettings(_timed, settings with { SlowCalls = rule });
        var timed = Workload.Sync("PeerCircuits.ExecuteAsync", times => Ours(_timed, times));
        yield return new Comparison(
            "call/timed-akka", Timed, timed,
            Workload.Sync("Akka.Pattern.CircuitBreaker and two readings of the clock", AkkaTimed), 1.31)
        {
            BytesBound = Operations.TokenBytes,
        };
        yield return new Comparison(
            "call/timed-lock", Timed, timed,
            Workload.Sync("a lock, a count and two readings of the clock", NaiveTimed), 1.86)
        {
            SharesRounds = true,
        };
        yield return new Comparison("call/timed-plain-akka", Timed, timed, akka, 2.55) { SharesRounds = true };
        yield return new Comparison("call/timed-plain-lock", Timed, timed, naive, 6.2) { SharesRounds = true };
    }

    public Workload Polly => Workload.Sync("Polly breaker + timeout", times => PollyCalls(_polly, times));

    private Comparison WithLimit()
    {
        const int Limit = 16;
        var (peer, polly) = (MeasuredNode.Peer(502), PollyPeer.Limited(Limit));
        _circuits.UpdateSettings(peer, _circuits.GetSettings(peer) with { MaxConcurrentCalls = Limit });
        return new(
            "call/limited-polly", "the same, with a limit on concurrent calls",
            Workload.Sync("PeerCircuits.ExecuteAsync", times => Ours(peer, times)),
            Workload.Sync("Polly limiter + breaker + timeout", times => PollyCalls(polly, times)), 0.22)
        {
            Bound = Comparison.Cheaper,
            BytesBound = Operations.TokenBytes,
        };
    }

    private void Ours(PeerId peer, int times)
    {
        var token = _caller.Token;
        for (var i = 0; i < times; i++)
            Operations.Result(_circuits.ExecuteAsync(peer, static (s, ct) => Operations.Immediate(s, ct), i, token));
        _count.Add(peer, times);
    }

    private void PollyCalls(ResiliencePipeline polly, int times)
    {
        var token = _caller.Token;
        for (var i = 0; i < times; i++)
            Operations.Result(polly.ExecuteAsync(static (s, ct) => Operations.Immediate(s, ct), i, token));
    }

    private void AkkaCalls(int times)
    {
        for (var i = 0; i < times; i++)
            _akka.WithCircuitBreaker(i, static (s, _) => Task.FromResult(s)).GetAwaiter().GetResult();
    }

    private void Naive(int times)
    {
        for (var i = 0; i < times; i++)
            Operations.Result(_naive.ExecuteAsync(static (s, ct) => Operations.Immediate(s, ct), i));
    }

    private void AkkaTimed(int times)
    {
        for (var i = 0; i < times; i++)
        {
            var started = Stopwatch.GetTimestamp();
            _akka.WithCircuitBreaker(i, static (s, _) => Task.FromResult(s)).GetAwaiter().GetResult();
            RecordDuration(Stopwatch.GetElapsedTime(started));
        }
    }

    private void NaiveTimed(int times)
    {
        for (var i = 0; i < times; i++)
        {
            var started = Stopwatch.GetTimestamp();
            Operations.Result(_naive.ExecuteAsync(static (s, ct) => Operations.Immediate(s, ct), i));
            RecordDuration(Stopwatch.GetElapsedTime(started));
        }
    }

    private void RecordDuration(TimeSpan span) => _longest = span > _longest ? span : _longest;

    // The measured circuit must have counted every call, and must still time out an operation that hangs.
    private async Task<string?> CheckCountsAndTimeout()
    {
        if (_count.Difference(mayPause: false) is { } difference)
            return difference;
        try
        {
            await _circuits.ExecuteAsync(_peer, Operations.Never, 0);
            return "a hung operation ended";
        }
        catch (CircuitTimeoutException)
        {
            return null;
        }
    }
}
