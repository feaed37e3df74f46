using CretoAkka.Hosting;
using CretoAkka.Quorums;
using CretoAkka.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>What the views of the member n0 tell an operator in situations that are easy to misread.</summary>
public sealed class MisleadingViewTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };

    private PeerCircuits Circuits => _network.Nodes["n0"].Circuits;

    public void Dispose() => _network.Dispose();

    [Fact]
    public async Task A_quarantined_member_has_words_of_its_own_and_only_more_than_f_are_a_safety_alarm()
    {
        await using var views = await StartAsync(1, 1, 1, 1);

        Circuits.ReportEvidence("n3", EvidenceKind.Equivocation);
        Circuits.ReportEvidence("store", EvidenceKind.BadSignature);
        var one = await ReadAfterAsync(views, seconds: 2);
        Circuits.ReportEvidence("n2", EvidenceKind.Equivocation);
        var two = await ReadAfterAsync(views, seconds: 2);

        Assert.Equal(("Quarantined", "Quarantined"), (AlertOf(one, "n3"), one.Cell("n3", "state")));
        Assert.Equal("Quarantined as proven faulty: n3, store.", one.HealthText);
        Assert.Contains(one.Table, line => line.EndsWith("#quarantined", StringComparison.Ordinal));
        Assert.DoesNotContain(one.Table, line => line.Contains("safetyalarm", StringComparison.Ordinal));
        Assert.Equal(
            ("SafetyAlarm", "SafetyAlarm", "Quarantined"),
            (AlertOf(two, "n3"), AlertOf(two, "n2"), AlertOf(two, "store")));
    }

    [Theory]
    [InlineData("QuorumAtRisk", 10, 10, 10, 10)]
    [InlineData("QuorumAtRisk", 100, 90, 80, 70)]
    [InlineData("QuorumAtRisk", 10, 40, 10, 10, 10, 10, 1)]
    [InlineData(null, 10, 10, 10, 10, 10, 10, 10)]
    [InlineData(null, 10, 10, 10, 10, 10, 10, 10, 10, 15)]
    public async Task The_quorum_is_at_risk_if_the_heaviest_reached_member_would_cost_it(
        string? alert, params int[] weights)
    {
        await using var views = await StartAsync(weights);
        Assert.Null((await views.ReadAsync()).Json["quorum"]!["alert"]);

        _network.Nodes[$"n{weights.Length - 1}"].Kill();
        var seen = await ReadAfterAsync(views, seconds: 10);

        Assert.Equal(alert, (string?)seen.Json["quorum"]!["alert"]);
        Assert.Equal(weights.SkipLast(1).Max(), seen.Metric("quorum_weight", "heaviest"));
    }

    [Theory]
    [InlineData(3, "PeerFailing", "Failing")]
    [InlineData(1, null, "Closed")]
    public async Task A_service_whose_calls_mostly_fail_is_in_trouble_until_it_has_worked_for_a_while(
        int failuresOfFour, string? alert, string state)
    {
        await using var views = await StartAsync(1, 1, 1, 1);
        var calls = 0;

        _network.Pass(TimeSpan.FromSeconds(12), () => Call(fails: calls++ % 4 < failuresOfFour));
        var seen = await views.ReadAsync();
        _network.Pass(TimeSpan.FromSeconds(12), () => Call(fails: false));

        Assert.Equal((alert, state), (AlertOf(seen, "store"), seen.Cell("store", "state")));
        Assert.Null(AlertOf(await views.ReadAsync(), "store"));
    }

    [Fact]
    public async Task The_restart_check_waits_for_a_member_but_not_for_a_service()
    {
        await using var views = await StartAsync(1, 1, 1, 1);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddSingleton(Circuits.ActorSystem)
            .AddHealthChecks().AddCircuitBreakers().AddRestartCheck();
        await using var app = builder.Build();
        app.MapHealthChecks("/health/restart", new() { Predicate = check => check.Name == "restart" });
        await app.StartAsync();
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });
        var url = new Uri($"{app.Urls.Single()}/health/restart");

        for (var i = 0; i < 5; i++)
            Call(fails: true);
        Assert.Equal(HealthStatus.Degraded, (await ReadAfterAsync(views, seconds: 60)).Health);
        Assert.Equal("Healthy", await http.GetStringAsync(url));

        _network.Nodes["n3"].Kill();
        _network.Pass(TimeSpan.FromSeconds(10));
        Assert.Equal("Degraded", await http.GetStringAsync(url));

        Circuits.RemovePeer("n3");
        Circuits.SetMembership(1, ["n0", "n1", "n2", "store"]); // A member counts even if it gets only calls.
        Circuits.ForceOpen("store");
        var report = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal("Cut off: store.", report.Entries["restart"].Description);
    }

    [Fact]
    public async Task The_metrics_of_sent_and_received_bytes_keep_their_direction()
    {
        await using var views = await StartAsync(1, 1, 1, 1);

        Circuits.Send("n1", new byte[100_000]);
        _network.Nodes["n1"].Circuits.Send("n0", new byte[1000]);
        var seen = await ReadAfterAsync(views, seconds: 2);

        Assert.InRange(seen.Metric("sent_bytes_total", "n1"), 100_000, 101_000);
        Assert.InRange(seen.Metric("received_bytes_total", "n1"), 1000, 2000);
    }

    private static string? AlertOf(OperatorReading seen, string peer) =>
        (string?)seen.JsonOf(peer)["trouble"]?["alert"];

    private void Call(bool fails) => _ = Circuits
        .TryExecuteAsync("store", _ => fails ? Task.FromException<int>(new IOException()) : Task.FromResult(1))
        .AsTask();

    private async Task<OperatorViews> StartAsync(params int[] weights)
    {
        var members = string.Join(", ", weights.Select((weight, i) => $"n{i} = {weight}"));
        for (var i = 0; i < weights.Length; i++)
            _network.Start($"n{i}", hocon: $"creto.quorum {{ max-unknown-peers = 1, members {{ {members} }} }}");
        var views = await OperatorViews.StartAsync(_network.Nodes["n0"]);
        _network.Introduce();
        _network.Pass(TimeSpan.FromSeconds(3));
        return views;
    }

    private Task<OperatorReading> ReadAfterAsync(OperatorViews views, int seconds)
    {
        _network.Pass(TimeSpan.FromSeconds(seconds));
        return views.ReadAsync();
    }
}
