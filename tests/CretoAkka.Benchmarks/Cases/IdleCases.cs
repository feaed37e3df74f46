using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Measures the CPU time of a node whose peers have sessions but exchange no messages.</summary>
internal static class IdleCases
{
    private const int Many = 1_000;
    private const int Few = 10;
    private const int SlowRounds = 5;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public static IEnumerable<Comparison> All()
    {
        var plain = Workload.Custom("1,000 plain actors with heartbeats", _ => CpuTimeWithHeartbeats(Many));
        var many = Workload.Custom("1,000 idle peers", _ => CpuTimeWithSessions(Many));
        var few = Workload.Custom("10 idle peers", _ => CpuTimeWithSessions(Few));
        yield return Row(
            "idle/1000-peers", "CPU time per second of a node with 1,000 idle sessions", many, plain, 2.4);
        yield return Row("idle/10-peers", "the same with 10 peers", few, plain, null);
        // The ratio is 1 if the cost grows linearly with the peers, and 2 if it grows quadratically.
        var twice = Workload.Custom("2,000 idle peers", _ => CpuTimeWithSessions(2 * Many));
        yield return Row("idle/growth", "CPU time per idle peer among 2,000", twice, many, 1.4) with
        {
            Bare = few,
            Bound = 1.75,
            Ratio = static (twice, once) => twice / (2 * once),
        };
    }

    private static Comparison Row(string name, string what, Workload ours, Workload theirs, double? recorded) =>
        new(name, what, ours, theirs, recorded)
        {
            Times = 1,
            IsWarmedUp = true,
            MaxRounds = SlowRounds,
            SharesRounds = true,
        };

    private static async Task<double> CpuTimeWithSessions(int peers)
    {
        await using var nodes = new NodePair();
        await nodes.Connect(peers);
        return await ProcessorTimeOfOneNode();
    }

    private static async Task<double> CpuTimeWithHeartbeats(int peers)
    {
        ActorSystem[] nodes = [MeasuredNode.QuietSystem("a"), MeasuredNode.QuietSystem("b")];
        // Akka's scheduler starts with its first timer. If many actors set that timer at once, they block the thread
        // pool, which the scheduler needs in order to start.
        foreach (var node in nodes)
            node.Scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, static () => { });
        for (var i = 0; i < peers; i++)
        {
            var pair = Array.ConvertAll(nodes, node => node.ActorOf(Props.Create(() => new Heartbeats())));
            pair[0].Tell(pair[1]);
            pair[1].Tell(pair[0]);
        }
        var time = await ProcessorTimeOfOneNode();
        await Task.WhenAll(nodes.Select(node => node.Terminate()));
        return time;
    }

    // The process runs two nodes, so its time is halved.
    private static async Task<double> ProcessorTimeOfOneNode() => await ProcessorTime(Period) / 2;

    /// <summary>Lets this process settle for one period, and returns its nanoseconds of CPU time per second.</summary>
    public static async Task<double> ProcessorTime(TimeSpan period)
    {
        await Task.Delay(period);
        var before = Environment.CpuUsage.TotalTime;
        await Task.Delay(period);
        return (Environment.CpuUsage.TotalTime - before).TotalNanoseconds / period.TotalSeconds;
    }
}
