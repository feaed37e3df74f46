using System.Formats.Tar;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>
/// A program that was built against an earlier release, which is taken from the repository's history.
/// </summary>
/// <remarks>Each release takes a minute to build, so only the newest is tested with every change.</remarks>
[Collection("packages")]
public sealed class PreviousReleaseTests(PackageFeed feed)
{
    private static readonly string[] Libraries =
        ["CretoAkka.Authentication", "CretoAkka.Hosting", "CretoAkka.Prometheus", "CretoAkka.Testing"];

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_0_1_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("97f9eeb");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_0_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("5db55b18");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_1_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("4a1982ae");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_2_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("808ebde5");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_3_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("ebe1dba6");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_4_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("f17b65f0");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_5_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("1ec22cd4");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_6_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("34c10243");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_binary_of_1_7_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("0e3418c2");

    [HistoryFact]
    public Task A_binary_of_1_8_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("6eca204b");

    [HistoryFact]
    [Trait("Category", "Release")]
    public async Task A_raft_whose_other_follower_runs_1_1_0_elects_by_its_timer_and_logs_no_error()
    {
        // The sample of 1.7.0 is the last one that uses no name which 1.1.0 lacks.
        var sources = Directory.GetFiles(Path.Combine(await ExtractAsync("0e3418c2"), "src/samples/ActorRaft"), "*.cs");
        var (before, today) = await BuildBothAsync("4a1982ae", ["CretoAkka"], sources);
        var ports = string.Join(',', Enumerable.Range(0, 3).Select(_ => NodeFiles.FreePort()));
        ChildProcess Start(string program, string name) =>
            Command.StartDotNet(Path.GetDirectoryName(program)!, program, "member", name, ports);
        await using ChildProcess first = Start(today, "node-1"), second = Start(today, "node-2");
        await NextToCommitAsync([first, second]);
        await using var old = Start(before, "node-3");
        await old.SaysAsync("this node has no keys");
        ChildProcess[] members = [first, second, old];

        var leader = await NextToCommitAsync(members);
        var others = Array.FindAll(members, member => member != leader);
        await leader.KillAsync();
        await NextToCommitAsync(others);

        // Akka logs the end of the killed leader's connection as an error, also without the library.
        var lines = others.SelectMany(member => member.Lines)
            .Where(line => !line.EndsWith("/endpointWriter] Disassociated", StringComparison.Ordinal)).ToList();
        Assert.All(lines, line => Assert.DoesNotContain("[ERROR]", line, StringComparison.Ordinal));
        if (leader != old) // On a busy machine the old node can take the lead, and the others then do get advice.
            Assert.DoesNotContain(lines, line => line.Contains("seems to have failed", StringComparison.Ordinal));
    }

    [HistoryFact]
    [Trait("Category", "Release")]
    public async Task A_node_of_1_2_0_refuses_a_message_for_another_actor_and_its_target_does_not_get_it()
    {
        var (before, today) = await BuildBothAsync(
            "808ebde5", ["CretoAkka"], "tests/CretoAkka.EndToEnd.Tests/Packages/SeveralActors.cs.in");

        Assert.Equal(["> log got 1", "> votes got 1"], await AnswersAsync(today, today));
        Assert.Equal(["> votes got 1"], await AnswersAsync(before, today));
        Assert.Collection(
            await AnswersAsync(today, before),
            refusal => Assert.Contains("a later version of CretoAkka than 1.2.0", refusal, StringComparison.Ordinal),
            answer => Assert.Equal("> votes got 1", answer));
    }

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_node_of_1_4_0_keeps_the_messages_that_a_stopping_node_defers() => RestartBesideAsync("f17b65f0");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_node_of_1_5_0_keeps_the_messages_that_a_stopping_node_defers() => RestartBesideAsync("1ec22cd4");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_node_of_1_6_0_keeps_the_messages_that_a_stopping_node_defers() => RestartBesideAsync("34c10243");

    [HistoryFact]
    [Trait("Category", "Release")]
    public Task A_node_of_1_7_0_keeps_the_messages_that_a_stopping_node_defers() => RestartBesideAsync("0e3418c2");

    [HistoryFact]
    public Task A_node_of_1_8_0_keeps_the_messages_that_a_stopping_node_defers() => RestartBesideAsync("6eca204b");

