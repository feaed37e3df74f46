using System.Runtime.InteropServices;
using System.Text.Json;

namespace CretoAkka.Mutation;

/// <summary>Lets Stryker.NET compile a library with all its mutants, each behind a switch.</summary>
/// <remarks>
/// Stryker's own runner starts new processes for each mutant, and runs all covering tests in any order. Nearly every
/// test covers the start and the stop of a node, so one such mutant would take minutes. Stryker therefore gets a single
/// test, which saves the mutated assembly for <see cref="MutationRun"/>.
/// </remarks>
internal sealed class Stryker(string folder)
{
    /// <summary>The copy of the repository.</summary>
    public string Sources => Path.Combine(folder, "sources");

    private string Program => Path.Combine(folder, "stryker", "Stryker.CLI.dll");

    /// <summary>Copies Stryker and the sources into the folder, because Stryker rebuilds what it mutates.</summary>
    public async Task PrepareAsync()
    {
        var files = await Tool.RunAsync(".", "git", "ls-files", "--cached", "--others", "--exclude-standard");
        foreach (var file in files.Split('\n').Where(File.Exists))
            Tool.CopyFile(file, Path.Combine(Sources, file));

        // Stryker's own compiler is older than our C#.
        Tool.CopyFolder(await FindPackageAsync(), Path.GetDirectoryName(Program)!);
        var sdk = (await Tool.RunAsync(".", "dotnet", "--version")).Trim();
        var compiler = Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../sdk", sdk, "Roslyn/bincore");
        foreach (var name in (string[])["Microsoft.CodeAnalysis.dll", "Microsoft.CodeAnalysis.CSharp.dll"])
            Tool.CopyFile(Path.Combine(compiler, name), Path.Combine(Path.GetDirectoryName(Program)!, name));
    }

    /// <summary>Returns the mutated assembly of a library, and the mutants of some of its files.</summary>
    public async Task<(string Assembly, List<Mutant> Mutants)> MutateAsync(string library, IEnumerable<string> files)
    {
        await DisableAllButAsync(library, files);
        var project = Directory.CreateDirectory(Path.Combine(Sources, "tests", $"Save{library}")).FullName;
        var assembly = Path.Combine(project, $"{library}.mutated");
        await File.WriteAllTextAsync(Path.Combine(project, "Save.Tests.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><ImportDirectoryBuildTargets>false</ImportDirectoryBuildTargets></PropertyGroup>
              <ItemGroup><ProjectReference Include="../../src/{library}/{library}.csproj" /></ItemGroup>
            </Project>
            """);
        // The test covers a mutant that does not exist. Without any coverage, Stryker would run it for every mutant.
        await File.WriteAllTextAsync(Path.Combine(project, "Save.cs"), $$"""
            public class Save
            {
                [Fact]
                public void Run()
                {
                    File.Copy("{{library}}.dll", @"{{assembly}}", overwrite: true);
                    var types = System.Reflection.Assembly.Load("{{library}}").GetTypes();
                    var control = Array.Find(types, type => type.Name == "MutantControl");
                    control?.GetMethod("IsActive")!.Invoke(null, [int.MaxValue]);
                }
            }
            """);
        await File.WriteAllTextAsync(Path.Combine(project, "stryker-config.json"), """
            { "stryker-config": {
              "configuration": "Release", "reporters": ["json"], "concurrency": 1,
              "ignore-mutations": ["string"] } }
            """);
        await Tool.RunAsync(project, "dotnet", "--roll-forward", "Major", Program, "--skip-version-check", "-O", ".");
        var report = await File.ReadAllTextAsync(Path.Combine(project, "reports", "mutation-report.json"));
        return (assembly, [.. MutantsOf(library, JsonElement.Parse(report))]);
    }

    // With its option "mutate", Stryker would still put the switches into the other files, and slow all tests down.
    private async Task DisableAllButAsync(string library, IEnumerable<string> files)
    {
        var all = Directory.GetFiles(Path.Combine(Sources, "src", library), "*.cs", SearchOption.AllDirectories);
        foreach (var file in all.Except(files.Select(file => Path.Combine(Sources, file)), StringComparer.Ordinal))
            await File.WriteAllTextAsync(file, $"// Stryker disable all\n{await File.ReadAllTextAsync(file)}");
    }

    private static async Task<string> FindPackageAsync()
    {
        await Tool.RunAsync(".", "dotnet", "tool", "restore");
        var version = JsonElement.Parse(await File.ReadAllTextAsync(".config/dotnet-tools.json"))
            .GetProperty("tools").GetProperty("dotnet-stryker").GetProperty("version").GetString()!;
        var packages = await Tool.RunAsync(".", "dotnet", "nuget", "locals", "global-packages", "--list");
        var package = Path.Combine(packages.Split(": ", 2)[1].Trim(), "dotnet-stryker", version);
        return Path.GetDirectoryName(Directory.GetFiles(package, "Stryker.CLI.dll", SearchOption.AllDirectories)[0])!;
    }

    // The one test covers nothing, so the other mutants are those that are ignored or do not compile.
    private IEnumerable<Mutant> MutantsOf(string library, JsonElement report) =>
        from file in report.GetProperty("files").EnumerateObject()
        let lines = file.Value.GetProperty("source").GetString()!.Split('\n')
        from mutant in file.Value.GetProperty("mutants").EnumerateArray()
        where mutant.GetProperty("status").GetString() is not ("Ignored" or "CompileError")
        let start = PositionOf(mutant, "start")
        let end = PositionOf(mutant, "end")
        let last = lines[end.Line - 1][..(end.Column - 1)]
        let text = string.Join('\n', [.. lines[(start.Line - 1)..(end.Line - 1)], last])
        where !text[..(start.Column - 1)].EndsWith(".ConfigureAwait(", StringComparison.Ordinal)
        select new Mutant(
            $"{library}:{mutant.GetProperty("id").GetString()}", Path.GetRelativePath(Sources, file.Name),
            start.Line, end.Line, text[(start.Column - 1)..], mutant.GetProperty("replacement").GetString()!);

    private static (int Line, int Column) PositionOf(JsonElement mutant, string end)
    {
        var position = mutant.GetProperty("location").GetProperty(end);
        return (position.GetProperty("line").GetInt32(), position.GetProperty("column").GetInt32());
    }
}
