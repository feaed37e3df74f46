using System.Globalization;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>A new user's first steps: the commands of the README, run in folders beside a clone.</summary>
[Collection("packages")]
public sealed class UseTests(PackageFeed feed)
{
    private const string Elected = "Elected by node-1 and node-2";


    [Fact]
    public async Task A_node_of_the_template_talks_to_a_second_one_beside_it()
    {
        await ReadmeAsync(feed.Clone, "dotnet new install");
        await ReadmeAsync(feed.Clone, "dotnet new creto-node");
        using var ports = new NodeFiles();
        var folder = feed.NewFolder("two-nodes");
        foreach (var file in Directory.EnumerateFiles(folder, "*.conf"))
            await File.WriteAllTextAsync(file, ports.WithFreePorts(await File.ReadAllTextAsync(file)));
        await Command.DotNetAsync(folder, "build", "-nologo", "-v:q"); // Concurrent builds would share one folder.

        await using var one = Command.StartDotNet(folder, "run", "--no-build");
        await using var two = Command.StartDotNet(folder, "run", "--no-build", "node-2.conf");

        await one.SaysAsync(" INF] remoting "); // The log level and the source.
        await one.SaysAsync(" INF] host: Application started");
        await one.SaysAsync("node-2 votes for ");
        await two.SaysAsync("node-1 votes for ");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{Port(ports, "5101")}") };
        Assert.Equal("Healthy", await http.GetStringAsync("/health/ready"));
        Assert.Equal("Healthy", await http.GetStringAsync("/health/restart"));
        Assert.Contains(
            "circuit_breaker_state{peer_id=\"node-2\"} 0", await http.GetStringAsync("/metrics"),
            StringComparison.Ordinal);
        Assert.Contains("<html", await http.GetStringAsync("/circuits"), StringComparison.Ordinal);
        Assert.Equal(await http.GetStringAsync("/circuits"), await http.GetStringAsync("/"));
        await one.SaysAsync("/circuits#token=");
        var token = one.Output.Single(line => line.Contains("#token=", StringComparison.Ordinal)).Split('=')[^1];
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var other = new Uri($"http://127.0.0.1:{Port(ports, "5102")}/api/circuits");
        Assert.Contains("node-1", await http.GetStringAsync(other), StringComparison.Ordinal);
        Assert.DoesNotContain(
            "replace-this-token", await File.ReadAllTextAsync(Path.Combine(folder, "nodes.conf")),
            StringComparison.Ordinal);

        await two.KillAsync();
        await AssertNoStartAsync(folder, $"akka.remote.dot-netty.tcp.port = {Port(ports, "2551")}", "Cannot listen on");
        await AssertNoStartAsync(
            folder, $"akka.remote.dot-netty.tcp.port = 0, http.url = \"{http.BaseAddress}\"", "Failed to bind");
        await AssertNoStartAsync(folder, "creto.circuit-breaker.timout = 1s", "did you mean");
        await one.SaysAsync("Tried to associate with unreachable remote address");
    }

    [Fact]
    [Trait("Rule", "failure-detection")]
    public async Task The_program_of_the_README_runs_with_the_package()
    {
        var folder = await NewProgramAsync("with-package");
        await AddAllPackagesAsync(Path.Combine(folder, "with-package.csproj"));

        await AddPackageAsync(folder);

        await using var program = Command.StartDotNet(folder, "run");
        await program.SaysAsync(Elected);
    }

    [Fact]
    public async Task The_global_usings_are_off_until_a_property_turns_them_on()
    {
        var folder = await NewProgramAsync("with-usings");
        await AddPackageAsync(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), """
            Console.WriteLine((typeof(PeerCircuits), typeof(CretoConfiguration), typeof(CallOptions), CircuitState.Open,
                MessageClass.Bulk, typeof(CircuitOpened), typeof(CircuitProtocol.IEvent), typeof(QuorumProtocol.IEvent)));
            """);

