using System.Diagnostics;

namespace CretoAkka.EndToEnd.Tests.Samples.Raft;

/// <summary>Faults to inject into a group. Each fault returns its cost in seconds.</summary>
/// <remarks>A fault's duration is counted in writes, at 25 writes a second.</remarks>
internal static class RaftFaults
{
    private const int Outage = 3 * 25;

    /// <summary>Both followers restart, the second 3 s after the first answers again.</summary>
    public static Task<double> RollingRestartAsync(RaftGroup group) => group.LongestGapAsync(async () =>
    {
        foreach (var follower in group.Followers)
        {
            await follower.KillAsync();
            await group.CommitsAsync(Outage);
            await follower.StartAsync();
            await group.CommitsAsync(Outage);
        }
    });

    public static async Task<double> KilledFollowerAsync(RaftGroup group)
    {
        var follower = group.Followers[0];
        await follower.KillAsync();
        await group.CommitsAsync(Outage);
        return await group.RejoinAsync(follower);
    }

    /// <summary>Makes the state so large that its snapshot has 20 MB.</summary>
    public static async Task FillAsync(RaftGroup group)
    {
        for (var key = 0; key < 200; key++)
            await group.SendAsync(HttpMethod.Put, $"/keys/{key}", bytes: 100_000);
    }

    public static async Task<double> KilledFollowerWithSnapshotAsync(RaftGroup group)
    {
        var follower = group.Followers[0];
        await follower.KillAsync();
        await group.CommitsAsync(25);
        await group.SendAsync(HttpMethod.Post, "/snapshot");
        await group.CommitsAsync(Outage - 25);
        var seconds = await group.RejoinAsync(follower);
        Assert.True(follower.Status!.Restores > 0, "The follower caught up without a snapshot.");
        return seconds;
    }

    public static async Task<double> HungLeaderAsync(RaftGroup group)
    {
        var leader = group.Leader;
        var seconds = await group.LongestGapAsync(async () =>
        {
            leader.Process.Hang();
            await Await.ThatAsync(() => group.Leader != leader, "another member leads", TimeSpan.FromMinutes(2));
        });
        leader.Process.Resume();
        return seconds;
    }

    /// <summary>
    /// A follower hangs for 20 s. Returns the longest gap between writes or the catch-up time, whichever is longer.
    /// </summary>
    public static async Task<double> HungFollowerAsync(RaftGroup group)
    {
        var (follower, catchUp) = (group.Followers[0], 0.0);
        var gap = await group.LongestGapAsync(async () =>
        {
            follower.Process.Hang();
            await group.CommitsAsync(20 * 25);
            follower.Process.Resume();
            catchUp = await group.CatchUpAsync(follower);
        });
        return Math.Max(gap, catchUp);
    }

    /// <summary>No fault: one more client writes 100 times, each time as soon as the last write is committed.</summary>
    public static async Task<double> HealthyWritesAsync(RaftGroup group)
    {
        var started = Stopwatch.GetTimestamp();
        for (var write = 0; write < 100; write++)
            await group.SendAsync(HttpMethod.Put, "/keys/fast", bytes: 100);
        return Stopwatch.GetElapsedTime(started).TotalSeconds;
    }
}
