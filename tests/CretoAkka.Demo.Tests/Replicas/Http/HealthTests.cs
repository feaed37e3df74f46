using System.Net;
using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Node.Demo;
using CretoAkka.Node.Tests.Demo;

namespace CretoAkka.Replicas.Tests.Http;

/// <summary>The HTTP health endpoints of four real nodes.</summary>
[Collection("process")]
[Trait("Category", "Release")]
public sealed class HealthTests(RunningNodes nodes) : IClassFixture<RunningNodes>, IAsyncLifetime
{
    /// <summary>Waits until the nodes have recovered from the previous test, or have found each other.</summary>
    /// <remarks>Closed circuits alone do not prove that: a new circuit is closed before its peer answers.</remarks>
    public async Task InitializeAsync()
    {
        await Await.ThatAsync(
            () => nodes.Cluster.Nodes.SelectMany(node => node.System!.Circuits.GetStats().Values)
                .All(stats => stats is { State: CircuitState.Closed, IsSuspected: false }),
            "every circuit is closed and nobody suspected");
        foreach (var node in nodes.Cluster.Nodes)
            await ReadyAsync(node.Name, ready: true);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task A_node_is_ready_while_it_reaches_a_quorum()
    {
        var circuits = nodes["node-1"].System!.Circuits;
        foreach (var node in nodes.Cluster.Nodes)
            await SaysAsync(node.Name, HttpStatusCode.OK, "live", HttpStatusCode.OK, "ready");

        circuits.ForceOpen("node-4", overrideBudget: true);
        await SaysAsync("node-1", HttpStatusCode.OK, "live", HttpStatusCode.OK, "ready");

        circuits.ForceOpen("node-3", overrideBudget: true);
        await SaysAsync(
            "node-1",
            HttpStatusCode.OK,
            "live",
            HttpStatusCode.ServiceUnavailable,
            "node-1 reaches 2 replicas, and a quorum needs 3.");
        await SaysAsync("node-2", HttpStatusCode.OK, "live", HttpStatusCode.OK, "ready");

        circuits.Reset("node-3");
        circuits.Reset("node-4");
        await SaysAsync("node-1", HttpStatusCode.OK, "live", HttpStatusCode.OK, "ready");
    }

    [Fact]
    public async Task A_node_that_is_cut_off_is_live_and_not_ready_until_it_is_heard_again()
    {
        nodes.Cluster.Network.Freeze(Cluster.Victim);
        await ReadyAsync(Cluster.Victim, ready: false);
        await ReadyAsync("node-1", ready: true);
        await AssertAsync(Cluster.Victim, "/health/live", HttpStatusCode.OK, "live");

        nodes.Cluster.Network.Thaw(Cluster.Victim);
        await ReadyAsync(Cluster.Victim, ready: true);
    }

    [Fact]
    public async Task A_dead_node_is_neither_live_nor_ready_until_it_is_restarted()
    {
        var node = nodes[Cluster.Victim];
        await nodes.Cluster.KillAsync(node);
        const string down = "node-4 is down.";
        await SaysAsync(node.Name, HttpStatusCode.ServiceUnavailable, down, HttpStatusCode.ServiceUnavailable, down);

        await nodes.Cluster.RestartAsync(node);
        await RecoverAsync(node.Name);
        await AssertAsync(node.Name, "/health/live", HttpStatusCode.OK, "live");
    }

    [Fact]
    public async Task A_node_whose_replica_is_gone_is_not_ready_and_not_live_either_once_its_actor_system_ends()
    {
        var node = nodes[Cluster.Victim];
        node.System!.Actors.ActorSelection("/user/replica").Tell(Kill.Instance);
        await node.System.ActorEnded.WaitAsync(Await.Limit);

        await SaysAsync(
            node.Name, HttpStatusCode.OK, "live",
            HttpStatusCode.ServiceUnavailable, "the replica of node-4 does not answer.");

        await node.System.AbortAsync();
        const string down = "node-4 is down.";
        await SaysAsync(node.Name, HttpStatusCode.ServiceUnavailable, down, HttpStatusCode.ServiceUnavailable, down);

        await nodes.Cluster.KillAsync(node);
        await nodes.Cluster.RestartAsync(node);
        await RecoverAsync(node.Name);
    }

    [Fact]
    public async Task Without_a_quorum_to_talk_to_nobody_is_ready()
    {
        nodes.Cluster.Network.Freeze("node-3");
        nodes.Cluster.Network.Freeze("node-4");
        foreach (var node in nodes.Cluster.Nodes)
            await ReadyAsync(node.Name, ready: false);

        nodes.Cluster.Network.Thaw("node-3");
        nodes.Cluster.Network.Thaw("node-4");
        foreach (var node in nodes.Cluster.Nodes)
            await ReadyAsync(node.Name, ready: true);
    }

    // A replica that lost its data is ready once it votes again. The others must keep committing until then.
    private async Task RecoverAsync(string node)
    {
        await Await.ThatAsync(() => WhyNotReady(node).StartsWith("node-4 has lost its data", StringComparison.Ordinal),
            "it says that it does not vote");
        while (WhyNotReady(node) != "ready\n")
            await nodes.PutAsync("node-1", "key", "value");
    }

    private string WhyNotReady(string node) => nodes.Http.GetAsync(nodes.Url(node, "/health/ready"))
        .Result.Content.ReadAsStringAsync().Result;

    private async Task SaysAsync(
        string node, HttpStatusCode live, string liveText, HttpStatusCode ready, string readyText)
    {
        await AssertAsync(node, "/health/live", live, liveText);
        await AssertAsync(node, "/health/ready", ready, readyText);
    }

    private async Task AssertAsync(string node, string path, HttpStatusCode status, string text)
    {
        using var answer = await nodes.Http.GetAsync(nodes.Url(node, path));
        Assert.Equal((status, text + "\n"), (answer.StatusCode, await answer.Content.ReadAsStringAsync()));
    }

    private Task ReadyAsync(string node, bool ready) => Await.ThatAsync(
        () =>
        {
            using var answer = nodes.Http.GetAsync(nodes.Url(node, "/health/ready")).Result;
            return answer.StatusCode == (ready ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable);
        },
        $"{node} is {(ready ? "" : "not ")}ready");
}
