namespace CretoAkka.Http;

/// <summary>Lets one health check of a peer run on after it has timed out. Thread-safe.</summary>
/// <remarks>
/// A check may be slow because it opens a connection or renews a token. If it were cancelled, the next check would have
/// the same work to do, and a healthy peer would fail them all.
/// </remarks>
internal sealed class CheckOvertime(TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(10);

    private bool _isTaken;

    /// <summary>Sends a check. The timeout cancels it only if an earlier check is still running on.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> send, CancellationToken timeout)
    {
        using var end = new CancellationTokenSource(Timeout.InfiniteTimeSpan, time);
        var runsOn = false;
        try
        {
            using var registration = timeout.Register(OnTimeout);
            await send(end.Token).ConfigureAwait(false);
        }
        finally
        {
            if (runsOn)
                Volatile.Write(ref _isTaken, false);
        }

        void OnTimeout()
        {
            runsOn = !Interlocked.Exchange(ref _isTaken, true);
            if (runsOn)
                end.CancelAfter(Limit);
            else
                end.Cancel();
        }
    }
}
