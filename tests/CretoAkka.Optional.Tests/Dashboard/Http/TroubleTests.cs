using System.Text.Json;
using CretoAkka.Core.Circuits;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>The JSON for a failing peer: when the trouble began, its address, recent activity and the remedy.</summary>
public sealed class TroubleTests
{
    private const string Address = "akka.tcp://node-2@127.0.0.1:4052/user/replica";

    [Fact]
    public async Task A_peer_in_trouble_has_its_beginning_its_cause_and_a_link_into_the_runbook()
    {
        await using var host =
            await DashboardHost.StartAsync("creto.dashboard.runbook = \"https://example.org/runbook\"");
        for (var i = 0; i < 5; i++)
            host.Circuits.RecordFailure("node-2", cause: FailureCause.Timeout);

        var first = (await CircuitAsync(host)).GetProperty("trouble");
        var again = (await CircuitAsync(host)).GetProperty("trouble");

        Assert.Equal(first.GetProperty("since").GetString(), again.GetProperty("since").GetString());
        Assert.Equal(
            ("ConsecutiveFailures", "Timeout", 0, "CircuitOpen", "https://example.org/runbook#circuitopen"),
            (first.GetProperty("cause").GetString(), first.GetProperty("failure").GetString(),
                first.GetProperty("failedProbes").GetInt32(), first.GetProperty("alert").GetString(),
                first.GetProperty("runbook").GetString()));
    }

    [Fact]
    public async Task A_peer_that_is_well_has_an_address_and_no_trouble()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2", Address);

        var circuit = await CircuitAsync(host);

        Assert.Equal(Address, circuit.GetProperty("address").GetString());
        Assert.Equal(JsonValueKind.Null, circuit.GetProperty("trouble").ValueKind);
    }

    [Fact]
    public async Task Only_recent_activity_is_counted_not_the_total_since_the_start()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.AddPeer("node-2");
        await using var stream = await host.StreamAsync();
        await stream.CircuitAsync("node-2", c => c.GetProperty("lately").ValueKind == JsonValueKind.Object);

        host.Circuits.RecordFailure("node-2");
        for (var i = 0; i < 3; i++)
            host.Circuits.RecordSuccess("node-2", TimeSpan.Zero);

        var circuit = await stream.CircuitAsync(
            "node-2", c => c.GetProperty("lately").GetProperty("successes").GetInt32() == 3);
        Assert.Equal(0.75, circuit.GetProperty("lately").GetProperty("successRate").GetDouble());
        Assert.InRange(circuit.GetProperty("lately").GetProperty("seconds").GetDouble(), 0, 70);
    }

    [Fact]
    public async Task A_quorum_at_risk_has_its_link_too()
    {
        await using var host = await DashboardHost.StartAsync();
        host.Circuits.SetMembership(1, ["node-1", "node-2", "node-3", "node-4"]);
        Assert.Equal(JsonValueKind.Null, (await NodeAsync(host)).GetProperty("quorum").GetProperty("alert").ValueKind);

        host.Circuits.ForceOpen("node-2");

        var quorum = (await NodeAsync(host)).GetProperty("quorum");
        Assert.Equal("docs/runbook.md#quorumatrisk", quorum.GetProperty("runbook").GetString());
    }

    private static async Task<JsonElement> CircuitAsync(DashboardHost host) =>
        (await NodeAsync(host)).GetProperty("circuits").EnumerateArray().Single();

    private static async Task<JsonElement> NodeAsync(DashboardHost host) =>
        JsonElement.Parse(await host.Http.GetStringAsync(new Uri(host.Url, "/api/circuits")));
}