    private async Task RestartBesideAsync(string commit)
    {
        var (before, today) = await BuildBothAsync(
            commit, ["CretoAkka"], "tests/CretoAkka.EndToEnd.Tests/Packages/OrderlyStop.cs.in");
        var port = $"{NodeFiles.FreePort()}";
        await using var sender = Command.StartDotNet(Path.GetDirectoryName(before)!, before, "sender", "0", port);
        List<string> handled = [];
        for (var process = 0; process < 2; process++)
        {
            await using var receiver = Command.StartDotNet(Path.GetDirectoryName(today)!, today, "receiver", port);
            await receiver.SaysAsync($"> {handled.Count + 300}");
            await receiver.TypeAsync("stop");
            await receiver.ExitAsync();
            handled.AddRange(receiver.Lines.Where(line => line.StartsWith("> ", StringComparison.Ordinal)));
        }

        Assert.Equal(Enumerable.Range(0, handled.Count).Select(number => $"> {number}"), handled);
    }

    private static async Task<string[]> AnswersAsync(string sender, string receiver)
    {
        var port = $"{NodeFiles.FreePort()}";
        await using var receiving = Command.StartDotNet(Path.GetDirectoryName(receiver)!, receiver, "receiver", port);
        await receiving.SaysAsync("started");
        await using var sending = Command.StartDotNet(Path.GetDirectoryName(sender)!, sender, "sender", "0", port);
        await sending.SaysAsync("> votes got");
        return [.. sending.Lines.Where(line => line.StartsWith("> ", StringComparison.Ordinal))];
    }

    private static async Task<ChildProcess> NextToCommitAsync(ChildProcess[] members)
    {
        var commits = Array.ConvertAll(members, member => member.SaysAsync("committed", skip: member.Lines.Count));
        var first = await Task.WhenAny(commits);
        await first;
        return members[Array.IndexOf(commits, first)];
    }

    private async Task<(string Before, string Today)> BuildBothAsync(
        string commit, string[] libraries, params string[] sources)
    {
        var program = Path.GetFileName(sources[0]).Split('.')[0];
        var release = await ExtractAsync(commit);
        var projects =
            libraries.Select(name => $"""<ProjectReference Include="{release}/src/{name}/{name}.csproj" />""");
        var packages =
            libraries.Select(name => $"""<PackageReference Include="{name}" Version="{PackageFeed.Version}" />""");
        return (
            await BuildAsync($"{commit}-{program}", sources, projects),
            await BuildAsync($"today-{program}", sources, packages));
    }

    // All programs share one copy of a release, so that its libraries are compiled once.
    private async Task<string> ExtractAsync(string commit)
    {
        var release = feed.NewFolder($"release-{commit}");
        var archive = Path.Combine(release, "sources.tar");
        if (File.Exists(archive))
            return release;
        await Command.RunAsync(
            "git", WorkingCopy.Root, "archive", "-o", archive, commit, "src", "hocon", "docs/package.md");
        await TarFile.ExtractToDirectoryAsync(archive, release, overwriteFiles: false);
        return release;
    }

    private async Task CompareAsync(string commit)
    {
        var (before, today) = await BuildBothAsync(
            commit, Libraries, "tests/CretoAkka.EndToEnd.Tests/Packages/PreviousRelease.cs.in");
        File.Copy(before, today, overwrite: true);

        var expected = await RunAsync(before);

        Assert.StartsWith("> host: ", expected[^1], StringComparison.Ordinal);
        Assert.Equal(expected, await RunAsync(today));
    }

    private static async Task<string[]> RunAsync(string program) =>
    [
        .. (await Command.DotNetAsync(Path.GetDirectoryName(program)!, program)).Split('\n')
            .Where(line => line.StartsWith("> ", StringComparison.Ordinal)),
    ];

    private async Task<string> BuildAsync(string name, string[] sources, IEnumerable<string> references)
    {
        var folder = feed.NewFolder(name);
        var program = Path.Combine(folder, "bin", "Release", "net10.0", "program.dll");
        if (File.Exists(program))
            return program;
        foreach (var source in sources)
            await File.WriteAllTextAsync(
                Path.Combine(folder, $"{Path.GetFileName(source)}.cs"), WorkingCopy.Read(source));
        await File.WriteAllTextAsync(Path.Combine(folder, "program.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RestoreAdditionalProjectSources>{feed.Folder}</RestoreAdditionalProjectSources>
              </PropertyGroup>
              <ItemGroup>{string.Concat(references)}</ItemGroup>
            </Project>
            """);
        await Command.DotNetAsync(folder, "build", "-nologo", "-v:q", "-c", "Release");
        return program;
    }
}
