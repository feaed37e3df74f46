using System.Collections.Concurrent;
using System.Diagnostics;

namespace CretoAkka.EndToEnd.Tests.Samples.Raft;

/// <summary>
/// Three processes of the sample RaftNode, and a client that writes to their leader 25 times a second.
/// </summary>
internal sealed class RaftGroup : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly NodeFiles _files = new();
    private readonly PeriodicTimer _writes = new(TimeSpan.FromMilliseconds(40));
    private readonly ConcurrentQueue<long> _commits = [];
    private volatile bool _isPaused;

    public RaftGroup(bool hasCircuits, params string[] arguments)
    {
        int[] ports = [NodeFiles.FreePort(), NodeFiles.FreePort(), NodeFiles.FreePort()];
        Members =
        [
            .. ports.Select(port => new RaftMember(port,
            [
                "--ports", string.Join(',', ports),
                "--data", Path.Combine(_files.Folder, $"{port}"),
                "--circuits", $"{hasCircuits}",
                .. arguments,
            ])),
        ];
    }

    public IReadOnlyList<RaftMember> Members { get; }

    public RaftMember Leader => Members.MaxBy(member => member.LedAt)!;

    public RaftMember[] Followers => [.. Members.Except([Leader])];

    public async Task StartAsync()
    {
        await Task.WhenAll(Members.Select(member => member.StartAsync()));
        _ = WriteSteadilyAsync();
        await SettleAsync();
    }

    /// <summary>
    /// Waits until every member has the writes so far, and the group has committed more for a second.
    /// </summary>
    public async Task SettleAsync()
    {
        await Task.WhenAll(Members.Select(CatchUpAsync));
        await CommitsAsync(25);
    }

    /// <summary>Waits until this many more writes are committed.</summary>
    public Task CommitsAsync(int writes)
    {
        var wanted = _commits.Count + writes;
        return Await.ThatAsync(() => _commits.Count >= wanted, $"{writes} writes are committed", Limit);
    }

    /// <summary>Returns the seconds until a member has applied all that any member has applied by now.</summary>
    public async Task<double> CatchUpAsync(RaftMember member)
    {
        var (started, wanted) = (Stopwatch.GetTimestamp(), Members.Max(m => m.Status?.Applied));
        await Await.ThatAsync(() => member.Status?.Applied >= wanted, "a member catches up", Limit);
        return Stopwatch.GetElapsedTime(started).TotalSeconds;
    }

    /// <summary>
    /// Starts a member, and returns the seconds until it has caught up. Nothing is written while it starts, so that its
    /// backlog does not depend on how busy the machine is.
    /// </summary>
    public async Task<double> RejoinAsync(RaftMember member)
    {
        _isPaused = true;
        await member.StartAsync();
        _isPaused = false;
        return await CatchUpAsync(member);
    }

    /// <summary>Returns the longest time without a committed write, in seconds, during a fault.</summary>
    public async Task<double> LongestGapAsync(Func<Task> fault)
    {
        var started = Stopwatch.GetTimestamp();
        await fault();
        await CommitsAsync(1);
        long[] times = [started, .. _commits.Where(at => at > started).Order()];
        return times.Zip(times.Skip(1), Stopwatch.GetElapsedTime).Max().TotalSeconds;
    }

    /// <summary>Commits a command through the current leader.</summary>
    public Task SendAsync(HttpMethod method, string path, int bytes = 0) =>
        Await.ThatAsync(() => Leader.TrySendAsync(method, path, bytes), $"{path} is committed", Limit);

    public async ValueTask DisposeAsync()
    {
        _writes.Dispose();
        foreach (var member in Members)
            await member.DisposeAsync();
        _files.Dispose();
    }

    private async Task WriteSteadilyAsync()
    {
        while (await _writes.WaitForNextTickAsync())
        {
            if (!_isPaused)
                _ = WriteAsync();
        }
    }

    private async Task WriteAsync()
    {
        if (await Leader.TrySendAsync(HttpMethod.Put, "/keys/steady", bytes: 100))
            _commits.Enqueue(Stopwatch.GetTimestamp());
    }
}
