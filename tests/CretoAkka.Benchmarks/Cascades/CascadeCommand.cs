using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Benchmarks.Cascades;

/// <summary>
/// <c>cascade [SECONDS...]</c>: compares how breakers protect a service while one of its two dependencies fails. Each
/// argument is the length of a silence in one run. Two more runs of a minute have callers that await, and a
/// dependency that is only slow.
/// </summary>
internal static class CascadeCommand
{
    // The recovery depends on when in the open period the outage ends, so these lengths cover one such period.
    // None is a multiple of the timeout, or the outage would end just as the waiting calls free their places.
    private static readonly int[] DefaultOutages = [52, 65, 78];

    // Callers that await cause no cascade, so they need no variants of the breakers.
    private static readonly Breaker[] WithDefaults = [Breaker.None, Breaker.Akka, Breaker.Polly, Breaker.CretoAkka];

    private static readonly TimeSpan SlowLatency = TimeSpan.FromSeconds(5);

    // Long enough to start all services, and to fill Polly's window of outcomes.
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(45);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    // Long enough for a probe that hangs, and the open period that follows it.
    private static readonly TimeSpan Aftermath = Dependency.Timeout + Dependency.OpenPeriod + TimeSpan.FromSeconds(6);

    public static async Task<int> Run(string[] args)
    {
        var outages = args is [] ? DefaultOutages
            : Array.ConvertAll(args, arg => int.TryParse(arg, CultureInfo.InvariantCulture, out var value) ? value : 0);
        if (outages.Any(seconds => seconds <= 0))
        {
            await Console.Error.WriteLineAsync("usage: cascade [SECONDS...], with the length of each run's outage");
            return 2;
        }
        List<CascadeResult> results = [];
        foreach (var seconds in outages)
        {
            await Console.Error.WriteLineAsync($"An outage of {seconds} s ...");
            results.AddRange(await Measure(Fault.Silent, Callers.Blocking, TimeSpan.FromSeconds(seconds)));
        }
        Console.WriteLine(
            "| Fault | Callers | Breaker | First refusal, s | Most threads | Healthy in 1 s, % | Healthy refused, % "
            + "| Recovery, s |");
        Console.WriteLine("|---|---|---|---|---|---|---|---|");
        Print(results);
        Print(await Measure(Fault.Silent, Callers.Awaiting, TimeSpan.FromMinutes(1)));
        Print(await Measure(Fault.Slow, Callers.Blocking, TimeSpan.FromMinutes(1)));
        return 0;
    }

    // The services mostly wait, so they run concurrently and share one outage.
    private static async Task<CascadeResult[]> Measure(Fault fault, Callers callers, TimeSpan length)
    {
        var outage = new Outage(fault, Outage.Now + WarmUp, length);
        await using var healthy = await StartDependency(() => TimeSpan.Zero);
        var latency = fault == Fault.Slow ? SlowLatency : Timeout.InfiniteTimeSpan;
        await using var failing = await StartDependency(() => outage.Contains(Outage.Now) ? latency : TimeSpan.Zero);
        return await Task.WhenAll(
            from breaker in Enum.GetValues<Breaker>()
            where callers == Callers.Blocking || WithDefaults.Contains(breaker)
            select RunService(new(callers, breaker, new(healthy.Urls.Single()), new(failing.Urls.Single()), outage)));
    }

    private static async Task<WebApplication> StartDependency(Func<TimeSpan> latency)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.Run(async request =>
        {
            var wait = latency();
            if (wait == TimeSpan.Zero)
                return;
            using var answer = new PeriodicTimer(wait);
            await answer.WaitForNextTickAsync(request.RequestAborted);
        });
        await app.StartAsync();
        return app;
    }

    private static async Task<CascadeResult> RunService(CascadePlan plan)
    {
        var program = typeof(CascadeCommand).Assembly.Location;
        using var process = Process.Start(
            new ProcessStartInfo("dotnet", [program, CascadeService.Command, JsonSerializer.Serialize(plan)])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
        await SendRequests(process.StandardInput, until: plan.Outage.End + Aftermath);
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? JsonSerializer.Deserialize<CascadeResult>(output)!
            : throw new InvalidOperationException($"The service {plan.Breaker} ended with status {process.ExitCode}.");
    }

    // Each line is the arrival time of one request for each dependency. A late tick does not lower the rate.
    private static async Task SendRequests(StreamWriter service, TimeSpan until)
    {
        using var timer = new PeriodicTimer(Interval);
        for (var due = Outage.Now; due < until; due += Interval)
        {
            while (Outage.Now < due)
                await timer.WaitForNextTickAsync();
            await service.WriteLineAsync(due.ToString("c", CultureInfo.InvariantCulture));
        }
        service.Close();
    }

    private static void Print(IEnumerable<CascadeResult> results)
    {
        foreach (var runs in results.GroupBy(run => $"{run.Fault} | {run.Callers} | {run.Breaker}"))
            Console.WriteLine(
                $"| {runs.Key} | {Cell(runs, run => run.FirstRefusal?.TotalSeconds)} "
                + $"| {Cell(runs, run => run.MaxThreads)} | {Cell(runs, run => 100 * run.HealthyShare)} "
                + $"| {Cell(runs, run => 100 * run.RefusedShare)} | {Cell(runs, run => run.Recovery?.TotalSeconds)} |");
    }

    // The median and the range. Null stands for something that did not happen during the run.
    private static string Cell(IEnumerable<CascadeResult> runs, Func<CascadeResult, double?> measure)
    {
        var sorted = runs.Select(measure).OrderBy(value => value ?? double.MaxValue)
            .Select(value => value?.ToString("F0", CultureInfo.InvariantCulture) ?? "never").ToList();
        return sorted[0] == sorted[^1] ? sorted[0] : $"{sorted[sorted.Count / 2]} ({sorted[0]}-{sorted[^1]})";
    }
}
