using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using CretoAkka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Clustering.Tests;

[Trait("Decision", "D19")]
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
        Assert.True(SpinWait.SpinUntil(() => checks.CheckHealthAsync().Result.Status == HealthStatus.Healthy, TimeSpan.FromMinutes(1)));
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
