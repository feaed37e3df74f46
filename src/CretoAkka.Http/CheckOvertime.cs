namespace CretoAkka.Http;

/// <summary>Lets one health check of an idle peer run on after it has timed out. Thread-safe.</summary>
/// <remarks>
/// A check may be slow because it opens a connection or renews a token. If it were cancelled, the next check would have
/// the same work to do, and a healthy peer would fail them all. A request of the application does that work too, and
/// may need the check's connection, so it ends the overtime. The first timeout in a row gets none, because a single
/// slow answer must not keep the next checks from their connection.
/// </remarks>
internal sealed class CheckOvertime(TimeProvider time)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private CancellationTokenSource? _runningOn;
    private bool _hasTimedOut;

    /// <summary>Sends a check. Its timeout cancels it unless it may run on.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> send, CancellationToken timeout)
    {
        using var end = new CancellationTokenSource();
        using var limit = time.CreateTimer(_ => Cancel(end), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        try
        {
            using var registration = timeout.Register(() =>
            {
                if (TryRunOn(end))
                    limit.Change(Limit, Timeout.InfiniteTimeSpan);
                else
                    end.Cancel();
            });
            await send(end.Token).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                _runningOn = _runningOn == end ? null : _runningOn;
                _hasTimedOut &= timeout.IsCancellationRequested;
            }
        }
    }

    /// <summary>Records that a request of the application is sent to the peer.</summary>
    public void OnRequest()
    {
        lock (_lock)
        {
            _hasTimedOut = false;
            Cancel(_runningOn);
        }
    }

    // The callbacks are the application's. They must not run under the lock, or throw on the thread of a timer.
    private static void Cancel(CancellationTokenSource? check) => _ = check?.CancelAsync();

    private bool TryRunOn(CancellationTokenSource end)
    {
        lock (_lock)
        {
            var isFirst = !_hasTimedOut;
            _hasTimedOut = true;
            if (isFirst || _runningOn is not null)
                return false;
            _runningOn = end;
            return true;
        }
    }
}
