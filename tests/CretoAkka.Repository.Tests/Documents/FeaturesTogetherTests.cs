namespace CretoAkka.Repository.Tests.Documents;

/// <summary>Runs the examples of one guide on a node that also uses the features of another.</summary>
[Trait("Rule", "peers")]
public sealed class FeaturesTogetherTests
{
    // None of the peers that the examples call is a member.
    private const string WithMembers = """
        CretoAkka.Configuration.CretoConfiguration.Reference.WithText(
            "creto { node = a, quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } } }", "test").ToConfig()
        """;

    private const string PrintStates = """
        foreach (var (known, circuit) in CretoAkka.PeerCircuits.Get(node).GetStats())
            Console.WriteLine($"{known} is {circuit.State}");
        """;

    [Fact]
    public async Task The_examples_for_calls_run_on_a_node_with_members()
    {
        var examples = Examples("docs/calls.md")[..^3];
        var first = examples[0]
            .Replace("CretoConfiguration.Reference.ToConfig()", WithMembers, StringComparison.Ordinal);

        var output = await RunAsync(Snippet.Joined([first, .. examples[1..]]));

        Assert.NotEqual(examples[0], first);
        Assert.Contains("Call 6 was refused: ConsecutiveFailures", output);
        Assert.Contains(output, line => line.StartsWith("node-5: Closed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_example_for_HTTP_cuts_off_a_failing_server_on_a_node_with_members()
    {
        var port = NodeFiles.FreePort();
        var example = Examples("docs/calls.md")[^3]
            .Replace("Create(\"node\")", $"Create(\"node\", {WithMembers})", StringComparison.Ordinal);

        var output = await RunAsync(Snippet.Joined([example, $$"""
            var app = builder.Build();
            app.MapGet("/{any}", () => Microsoft.AspNetCore.Http.Results.StatusCode(500));
            app.Urls.Add("http://127.0.0.1:{{port}}");
            await app.StartAsync();
            var http = app.Services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");
            for (var i = 0; i < 10; i++)
                await Task.WhenAny(http.GetAsync("http://127.0.0.1:{{port}}/orders"));
            var node = app.Services.GetRequiredService<ActorSystem>();
            Console.WriteLine($"trips: {CretoAkka.PeerCircuits.Get(node).GetStats("127.0.0.1:{{port}}").Trips > 0}");
            """]));

        Assert.Contains("trips: True", output);
    }

    [Fact]
    public async Task In_the_example_for_hints_each_node_is_told_the_name_of_its_circuit_to_the_other()
    {
        var (one, two) = ($"127.0.0.1:{NodeFiles.FreePort()}", $"127.0.0.1:{NodeFiles.FreePort()}");
        var program = Snippet.Joined([Examples("docs/calls.md")[^2].Replace("app.MapGet(", """
            var circuits = CretoAkka.PeerCircuits.Get(app.Services.GetRequiredService<ActorSystem>());
            app.Services.GetRequiredService<IHttpClientFactory>().CreateClient("peers"); // This starts its checks.
            app.Use((context, next) =>
            {
                var sender = Uri.UnescapeDataString($"{context.Request.Headers["Creto-Peer"]}");
                Console.WriteLine($"a hint for {circuits.FindPeer(sender)?.Peer}");
                return next(context);
            });
            app.MapGet(
            """, StringComparison.Ordinal)]);

        await using var first = program.Start(AppContext.BaseDirectory, $"http://{one}", $"http://{two}");
        await using var second = program.Start(AppContext.BaseDirectory, $"http://{two}", $"http://{one}");

        await first.SaysAsync($"a hint for {two}");
        await second.SaysAsync($"a hint for {one}");
    }

    [Fact]
    public async Task The_example_for_gRPC_cuts_off_a_missing_server_on_a_node_with_members()
    {
        var example = Examples("docs/calls.md")[^1]
            .Replace("5002", $"{NodeFiles.FreePort()}", StringComparison.Ordinal)
            .Replace("ClientBase(calls);", "ClientBase(calls) { public CallInvoker Calls => CallInvoker; }",
                StringComparison.Ordinal);

        var output = await RunAsync(Snippet.Joined([example, $$"""
            using var node = Akka.Actor.ActorSystem.Create("node", {{WithMembers}});
            builder.Services.AddSingleton(node);
            var client = builder.Build().Services.GetRequiredService<RaftClient>();
            var bytes = Marshallers.Create<byte[]>(value => value, value => value);
            var method = new Method<byte[], byte[]>(MethodType.Unary, "raft", "vote", bytes, bytes);
            for (var i = 0; i < 10; i++)
                await Task.WhenAny(client.Calls.AsyncUnaryCall(method, null, default, []).ResponseAsync);
            {{PrintStates}}
            """]));

        Assert.Contains("node-2 is Open", output);
    }

    [Fact]
    public async Task The_examples_for_messages_run_beside_a_database_that_is_down()
    {
        using var folder = new TemporaryDirectory();
        using var ports = new NodeFiles();
        var settings = ports.WithFreePorts(
            Pages.FencesIn("hocon").First(fence => fence.Page == "docs/messages.md").Text);
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, "nodes.conf"),
            $"{settings}\ncreto.quorum {{ fault-model = crash, members {{ node-1 = 1, node-2 = 1 }} }}");
        var examples = Examples("docs/messages.md");
        var program = Snippet.Joined(
        [
            examples[0].Replace("await system.WhenTerminated;", "", StringComparison.Ordinal),
            $$"""
            for (var i = 0; i < 10; i++)
                await circuits.TryExecuteAsync("database", _ => Task.FromException<int>(new IOException("down")));
            var node = system;
            {{PrintStates}}
            if (args[0] == "node-2")
                await system.WhenTerminated;
            await circuits.GetActor("node-2").Ask<Accepted>(new Proposal(0), TimeSpan.FromMinutes(1));
            """,
            .. examples[1..],
        ]);

        await using var two = program.Start(folder.Path, "node-2");
        await two.SaysAsync("database is Open");
        await using var one = program.Start(folder.Path, "node-1");

        await one.SaysAsync("database is Open");
        await one.SaysAsync("node-2 accepted 7");
        await one.SaysAsync("Accepted { Number = 8 }");
        await one.SaysAsync("Sent {");
        await two.SaysAsync("node-1 accepted 7");
    }

    private static string[] Examples(string page) =>
        [.. Pages.FencesOf(page).Where(f => f.Language == "csharp").Select(f => f.Text)];

    private static async Task<IReadOnlyCollection<string>> RunAsync(Snippet snippet)
    {
        await using var program = snippet.Start(AppContext.BaseDirectory);
        Assert.True(await program.ExitAsync() == 0, program.AllOutput);
        return program.Output;
    }
}
