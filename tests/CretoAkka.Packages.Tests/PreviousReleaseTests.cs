using System.Formats.Tar;

namespace CretoAkka.Packages.Tests;

/// <summary>A program that was built against an earlier release, which is taken from the repository's history.</summary>
[Collection("packages")]
[Trait("Category", "Long")]
public sealed class PreviousReleaseTests(PackageFeed feed)
{
    private static readonly string[] Libraries =
        ["CretoAkka.Authentication", "CretoAkka.Hosting", "CretoAkka.Prometheus", "CretoAkka.Testing"];

    [Fact]
    public Task A_binary_of_0_1_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("97f9eeb");

    [Fact]
    public Task A_binary_of_1_0_0_behaves_the_same_on_the_assemblies_of_today() => CompareAsync("5db55b18");

    private async Task CompareAsync(string commit)
    {
        var release = feed.NewFolder($"release-{commit}");
        var archive = Path.Combine(release, "sources.tar");
        await Command.RunAsync("git", WorkingCopy.Root, "archive", "-o", archive, commit, "src", "hocon", "docs/package.md");
        await TarFile.ExtractToDirectoryAsync(archive, release, overwriteFiles: false);
        var before = await BuildAsync($"before-{commit}", name => $"""<ProjectReference Include="{release}/src/{name}/{name}.csproj" />""");
        var today = await BuildAsync($"today-{commit}", name => $"""<PackageReference Include="{name}" Version="{PackageFeed.Version}" />""");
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

    private async Task<string> BuildAsync(string name, Func<string, string> reference)
    {
        var folder = feed.NewFolder(name);
        await File.WriteAllTextAsync(
            Path.Combine(folder, "Program.cs"), WorkingCopy.Read("tests/CretoAkka.Packages.Tests/PreviousRelease.cs.in"));
        await File.WriteAllTextAsync(Path.Combine(folder, "program.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <RestoreAdditionalProjectSources>{feed.Folder}</RestoreAdditionalProjectSources>
              </PropertyGroup>
              <ItemGroup>{string.Concat(Libraries.Select(reference))}</ItemGroup>
            </Project>
            """);
        await Command.DotNetAsync(folder, "build", "-nologo", "-v:q", "-c", "Release");
        return Path.Combine(folder, "bin", "Release", "net10.0", "program.dll");
    }
}
