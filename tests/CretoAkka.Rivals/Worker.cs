using System.Runtime;
using System.Text.Json;
using CretoAkka.Rivals.Contenders;

namespace CretoAkka.Rivals;

/// <summary>A process of a <see cref="Group"/>. It answers each line with a run by a line with a report.</summary>
internal static class Worker
{
    public const string Command = "worker";

    public static async Task<int> ServeAsync(string json)
    {
        var (cluster, isLeader) = JsonSerializer.Deserialize<Role>(json)!;
        var answers = Console.Out;
        Console.SetOut(Console.Error); // Keeps the logs out of the reports.
        var contender = Contender.All[cluster.Row].Create(cluster);
        var logs = isLeader ? [] : cluster.Followers().Select(_ => new EntryLog()).ToList();
        foreach (var (index, log) in logs.Index())
            await contender.FollowAsync(index + 1, log);
        if (isLeader)
            await contender.LeadAsync().WaitAsync(Contender.Timeout);
        await answers.WriteLineAsync("ready");
        while (await Console.In.ReadLineAsync() is { } line)
        {
            var report = isLeader
                ? await LeadAsync(contender, JsonSerializer.Deserialize<Run>(line)!, cluster)
                : new(0, [.. logs.Select(log => log.Take())], JitInfo.GetCompilationTime());
            await answers.WriteLineAsync(JsonSerializer.Serialize(report));
        }
        return 0;
    }

    private static async Task<Report> LeadAsync(Contender contender, Run run, Cluster cluster)
    {
        var rounds = new Rounds(run, cluster.Followers().Count());
        await contender.RunAsync(rounds).WaitAsync(Contender.Timeout);
        var (took, sent) = (rounds.Elapsed, rounds.Sent.Take());
        return new(took.TotalMicroseconds / sent.Count, [sent], JitInfo.GetCompilationTime());
    }
}

internal sealed record Role(Cluster Cluster, bool IsLeader);

internal sealed record Run(Load Load, TimeSpan Length);

/// <summary>The result of a run.</summary>
/// <param name="Microseconds">The mean time from one round to the next. Only the leader knows it.</param>
/// <param name="Entries">What the leader has sent, or what each follower has got.</param>
/// <param name="CompileTime">How long the process has compiled so far.</param>
internal sealed record Report(double Microseconds, EntrySums[] Entries, TimeSpan CompileTime);
