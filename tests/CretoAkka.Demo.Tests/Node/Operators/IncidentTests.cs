using CretoAkka.Calls;
using CretoAkka.Node.Operators;
using CretoAkka.TestSupport.Dashboard;
using CretoAkka.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>In a group of three, node a sends to node b, which suffers a series of different faults.</summary>
public sealed class IncidentTests : IAsyncLifetime
{
    private readonly VirtualNetwork _network = new()
    {
        Seed = 1,
        Hocon =
            "creto { session.delivery-timeout = 2s, quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } } }",
    };

    private readonly List<VirtualNode> _receivers = [];
    private OperatorViews _views = null!;
    private int _sent;
    private int _misdirected;

    private PeerCircuits Circuits => _network.Nodes["a"].Circuits;

    public async Task InitializeAsync()
    {
        _views = await OperatorViews.StartAsync(_network.Start("a"));
        _receivers.Add(_network.Start("b"));
        _network.Start("c");
        _network.Introduce();
    }

    public async Task DisposeAsync()
    {
        await _views.DisposeAsync();
        _network.Dispose();
    }

    [Fact]
    public async Task All_views_agree_with_what_happened_through_a_hang_a_kill_a_wrong_target_and_a_lost_quorum()
    {
        var healthy = await StepAsync(messages: 20, reached: 3, alert: null);
        Assert.Equal(
            (10, 0.5),
            (healthy.Metric("timeout_seconds", "b", "calls"), healthy.Metric("timeout_seconds", "b", "session")));
        Assert.Equal(
            (10, 0.5), ((double)healthy.JsonOf("b")["callTimeout"]!, (double)healthy.JsonOf("b")["sessionTimeout"]!));
        Assert.Equal(CircuitText.Time(0.5), healthy.Cell("b", "session timeout"));

        _receivers[^1].IsPaused = true;
        var hung = await StepAsync(messages: 75, reached: 2, "CircuitOpen");
        Assert.Equal("75", hung.Cell("b", "undelivered"));
        Assert.NotEqual(0, (int)hung.JsonOf("b")["timeouts"]!);
        _receivers[^1].IsPaused = false;
        await StepAsync(messages: 5, reached: 3, alert: null);

        _receivers[^1].Kill();
        await StepAsync(messages: 30, reached: 2, "CircuitOpen");
        _receivers.Add(_network.Start("b"));
        await StepAsync(messages: 5, reached: 3, alert: null);

        Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-misspelt");
        _misdirected = 112;
        var losing = await StepAsync(_misdirected, reached: 3, "MessagesLost");
        Assert.Equal("Messages lost", losing.Cell("b", "state"));
        Circuits.UpdatePeer("b", VirtualNode.AddressOf("b"));
        _network.Pass(TimeSpan.FromMinutes(1));
        await StepAsync(messages: 5, reached: 3, alert: null);

        _network.Nodes["c"].Kill();
        await StepAsync(messages: 5, reached: 2, alert: null);
        _receivers[^1].IsPaused = true;
        var lost = await StepAsync(messages: 9, reached: 1, "PeerSuspected");
        const string Reach = "reaches 1 of 3 members, and needs 2";
        Assert.Equal($"No quorum: a {Reach}; b and c are missing.", lost.Table[0]);
        Assert.Equal($"This node has no quorum: it {Reach}; b and c are missing.", lost.HealthText);
        Assert.Matches($"^This node has lost its quorum: it {Reach}. .*: b, c$", Assert.Single(QuorumLines()));
        Assert.Equal(
            ("it does not answer", "the connection ended"), (lost.Cell("b", "cause"), lost.Cell("c", "cause")));
        Assert.Equal(("-", "-"), (lost.Cell("b", "success"), lost.Cell("c", "success")));
        _receivers[^1].IsPaused = false;
        _network.Start("c");
        var healed = await StepAsync(messages: 5, reached: 3, alert: null);
        Assert.Equal("0", healed.Cell("b", "undelivered"));
        Assert.Equal(("100 %", "100 %"), (healed.Cell("b", "success"), healed.Cell("c", "success")));
        Assert.InRange((double)healed.JsonOf("b")["lately"]!["successRate"]!, 0.01, 0.99); // The whole minute.
        Assert.StartsWith("This node has its quorum back", QuorumLines().Last(), StringComparison.Ordinal);
        Assert.InRange(healed.Metric("sent_bytes_total", "b"), _sent, 100 * _sent);
        Assert.InRange((double)healed.JsonOf("b")["lately"]!["sentBytesPerSecond"]!, 0.1, 1000);
    }

    [Fact]
    public async Task A_peer_whose_calls_throw_shows_the_exception_and_no_success_from_before()
    {
        for (var call = 0; call < 100; call++)
        {
            var answer = call < 95 ? Task.CompletedTask : Task.FromException(new HttpRequestException());
            await Circuits.TryExecuteAsync("store", _ => answer);
            _network.Pass(TimeSpan.FromSeconds(0.2));
        }

        var seen = await _views.ReadAsync();

        Assert.Equal(
            ("its calls threw HttpRequestException", "-"),
            (seen.Cell("store", "cause"), seen.Cell("store", "success")));
    }

