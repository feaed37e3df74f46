using System.Globalization;
using System.Text.Json;
using CretoAkka.Replicas.Output;
using CretoAkka.Replicas.Signing;
using CretoAkka.Simulation.Checks;
using Spectre.Console;

namespace CretoAkka.Replicas.Loads;

/// <summary>Runs a load test and reports its result.</summary>
internal sealed class LoadRun(LoadOptions options, IAnsiConsole? terminal, TextWriter output, TextWriter error)
{
    // A view change takes seconds if several consecutive primaries are faulty.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly LoadMeter _meter = new();

    /// <summary>Runs for the configured duration, or until cancelled.</summary>
    /// <returns>0 on success, 1 on failure, or 2 with an error message if the test could not start.</returns>
    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        try
        {
            using var target = new LoadTarget(new KeyDirectory(options.Keys.ToString()), options.Urls);
            var (took, unread) = await RunAsync(target, cancellation);
            var why = options.Check ? _meter.WhyNotLinearizable() : null;
            if (why is not null)
                await error.WriteLineAsync($"error: {why}", CancellationToken.None);
            if (unread > 0)
                await error.WriteLineAsync(
                    "error: some keys could not be read at the end, so lost writes cannot be ruled out.",
                    CancellationToken.None);
            var summary = new LoadSummary(
                _meter.Snapshot(), took, _meter.Retries, _meter.LongestPauseUntil(took),
                options.Check ? why is null : null)
            {
                Unread = unread,
            };
            await output.WriteLineAsync(summary.ToJson(), CancellationToken.None);
            return summary.ExitStatus;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"error: {e.Message}", CancellationToken.None);
            return ExitStatus.Misuse;
        }
    }

    private async Task<(TimeSpan Took, int Unread)> RunAsync(LoadTarget target, CancellationToken cancellation)
    {
        using var begin = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        using var end = new CancellationTokenSource();
        using var shown = new CancellationTokenSource();
        var clients = Enumerable.Range(0, options.Clients)
            .Select(number => new LoadClient(target, _meter, number)).ToArray();
        var keys = Keys();
        begin.CancelAfter(options.Duration);
        var showing = new LoadProgress(terminal, output, _meter, options.Duration).RunAsync(shown.Token);
        var running = Task.WhenAll(clients.Select(client => client.RunAsync(keys, begin.Token, end.Token)));
        await Task.WhenAny(running, Task.Delay(Timeout.Infinite, begin.Token));
        var took = _meter.Now;
        end.CancelAfter(Patience);
        await running;
        // Read every key once more, to check that no acknowledged write was lost.
        var unread = 0;
        using var last = new CancellationTokenSource(Patience);
        foreach (var key in options.Check ? keys : [])
            unread += await clients[0].ReadAsync(key, last.Token) ? 0 : 1;
        foreach (var client in clients)
            await client.DisposeAsync();
        await shown.CancelAsync();
        await showing;
        return (took, unread);
    }

    // The keys are unique to this run, because the checker assumes that they start without a value.
    private IReadOnlyList<string> Keys()
    {
        var run = Random.Shared.NextInt64().ToString("x16", CultureInfo.InvariantCulture);
        return [.. Enumerable.Range(0, options.Clients)
            .Select(index => string.Create(CultureInfo.InvariantCulture, $"load/{run}/{index}"))];
    }
}

/// <summary>The options of a load test.</summary>
/// <param name="Urls">Where the replicas serve HTTP.</param>
/// <param name="Keys">The directory of keys.</param>
/// <param name="Clients">The number of concurrent clients. Each sends one request at a time.</param>
/// <param name="Duration">The duration of the test.</param>
/// <param name="Check">Whether to check the history for linearizability at the end.</param>
internal sealed record LoadOptions(
    IReadOnlyList<Uri> Urls, DirectoryInfo Keys, int Clients, TimeSpan Duration, bool Check);

/// <summary>The result of a load test.</summary>
/// <param name="Operations">All operations, including unanswered ones.</param>
/// <param name="Took">The period during which new operations were started.</param>
/// <param name="Retries">How often all replicas were asked.</param>
/// <param name="LongestPause">The longest time without an answer.</param>
/// <param name="IsLinearizable">Whether the history is linearizable, or null if it was not checked.</param>
internal sealed record LoadSummary(
    IReadOnlyList<Operation> Operations, TimeSpan Took, long Retries, TimeSpan LongestPause, bool? IsLinearizable)
{
    /// <summary>The number of keys whose final value could not be read.</summary>
    public int Unread { get; init; }

    /// <summary>
    /// 1 if no operation completed, the history is not linearizable, or a final read failed. Otherwise 0.
    /// </summary>
    public int ExitStatus =>
        IsLinearizable == false || Unread > 0 || !Operations.Any(o => o.Answered is not null) ? 1 : 0;

    /// <summary>Formats the summary as one line of JSON.</summary>
    public string ToJson()
    {
        var latencies = Operations.Where(o => o.Answered is not null)
            .Select(o => (o.Answered!.Value - o.Invoked).TotalMilliseconds).Order().ToArray();
        return JsonSerializer.Serialize(new
        {
            operations = latencies.Length,
            writes = Operations.Count(o => o.IsWrite && o.Answered is not null),
            reads = Operations.Count(o => !o.IsWrite && o.Answered is not null),
            unanswered = Operations.Count(o => o.Answered is null),
            retries = Retries,
            seconds = Math.Round(Took.TotalSeconds, 1),
            throughput = Math.Round(latencies.Length / Math.Max(Took.TotalSeconds, 0.001), 1),
            p50Ms = Rank(latencies, 0.5),
            p99Ms = Rank(latencies, 0.99),
            p999Ms = Rank(latencies, 0.999),
            longestPauseMs = Math.Round(LongestPause.TotalMilliseconds),
            linearizable = IsLinearizable,
            result = ExitStatus == 0 ? "ok" : "failed",
        });
    }

    // Computes a percentile by the nearest-rank method.
    private static double? Rank(double[] sorted, double share) => sorted.Length == 0
        ? null
        : Math.Round(sorted[Math.Max(0, (int)Math.Ceiling(share * sorted.Length) - 1)], 1);
}

/// <summary>Shows a load test's progress every second: as a bar on a terminal, otherwise as a line.</summary>
/// <param name="terminal">The terminal, or null if there is none.</param>
/// <param name="output">Receives the lines if there is no terminal.</param>
/// <param name="meter">The measurements to show.</param>
/// <param name="length">The period during which new operations are started.</param>
internal sealed class LoadProgress(IAnsiConsole? terminal, TextWriter output, LoadMeter meter, TimeSpan length)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>Shows progress until cancelled.</summary>
    public async Task RunAsync(CancellationToken end)
    {
        using var timer = new PeriodicTimer(Interval);
        var before = (meter.Now, meter.Answered);
        try
        {
            while (await timer.WaitForNextTickAsync(end))
            {
                var now = (meter.Now, meter.Answered);
                Show(now.Now, now.Answered, (now.Answered - before.Answered) / (now.Now - before.Now).TotalSeconds);
                before = now;
            }
        }
        catch (OperationCanceledException)
        {
            terminal?.WriteLine();
        }
    }

    private void Show(TimeSpan now, long answered, double rate)
    {
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{now.TotalSeconds,6:0.0}s  {answered} operations, {rate:0} a second, {meter.Retries} retries");
        if (terminal is null)
            output.WriteLine(text);
        else
            ProgressBar.Draw(terminal, now / length, text);
    }
}
