using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using CretoAkka.Clustering;
using CretoAkka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Tests.Clustering;

[Trait("Rule", "peers")]
[Trait("Category", "Long")]
public sealed class HostedSensorTests
{
    [Theory]
    [InlineData("node-1")]
    [InlineData("shop@host:1 \"a\"")]
    public async Task A_hosted_node_keeps_its_roles_and_is_ready_only_once_it_has_joined(string name)
    {
        using var host = Build(akka => akka.WithCircuitBreakers(options => options.Node = name).WithClusterSensor());
        await host.StartAsync();
        var cluster = Cluster.Get(host.Services.GetRequiredService<ActorSystem>());
        var checks = host.Services.GetRequiredService<HealthCheckService>();
        var before = (await checks.CheckHealthAsync()).Status;

        await cluster.JoinAsync(cluster.SelfAddress);

        Assert.Equal([$"creto-id:{name}", "web"], cluster.SelfRoles.Order(StringComparer.Ordinal));
        Assert.Equal(HealthStatus.Unhealthy, before);
        Assert.True(SpinWait.SpinUntil(
            () => checks.CheckHealthAsync().Result.Status == HealthStatus.Healthy, TimeSpan.FromMinutes(1)));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_hosted_node_is_not_ready_while_the_actors_before_its_sensor_start()
    {
        HealthCheckService checks = null!;
        HealthReport? early = null;
        using var host = Build(akka => akka
            .WithCircuitBreakers(options => options.Node = "node-1")
            .WithActors(async (ActorSystem _, IActorRegistry _) => { early = await checks.CheckHealthAsync(); })
            .WithClusterSensor());
        checks = host.Services.GetRequiredService<HealthCheckService>();

        await host.StartAsync();

        Assert.Contains("has not joined", Assert.Single(early!.Entries).Value.Description, StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Theory]
    [InlineData(
        true, HealthStatus.Unhealthy,
        "This node has no quorum: it reaches 1 of 3 members, and needs 2; node-2 and node-3 are missing. "
        + "No answer yet: node-2. Not in the cluster: node-3.")]
    [InlineData(false, HealthStatus.Healthy, "No peer is cut off.")]
    public async Task A_declared_member_is_not_reached_while_the_sensor_that_adds_the_peers_has_not_added_it(
        bool addsPeers, HealthStatus status, string description)
    {
        using var host = Build(akka => akka
            .WithCircuitBreakers(options => options.Node = "node-1")
            .WithClusterSensor(new() { DeclaresMembers = false, AddsPeers = addsPeers }));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var checks = host.Services.GetRequiredService<HealthCheckService>();
        PeerCircuits.Get(system).SetMembership(1, ["node-1", "node-2", "node-3"]);
        PeerCircuits.Get(system).GetActor("node-2");

        await Cluster.Get(system).JoinAsync(Cluster.Get(system).SelfAddress);

        HealthReportEntry Health() => checks.CheckHealthAsync().Result.Entries.Single().Value;
        SpinWait.SpinUntil(
            () => !Health().Description!.Contains("has not joined", StringComparison.Ordinal), TimeSpan.FromMinutes(1));
        Assert.Equal((status, description), (Health().Status, Health().Description));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_host_without_the_name_of_its_node_does_not_start_and_says_what_to_set()
    {
        using var host = Build(akka => akka.WithClusterSensor());

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.Contains("Set creto.node first", refusal.Message, StringComparison.Ordinal);
    }

    private static IHost Build(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => configure(akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithClustering(new ClusterOptions { Roles = ["web"] })));
        builder.Services.AddHealthChecks().AddCircuitBreakers();
        return builder.Build();
    }
}