    [Fact]
    public async Task An_outage_between_two_samples_is_left_out_of_the_success_rate_too()
    {
        _network.Pass(TimeSpan.FromSeconds(11));
        while (Circuits.GetState("b") == Core.Circuits.CircuitState.Closed)
            Circuits.RecordFailure("b");
        Circuits.Reset("b");

        var seen = await StepAsync(messages: 5, reached: 3, alert: null);

        Assert.Equal("100 %", seen.Cell("b", "success"));
    }

    [Fact]
    public async Task Calls_over_the_limit_are_shown_for_a_minute_and_those_of_an_open_circuit_are_not()
    {
        Circuits.UpdateSettings("b", Circuits.GetSettings("b") with { MaxConcurrentCalls = 2 });
        _network.Pass(TimeSpan.FromSeconds(10));
        Circuits.ForceOpen("b");
        Call(times: 7);
        Circuits.Reset("b");
        await StepAsync(messages: 0, reached: 3, alert: null);

        Call(times: 300);
        var limited = await StepAsync(messages: 0, reached: 3, "CallLimitReached");

        Assert.Equal("Calls refused: 298", limited.Cell("b", "state"));
        Assert.Contains(limited.Table, line => line.EndsWith("#calllimitreached", StringComparison.Ordinal));
        _network.Pass(TimeSpan.FromMinutes(1));
        await StepAsync(messages: 0, reached: 3, alert: null);

        void Call(int times)
        {
            var permits = Enumerable.Range(0, times).Select(_ => Circuits.TryAcquire("b", out var p) ? p : default);
            permits.ToList().ForEach(permit => Circuits.Complete(permit, Outcome.Success));
        }
    }

    [Fact]
    public async Task A_flooding_peer_is_shown_as_in_trouble_until_its_flood_has_ended()
    {
        var a = _network.Nodes["a"];
        a.System.ActorOf(SlowWorker.Props(a.Time), "slow");
        var (b, c) = (_receivers[0].Circuits, _network.Nodes["c"].Circuits);
        Array.ForEach([b, c], sender => sender.UpdatePeer("a", "akka.tcp://a@a:1/user/slow"));

        _network.Pass(TimeSpan.FromSeconds(8), () =>
        {
            SlowWorker.Flood(b, "a");
            c.Send("a", "vote");
        });

        var seen = await _views.ReadAsync();
        Assert.Equal("PeerFlooding", (string?)seen.JsonOf("b")["trouble"]?["alert"]);
        Assert.Equal(("Flooding", "Closed"), (seen.Cell("b", "state"), seen.Cell("c", "state")));
        Assert.Contains(seen.Table, line => line.EndsWith("#peerflooding", StringComparison.Ordinal));
        await StepAsync(messages: 0, reached: 3, alert: null);
    }

    private IEnumerable<string> QuorumLines() => _network.Nodes["a"].Warnings
        .Where(line => line.StartsWith("This node has", StringComparison.Ordinal));

    private static void AssertQuorum(OperatorReading seen, int reached)
    {
        Assert.Equal(
            (reached, reached), ((int)seen.Metric("quorum_weight", "reached"), (int)seen.Json["quorum"]!["reached"]!));
        var headline = (string)seen.Json["headline"]!;
        Assert.StartsWith($"a reaches {reached} of 3 members, and needs 2", headline, StringComparison.Ordinal);
        Assert.Equal((reached < 2 ? "No quorum: " : "") + headline, seen.Table[0]);
        (HealthStatus, string?)[] verdicts =
        [
            (HealthStatus.Unhealthy, "QuorumLost"),
            (HealthStatus.Degraded, "QuorumAtRisk"),
            (HealthStatus.Healthy, null)
        ];
        Assert.Equal(verdicts[reached - 1], (seen.Health, (string?)seen.Json["quorum"]!["alert"]));
    }

    private async Task<OperatorReading> StepAsync(int messages, int reached, string? alert)
    {
        for (var i = 0; i < messages; i++)
            Circuits.Send("b", _sent++);
        _network.Pass(TimeSpan.FromSeconds(20));

        var seen = await _views.ReadAsync();
        var json = seen.JsonOf("b");
        var received = _receivers.Sum(node => node.Received.Messages.Count);
        var undelivered = _sent - received - _misdirected;
        Assert.Equal(
            [received, undelivered, _misdirected],
            [
                seen.Metric("queue_outcomes_total", "b", "delivered"),
                seen.Metric("queue_depth", "b") + seen.Metric("session_outstanding", "b"),
                seen.Metric("messages_lost_total", "b")
            ]);
        Assert.Equal(
            (received, undelivered, _misdirected),
            ((int)json["normal"]!["delivered"]!, (int)json["undelivered"]!, (int)json["lost"]!));
        Assert.Equal(($"{undelivered}", $"{_misdirected}"), (seen.Cell("b", "undelivered"), seen.Cell("b", "lost")));
        Assert.Equal(seen.Metric("latency_count", "b", "timeout"), (int)json["timeouts"]!);
        Assert.Equal(alert, (string?)json["trouble"]?["alert"]);
        AssertQuorum(seen, reached);
        return seen;
    }
}
