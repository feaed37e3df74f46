using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>One history goes to three circuits: as calls, as permits, and as reported outcomes.</summary>
/// <remarks>
/// The histories avoid the documented differences. Only calls and permits have a deadline, earn early probes
///, are a last resort and outrank pings. So no work times out, the quorum holds, and no peer has a
/// session.
/// </remarks>
[Trait("Rule", "reports")]
[Trait("Category", "CpuBound")]
public sealed class ReportingProperties
{
    [Fact]
    public void The_same_outcomes_and_latencies_give_the_same_transitions_however_they_are_reported()
    {
        var seen = new HashSet<string>();
        for (var seed = 0; seed < RandomRuns.Of(200); seed++)
        {
            var events = Run(seed);

            Assert.Equal(events["called"], events["permitted"]);
            Assert.Equal(events["called"], events["reported"]);
            seen.UnionWith(events["called"].SelectMany(line => line.Split(' ')));
        }
        Assert.Subset(
            seen,
            new HashSet<string>
            {
                "ConsecutiveFailures",
                "FailureRate",
                "SlowCalls",
                "ProbeFailed",
                "CircuitClosed",
                "IsolationRefused"
            });
    }

    private static ILookup<string, string> Run(int seed)
    {
        var random = new Random(seed);
        using var network = new VirtualNetwork { Seed = 1, Hocon = Settings(random) };
        var node = network.Start("a");
        var events = new List<(string Peer, string Line)>();
        var (failing, slow) = (0.0, 0.0);
        for (var step = 0; step < 150; step++)
        {
            if (step % 15 == 0)
                (failing, slow) = (random.Next(3) * 0.35, random.Next(3) * 0.45);
            Work(network, node.Circuits, random.NextDouble() < failing, Ms(random.NextDouble() < slow ? 100 : 20));
            network.Pass(Ms(10 * random.Next(1, 10)));
            events.AddRange(node.EventsOf<IEvent>().Skip(events.Count).Select(
                e => (e.Peer.Value, $"{seed}/{step}: {e.GetType().Name} {(e as CircuitOpened)?.Cause}")));
        }
        return events.ToLookup(e => e.Peer, e => e.Line);
    }

    private static void Work(VirtualNetwork network, PeerCircuits circuits, bool fails, TimeSpan latency)
    {
        var answer = new TaskCompletionSource<int>();
        _ = circuits.TryExecuteAsync("called", _ => answer.Task).AsTask();
        var hasPermit = circuits.TryAcquire("permitted", out var permit);
        var mayReport = circuits.GetState("reported") != CircuitState.Open;
        network.Nodes["a"].Time.CreateTimer(_ => End(), null, latency, Timeout.InfiniteTimeSpan);
        network.Pass(latency);

        void End()
        {
            _ = fails ? answer.TrySetException(new IOException()) : answer.TrySetResult(1);
            if (hasPermit)
                circuits.Complete(permit, fails ? Outcome.Failure : Outcome.Success);
            if (mayReport)
                _ = fails ? circuits.RecordFailure("reported", latency) : circuits.RecordSuccess("reported", latency);
        }
    }

    private static string Settings(Random random) => $$"""
        creto.quorum.members { a = 10, called = 1, permitted = 1, reported = 1 }
        creto.quorum.max-open = {{(random.Next(4) == 0 ? 0 : 3)}}
        creto.circuit-breaker {
          mode = {{(random.Next(6) == 0 ? "observe-only" : "automatic")}}
          timeout = 500ms, backoff.factor = {{random.Next(1, 3)}}
          failure-threshold = {{random.Next(2, 7)}}, success-threshold = {{random.Next(1, 4)}}
          failure-rate { enabled = {{(random.Next(2) == 0 ? "on" : "off")}}, min-outcomes = 5, window = 10 }
          slow-calls { enabled = {{(random.Next(4) > 0 ? "on" : "off")}}, duration = 100ms, min-outcomes = 5, window = 10 }
        }
        """;
}
