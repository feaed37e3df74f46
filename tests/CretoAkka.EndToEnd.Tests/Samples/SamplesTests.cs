using CretoAkka.Configuration;

namespace CretoAkka.EndToEnd.Tests.Samples;

public sealed class SamplesTests
{
    [UnixFact]
    public async Task Bare_nodes_of_hocon_alone_tell_each_other_and_end_by_ctrl_c_or_sigterm()
    {
        using var files = new NodeFiles();
        await using var one = BuiltSample.Start("BareNode", files.Write("node-1", "node-2", NodeFiles.OpensSoon));
        await one.SaysAsync("node-2 Open: 0 delivered"); // node-2 has not started yet.
        await using var two = BuiltSample.Start("BareNode", files.Write("node-2", "node-1"));

        await one.SaysAsync("the first vote: node-2: ");
        await two.SaysAsync("the first vote: node-1: ");
        await one.DeliversAsync("node-2", 5);
        await two.DeliversAsync("node-1", 5);

        one.Interrupt();
        two.Terminate();
        Assert.Equal((0, 0), (await one.ExitAsync(), await two.ExitAsync()));
    }

    [UnixFact]
    public async Task An_open_circuit_outlives_a_process_that_is_killed()
    {
        using var files = new NodeFiles();
        var memory = Path.Combine(files.Folder, "memory");
        var file = files.Write(
            "node-1",
            "node-2",
            $"{NodeFiles.OpensSoon}\ncreto {{ circuit-breaker.timeout = 10m, memory.directory = \"{memory}\" }}");
        await using (var killed = BuiltSample.Start("BareNode", file))
        {
            await killed.SaysAsync("node-2 Open: ");
            await Await.ThatAsync(
                () => Directory.EnumerateFiles(memory, "snapshot-*").Any(HasTheCircuit), "the circuit is stored");
        }

        await using var next = BuiltSample.Start("BareNode", file);

        await next.SaysAsync("Open because of Recalled"); // The event may come before the sample has subscribed.

        // An earlier snapshot may be empty, and the store writes each to a temporary file first.
        static bool HasTheCircuit(string snapshot) => Path.GetExtension(snapshot) != ".tmp"
            && File.ReadAllText(snapshot).Contains("node-2", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_bare_node_says_in_a_sentence_what_is_wrong_with_its_file()
    {
        using var files = new NodeFiles();
        await using var node = BuiltSample.Start(
            "BareNode", files.Write("node-1", "node-2", "creto.circuit-breaker.timeout = 30"));

        Assert.Equal(2, await node.ExitAsync());
        Assert.Contains(
            "creto.circuit-breaker.timeout is 30; expected a duration",
            Assert.Single(node.Lines),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node-1", "node-2")]
    [InlineData("node-2", "node-1")]
    public void A_file_of_the_bare_node_names_where_the_other_is(string node, string other)
    {
        var settings = CretoSettings.Load(Sample($"{node}.conf"));
        var port = CretoConfiguration.Reference.WithFile(Sample($"{other}.conf")).ToConfig()
            .GetString("akka.remote.dot-netty.tcp.port");

        Assert.Equal(node, settings.Node);
        Assert.Equal($"akka.tcp://bare@127.0.0.1:{port}/user/replica", settings.Peers[other].Address);
    }

    [UnixFact]
    public async Task Nodes_without_Akka_Remote_survive_a_hang_a_restart_and_replaced_connections()
    {
        var (first, second) = (NodeFiles.FreePort(), NodeFiles.FreePort());
        string[] other = ["node-2", $"{second}", $"node-1=127.0.0.1:{first}"];
        await using var one = BuiltSample.Start(
            "OwnConnections", "node-1", $"{first}", $"node-2=127.0.0.1:{second}");
        await using (var two = BuiltSample.Start("OwnConnections", other))
        {
            await one.DeliversAsync("node-2", 20);
            await two.DeliversAsync("node-1", 20);

            two.Hang();
            await one.SaysAsync("node-2 Open: ");
            two.Resume();
            await one.SaysAsync("CircuitClosed { Peer = node-2");
            Assert.False(one.HasSaid("votes are missing") || two.HasSaid("votes are missing"));
        }

        await using var again = BuiltSample.Start("OwnConnections", other); // The first was killed.
        await again.SaysAsync("the first vote: ");
        await again.DeliversAsync("node-1", 20);
        one.Interrupt();
        again.Terminate();
        Assert.Equal((0, 0), (await one.ExitAsync(), await again.ExitAsync()));
    }

    [Fact]
    public async Task A_hosted_node_ends_once_its_health_was_degraded_and_is_good_again()
    {
        await using var node = BuiltSample.Start("HostedNode");

        Assert.Equal(0, await node.ExitAsync());
        Assert.Equal(
            [
                "circuit-breakers: Healthy. No peer is cut off.",
                "circuit-breakers: Degraded. Cut off: node-4.",
                "circuit-breakers: Healthy. No peer is cut off.",
            ],
            node.Lines.Where(line => line.StartsWith("circuit-breakers", StringComparison.Ordinal)));
        Assert.True(node.HasSaid("'node-4' did not answer within"), string.Join('\n', node.Lines));
    }

    [Theory]
    [InlineData]
    [InlineData("--plain")]
    public async Task The_actor_raft_commits_again_under_another_leader_and_prints_the_pause(params string[] arguments)
    {
        await using var sample = BuiltSample.Start("ActorRaft", arguments);

        Assert.Equal(0, await sample.ExitAsync());

        Assert.Matches(
            @"(?s)no Raft for production.*(node-.) committed entry \d+, and is killed\n.*(?!\1)node-. committed entry \d+ after a pause of \d+ ms",
            string.Join('\n', sample.Lines));
    }

    [Fact]
    public async Task The_store_keeps_its_values_on_nine_processes_while_they_are_killed_and_its_shards_move()
    {
        await using var sample = BuiltSample.Start("Register");

        Assert.Equal(0, await sample.ExitAsync());
        Assert.Equal(4, sample.Lines.Count(line => line.Contains("reads 200 of 200 values", StringComparison.Ordinal)));
        Assert.Matches(
            @"(?s)Without node-9, .*After moving 21 shards.*groups of node-1 are lost.*1 of the needed 2.* node-4: it",
            string.Join('\n', sample.Lines));
    }

    [Fact]
    public async Task Calls_go_to_the_best_of_the_others_at_once_when_a_circuit_is_open()
    {
        await using var client = BuiltSample.Start("CallingClient");

        Assert.Equal(0, await client.ExitAsync());
        string[] output = [.. client.Lines];
        // Three calls time out, or more if this machine pauses so long that a timeout is not counted against the peer.
        var failed = output[..6]
            .TakeWhile(line => line.Contains("CircuitTimeoutException, so", StringComparison.Ordinal))
            .Count();
        Assert.InRange(failed, 3, 5);
        Assert.All(
            output[failed..6], line => Assert.Contains("CircuitOpenException, so", line, StringComparison.Ordinal));
        Assert.All(output[..6], line => Assert.EndsWith(" says 100", line, StringComparison.Ordinal));
        Assert.Equal("no account: The peer answers NotFound.", output[6]);
        Assert.Equal("replica-1 Open: 0 succeeded, 3 failed", output[7]);
        Assert.All(output[8..], line => Assert.EndsWith(" 0 failed", line, StringComparison.Ordinal));
    }

    private static string Sample(string file) => Path.Combine(WorkingCopy.Root, "src/samples/BareNode", file);
}
