using System.Text.RegularExpressions;

namespace CretoAkka.EndToEnd.Tests.Packages;

/// <summary>
/// A simulated machine, set up as the README describes: the packages are in the folder <c>packages</c> of a clone. They
/// are packed once, from the output of the test build.
/// </summary>
public sealed class PackageFeed : IAsyncLifetime
{
    private readonly DirectoryInfo _machine = Directory.CreateTempSubdirectory("creto-packages-");
    private readonly DirectoryInfo _outside = Directory.CreateTempSubdirectory("creto-outside-");

    /// <summary>The version of all packages, read from its single definition.</summary>
    public static string Version { get; } = Regex.Match(
        WorkingCopy.Read("src/Directory.Build.props"), "<Version>(?<v>[^<]+)</Version>",
        RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(10)).Groups["v"].Value;

    /// <summary>The clone: its sources, and the folder <c>packages</c>.</summary>
    public string Clone => Path.Combine(_machine.FullName, "CretoAkka");

    /// <summary>Where the packages are.</summary>
    public string Folder => Path.Combine(Clone, "packages");

    /// <summary>The packages by name.</summary>
    public IReadOnlyDictionary<string, string> Packages => Files(".nupkg");

    /// <summary>The symbol packages by name.</summary>
    public IReadOnlyDictionary<string, string> Symbols => Files(".snupkg");

    /// <summary>The third-party packages that this machine has already restored.</summary>
    private static IEnumerable<string> Others => Directory.EnumerateDirectories(
            Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages"))
        .Where(package => !Path.GetFileName(package).StartsWith("creto", StringComparison.Ordinal));

    // Release or Debug, whichever these tests and the libraries were built in.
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
        // Link the other packages into the cache, so that tests need no server. The cache is a source too, because a
        // restore may have taken a later version than the one that a package names. On Windows, creating links needs a
        // privilege, so the packages are downloaded there.
        if (!OperatingSystem.IsWindows())
        {
            await File.WriteAllTextAsync(
                Path.Combine(_machine.FullName, "nuget.config"),
                $"""
                <configuration>
                  <packageSources><clear /><add key="restored" value="{NewFolder(Command.Cache)}" /></packageSources>
                </configuration>
                """);
            foreach (var package in Others)
                Directory.CreateSymbolicLink(
                    Path.Combine(NewFolder(Command.Cache), Path.GetFileName(package)), package);
        }
        await PackAsync();
    }

    public Task DisposeAsync()
    {
        _machine.Delete(recursive: true);
        _outside.Delete(recursive: true);
        return Task.CompletedTask;
    }

    /// <summary>Returns a folder beside the clone, creating it if necessary.</summary>
    public string NewFolder(string name) => _machine.CreateSubdirectory(name).FullName;

    /// <summary>Returns a folder outside the machine, where a restore can download other packages.</summary>
    public string NewOutsideFolder(string name) => _outside.CreateSubdirectory(name).FullName;

    // Pack all projects in one process: starting a process for each would take longer than packing.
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
        file is ".editorconfig" or "CHANGELOG.md"
        || file.StartsWith("src/", StringComparison.Ordinal) || file.StartsWith("hocon/", StringComparison.Ordinal);

    private Dictionary<string, string> Files(string ending) => Directory.EnumerateFiles(Folder, "*" + ending)
        .ToDictionary(file => Path.GetFileName(file).Replace($".{Version}{ending}", "", StringComparison.Ordinal));
}

[CollectionDefinition("packages")]
public sealed class PackagesCollection : ICollectionFixture<PackageFeed>;
