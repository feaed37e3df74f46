using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Dashboard.Feeds;

/// <summary>Runs the host's health checks that have the tag <c>ready</c>, while somebody reads. Thread-safe.</summary>
/// <remarks>Other checks need not concern the protocol, and may be costly.</remarks>
internal sealed class Readiness(HealthCheckService checks, TimeProvider time)
{
    private const string Tag = "ready";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task? _run;
    private long _startedAt;
    private volatile string? _fault;

    /// <summary>Returns why the host was last found not ready, or null. Starts the next run if it is due.</summary>
    public string? FindFault()
    {
        _ = StartIfDue();
        return _fault;
    }

    /// <summary>Waits briefly for a recent run, because the last one may be from a reader of yesterday.</summary>
    public async Task RefreshAsync() =>
        await StartIfDue().WaitAsync(MaxWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Task StartIfDue()
    {
        lock (_lock)
        {
            if (_run is null || (_run.IsCompleted && time.GetElapsedTime(_startedAt) >= Interval))
                (_startedAt, _run) = (time.GetTimestamp(), Task.Run(async () => _fault = await CheckAsync()));
            return _run;
        }
    }

    private async Task<string?> CheckAsync()
    {
        using var limit = new CancellationTokenSource(Timeout, time);
        try
        {
            var report = await checks.CheckHealthAsync(check => check.Tags.Contains(Tag), limit.Token)
                .WaitAsync(limit.Token);
            return report.Entries.Where(entry => entry.Value.Status == HealthStatus.Unhealthy)
                .Select(entry => Describe(entry.Key, entry.Value)).FirstOrDefault();
        }
        catch (OperationCanceledException)
        {
            return "its health checks do not answer";
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The service catches what a check throws, but not what its constructor throws.
            return $"one of its health checks cannot be created, because of {e.GetType().Name}";
        }
    }

    // An exception's message may hold secrets, such as a connection string.
    private static string Describe(string name, HealthReportEntry entry) =>
        entry.Description is { Length: > 0 } reason
        && (entry.Exception is null || !reason.Contains(entry.Exception.Message, StringComparison.Ordinal))
            ? $"its health check \"{name}\" fails: {Printable.Shorten(reason)}"
            : $"its health check \"{name}\" fails";
}
