using CretoAkka.Core.Circuits;
using CretoAkka.Hosting.Health;
using CretoAkka.Testing;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Hosting.Tests;

[Trait("Rule", "peers")]
public sealed class ClientHealthTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly PeerCircuits _server;

    public ClientHealthTests() => _server = ShortJob.StartServer(_network).Circuits;

    public void Dispose() => _network.Dispose();

    [Fact]
    public void A_client_that_has_ended_opens_its_circuit_but_leaves_the_node_healthy()
    {
        ShortJob.Run(_network);

        Assert.Equal(CircuitState.Open, _server.GetState("job"));
        Assert.Equal(HealthStatus.Healthy, CircuitHealth.Of(_server).Status);
    }

    [Theory]
    [InlineData("added")]
    [InlineData("called")]
    [InlineData("streamed")]
    [InlineData("reported")]
    [InlineData("member")]
    public void A_peer_that_the_application_relies_on_is_no_client(string use)
    {
        ShortJob.Run(_network);

        Action rely = use switch
        {
            "added" => () => _server.AddPeer("job"),
            "called" => () => _server.TryAcquire("job", out _),
            "streamed" => () => _server.Clients.BeginStream("job", waitsForPeer: true),
            "reported" => () => _server.RecordFailure("job"),
            _ => () => _server.SetMembership(1, ["server", "job", "c", "d"]),
        };
        rely();

        Assert.Equal("Cut off: job.", CircuitHealth.Of(_server).Description);
    }

    [Theory]
    [InlineData("job", HealthStatus.Degraded)]
    [InlineData("server", HealthStatus.Healthy)]
    public void The_restart_check_waits_for_a_client_that_is_in_a_group(string member, HealthStatus status)
    {
        _server.SetGroup("shard", ["server"]);
        _server.SetGroup("other", [member]);

        ShortJob.Run(_network);

        Assert.Equal(status, CircuitHealth.Of(_server, countsServices: false).Status);
    }

    [Fact]
    public void A_job_that_runs_again_and_again_gets_each_reply_promptly()
    {
        var waits = Enumerable.Range(0, 10).Select(_ => ShortJob.Run(_network)).ToList();

        Assert.All(waits, wait => Assert.InRange(wait.TotalSeconds, 0, 2));
    }
}