        Assert.Contains("CS0246", await Command.FailAsync(folder, "build", "-v:q"), StringComparison.Ordinal);
        await Command.DotNetAsync(folder, "build", "-v:q", "-p:CretoAkkaUsings=true");
    }

    [Fact]
    public async Task The_program_of_the_README_runs_with_a_reference_to_the_project_in_a_clone()
    {
        var folder = await NewProgramAsync("with-reference");

        await ReadmeAsync(folder, "dotnet add reference");

        await using var program = Command.StartDotNet(folder, "run");
        await program.SaysAsync(Elected);
    }

    [Fact]
    public async Task The_tool_is_installed_and_works()
    {
        var folder = feed.NewFolder("tool");

        await ReadmeAsync(feed.Clone, "dotnet tool install");

        var creto = Path.Combine(
            feed.NewFolder(Command.Home), ".dotnet", "tools", OperatingSystem.IsWindows() ? "creto.exe" : "creto");
        Assert.Contains(
            "creto watch http://", await Command.RunAsync(creto, folder, "--help"), StringComparison.Ordinal);
        Assert.Contains(
            "creto.circuit-breaker.timeout = 60s", await Command.RunAsync(creto, folder, "config", "show", "wan"),
            StringComparison.Ordinal);
        Assert.StartsWith(
            PackageFeed.Version, await Command.RunAsync(creto, folder, "--version"), StringComparison.Ordinal);
    }

    // A reader with an empty cache needs nuget.org beside the folder, and the option --source would hide it.
    private static async Task AddPackageAsync(string folder)
    {
        await ReadmeAsync(folder, "dotnet new nugetconfig");
        await ReadmeAsync(folder, "dotnet nuget add source");
        Assert.Contains(
            "api.nuget.org", await Command.DotNetAsync(folder, "nuget", "list", "source"), StringComparison.Ordinal);
        Assert.DoesNotContain("--source", ShownCommand("dotnet add package"), StringComparison.Ordinal);

        if (!OperatingSystem.IsWindows()) // The feed has filled the cache, so that tests ask no server.
            await Command.DotNetAsync(folder, "nuget", "remove", "source", "nuget", "--configfile", "nuget.config");
        await ReadmeAsync(folder, "dotnet add package");
    }

    // Returns the only command with this prefix in the README or docs/node.md.
    private static string ShownCommand(string beginning) => Pages.FencesIn("sh")
        .Where(fence => fence.Page is "README.md" or "docs/node.md")
        .SelectMany(fence => fence.Text.Split('\n'))
        .Single(line => line.StartsWith(beginning, StringComparison.Ordinal));

    private static Task<string> ReadmeAsync(string folder, string beginning)
    {
        var line = ShownCommand(beginning);
        var words = line.Split(' ').Select(word => word.Trim('"').Replace("$PWD", folder, StringComparison.Ordinal));
        return Command.DotNetAsync(folder, [.. words.Skip(1)]);
    }

    private async Task<string> NewProgramAsync(string name)
    {
        var folder = feed.NewFolder(name);
        await Command.DotNetAsync(folder, "new", "console", "--no-restore");
        using var ports = new NodeFiles();
        var program = Pages.FencesIn("csharp")
            .First(fence => fence.Page == "README.md" && fence.Text.StartsWith("using ", StringComparison.Ordinal))
            .Text;
        await File.WriteAllTextAsync(Path.Combine(folder, "Program.cs"), ports.WithFreePorts(program));
        return folder;
    }

    // References all libraries, so that the build restores and compiles against each.
    private async Task AddAllPackagesAsync(string project)
    {
        var references = feed.Packages.Keys.Where(name => name is not ("creto" or "CretoAkka" or "CretoAkka.Templates"))
            .Select(name => $"<PackageReference Include=\"{name}\" Version=\"{PackageFeed.Version}\" />");
        var text = await File.ReadAllTextAsync(project);
        await File.WriteAllTextAsync(project, text.Replace(
            "</Project>", $"<ItemGroup>{string.Concat(references)}</ItemGroup></Project>", StringComparison.Ordinal));
    }

    private static async Task AssertNoStartAsync(string folder, string setting, string cause)
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "wrong.conf"), $"include \"node-2.conf\"\n{setting}");

        await using var node = Command.StartDotNet(folder, "run", "--no-build", "wrong.conf");

        Assert.Equal(1, await node.ExitAsync());
        Assert.StartsWith(
            "error: ",
            Assert.Single(node.Lines, line => line.Contains(cause, StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }

    private static string Port(NodeFiles ports, string port) =>
        ports.PortOf(port).ToString(CultureInfo.InvariantCulture);
}
