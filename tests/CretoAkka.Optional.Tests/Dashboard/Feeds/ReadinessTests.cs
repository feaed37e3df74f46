using CretoAkka.Dashboard.Feeds;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Dashboard.Tests.Feeds;

/// <summary>The page follows the health checks of its host.</summary>
public sealed class ReadinessTests
{
    private const string Fault = "its health check \"log\" fails: it catches up";

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData("ready", HealthStatus.Unhealthy, "", Fault)]
    [InlineData("ready", HealthStatus.Degraded, "", null)]
    [InlineData("live", HealthStatus.Unhealthy, "", null)]
    [InlineData("ready", HealthStatus.Unhealthy, "creto.quorum.members { node-1 = 1, node-2 = 1 }", Fault)]
    public async Task A_node_is_not_ready_while_a_check_with_that_tag_is_unhealthy(
        string tag, HealthStatus status, string hocon, string? fault)
    {
        await using var host = await DashboardHost.StartAsync(hocon, time: _time, services: services =>
            services.AddHealthChecks().AddCheck("log", () => new(status, "it catches up"), [tag]));
        host.Circuits.ForceOpen("node-2", overrideBudget: true);

        await using var stream = await host.StreamAsync();

        Assert.Equal(fault, (await stream.UntilAsync("state")).GetProperty("notReady").GetString());
    }

    [Theory]
    [InlineData(null, "its health check \"log\" fails")]
    [InlineData("Cannot connect: a secret", "its health check \"log\" fails")]
    [InlineData("it catches up", Fault)]
    public async Task The_message_of_an_exception_is_never_shown(string? description, string fault)
    {
        var error = new IOException("a secret");
        var readiness = Of(_ => description is null
            ? throw error
            : Task.FromResult(HealthCheckResult.Unhealthy(description, error)));

        await readiness.RefreshAsync();

        Assert.Equal(fault, readiness.FindFault());
    }

    [Fact]
    public async Task A_check_that_cannot_be_created_is_a_fault_until_it_can()
    {
        var isBroken = true;
        var services = new ServiceCollection().AddLogging();
        services.AddHealthChecks().Add(
            new("log", _ => isBroken ? throw new IOException("a secret") : new Fine(), null, ["ready"]));
        var readiness = new Readiness(services.BuildServiceProvider().GetRequiredService<HealthCheckService>(), _time);

        await readiness.RefreshAsync();
        Assert.Equal("one of its health checks cannot be created, because of IOException", readiness.FindFault());

        isBroken = false;
        _time.Advance(Seconds(2));
        await Await.ThatAsync(() => readiness.FindFault() is null, "the host is ready");
    }

    [Fact]
    public async Task The_first_reader_waits_for_the_checks()
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var result = new TaskCompletionSource<HealthCheckResult>();
        await using var host = await DashboardHost.StartAsync(time: _time, services: services =>
            services.AddHealthChecks().AddAsyncCheck("log", Check, ["ready"]));
        var reading = host.Http.GetStringAsync("/api/circuits");
        await started.Task;
        await host.Http.GetStringAsync("/circuits"); // Gives an answer that did not wait the time to leave.

        result.SetResult(HealthCheckResult.Unhealthy());

        Assert.Contains("its health check", await reading, StringComparison.Ordinal);

        Task<HealthCheckResult> Check()
        {
            started.SetResult();
            return result.Task;
        }
    }

    [Fact]
    public async Task The_checks_run_at_most_every_two_seconds()
    {
        var runs = 0;
        var readiness = Of(
            _ => Task.FromResult(++runs == 1 ? HealthCheckResult.Unhealthy() : HealthCheckResult.Healthy()));

        await readiness.RefreshAsync();
        _time.Advance(Seconds(1.9));
        await readiness.RefreshAsync();
        Assert.NotNull(readiness.FindFault());

        _time.Advance(Seconds(0.1));
        await Await.ThatAsync(() => readiness.FindFault() is null, "the host is ready");
        Assert.Equal(2, runs);
    }

    [Fact]
    public async Task A_check_that_hangs_delays_a_reader_by_a_second_and_fails_after_five()
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var readiness = Of(_ =>
        {
            started.TrySetResult();
            return new TaskCompletionSource<HealthCheckResult>().Task;
        });
        var refresh = readiness.RefreshAsync();
        await started.Task;

        _time.Advance(Seconds(1));
        await refresh;
        Assert.Null(readiness.FindFault());

        _time.Advance(Seconds(4));
        await Await.ThatAsync(() => readiness.FindFault() == "its health checks do not answer", "the check has failed");
    }

    private Readiness Of(Func<CancellationToken, Task<HealthCheckResult>> check)
    {
        var services = new ServiceCollection().AddLogging();
        services.AddHealthChecks().AddAsyncCheck("log", check, ["ready"]);
        return new(services.BuildServiceProvider().GetRequiredService<HealthCheckService>(), _time);
    }

    private sealed class Fine : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(
            HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(HealthCheckResult.Healthy());
    }
}
