using System.Text.RegularExpressions;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>
/// A machine of its own, on which the README was followed: the packages are in the folder <c>packages</c> of a clone.
/// They are packed once, from what was built for the tests.
/// </summary>
public sealed class PackageFeed : IAsyncLifetime
{
    private readonly DirectoryInfo _machine = Directory.CreateTempSubdirectory("creto-packages-");

    /// <summary>The version that all packages have: the one line that names it.</summary>
    public static string Version { get; } = Regex.Match(
        WorkingCopy.Read("src/Directory.Build.props"), "<Version>(?<v>[^<]+)</Version>",
        RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10)).Groups["v"].Value;

    /// <summary>The clone: its sources, and the folder <c>packages</c>.</summary>
    public string Clone => Path.Combine(_machine.FullName, "CretoAkka");

    /// <summary>Where the packages are.</summary>
    public string Folder => Path.Combine(Clone, "packages");

    /// <summary>The packages by name.</summary>
    public IReadOnlyDictionary<string, string> Packages => Files(".nupkg");

    /// <summary>Their symbols by name.</summary>
    public IReadOnlyDictionary<string, string> Symbols => Files(".snupkg");

    /// <summary>The packages that this machine has restored already, ours not among them.</summary>
    private static IEnumerable<string> Others => Directory.EnumerateDirectories(
            Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages"))
        .Where(package => !Path.GetFileName(package).StartsWith("creto", StringComparison.Ordinal));

    // Release or Debug: as these tests were built, and everything else with them.
    private static string Configuration =>
        Directory.GetParent(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar))!.Name;

    public async Task InitializeAsync()
    {
        Directory.CreateDirectory(Folder);
        await File.WriteAllTextAsync(Path.Combine(_machine.FullName, Command.Mark), "");
        foreach (var file in WorkingCopy.Files.Where(IsOfSources))
        {
            var copy = Path.Combine(Clone, file);
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(Path.Combine(WorkingCopy.Root, file), copy);
        }
        // A user's commands find what else they need in the cache, so that tests ask no server. Windows lets not
        // everybody make links, so there they ask.
        if (!OperatingSystem.IsWindows())
        {
            await File.WriteAllTextAsync(
                Path.Combine(_machine.FullName, "nuget.config"),
                "<configuration><packageSources><clear /></packageSources></configuration>");
            foreach (var package in Others)
                Directory.CreateSymbolicLink(
                    Path.Combine(NewFolder(Command.Cache), Path.GetFileName(package)), package);
        }
        await PackAsync();
    }

    public Task DisposeAsync()
    {
        _machine.Delete(recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>A folder beside the clone; empty, if it is new.</summary>
    public string NewFolder(string name) => _machine.CreateSubdirectory(name).FullName;

    // One process for all of them: to start one each would take longer than to pack.
    private async Task PackAsync()
    {
        var all = Path.Combine(NewFolder("pack"), "all.proj");
        await File.WriteAllTextAsync(all, $"""
            <Project>
              <ItemGroup><All Include="{WorkingCopy.Root}/src/*/*.csproj" /></ItemGroup>
              <Target Name="Pack">
                <MSBuild Projects="@(All)" Targets="Pack"
                  Properties="NoBuild=true;Configuration={Configuration};PackageOutputPath={Folder}" />
              </Target>
            </Project>
            """);
        await Command.DotNetAsync(WorkingCopy.Root, "msbuild", all, "-t:Pack", "-nologo", "-v:q");
    }

    private static bool IsOfSources(string file) =>
        file is ".editorconfig" or "docs/package.md" || file.StartsWith("src/", StringComparison.Ordinal)
        || file.StartsWith("hocon/", StringComparison.Ordinal);

    private Dictionary<string, string> Files(string ending) => Directory.EnumerateFiles(Folder, "*" + ending)
        .ToDictionary(file => Path.GetFileName(file).Replace($".{Version}{ending}", "", StringComparison.Ordinal));
}

[CollectionDefinition("packages")]
public sealed class PackagesCollection : ICollectionFixture<PackageFeed>;
