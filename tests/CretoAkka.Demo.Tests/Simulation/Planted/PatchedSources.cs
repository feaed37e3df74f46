using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace CretoAkka.Simulation.Tests.Planted;

/// <summary>
/// Compiles one project again in memory with one line changed, and runs the simulator with it. The other assemblies are
/// loaded again from their files, so that they bind to the changed one. Thus no production code knows of planted bugs.
/// </summary>
internal static class PatchedSources
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        """;

    private static readonly Dictionary<string, Lazy<CSharpCompilation>> Projects =
        new[] { "CretoAkka.Core", "CretoAkka.Sockets", "CretoAkka.Pbft", "CretoAkka", "CretoAkka.Simulation" }
            .ToDictionary(name => name, name => new Lazy<CSharpCompilation>(() => Compile(name)));

    /// <summary>Runs seeds with the bug, and returns the result of <c>Hunt.First</c>.</summary>
    public static string? Hunt(PlantedBug bug, int replicas, int most) =>
        Call(bug, "First", bug.Liveness, replicas, bug.FirstRun, most);

    /// <summary>Runs a scenario with the bug, and returns the result of <c>Hunt.In</c>.</summary>
    public static string? Run(PlantedBug bug, string scenario) => Call(bug, "In", scenario);

    private static string? Call(PlantedBug bug, string method, params object[] arguments)
    {
        var project = bug.File.Split('/')[0];
        using var patched = new MemoryStream(Emit(Plant(bug, Projects[project].Value)));
        var hunt = new PatchedContext(bug.Name, project, patched)
            .LoadFromAssemblyName(new AssemblyName("CretoAkka.Simulation"))
            .GetType("CretoAkka.Simulation.Runs.Hunt", throwOnError: true)!;
        var called = hunt.GetMethod(method, BindingFlags.Public | BindingFlags.Static)!;
        return (string?)called.Invoke(null, arguments);
    }

    private static CSharpCompilation Plant(PlantedBug bug, CSharpCompilation project)
    {
        var path = InSources(bug.File);
        return project.ReplaceSyntaxTree(project.SyntaxTrees.Single(t => t.FilePath == path), Parse(path, Patch(bug)));
    }

    /// <summary>Returns the file with the bug. Fails unless the text to replace occurs exactly once.</summary>
    public static string Patch(PlantedBug bug)
    {
        var text = File.ReadAllText(InSources(bug.File));
        var at = text.IndexOf(bug.Original, StringComparison.Ordinal);
        Assert.True(at >= 0, $"{bug.File} has no '{bug.Original}'");
        Assert.Equal(at, text.LastIndexOf(bug.Original, StringComparison.Ordinal));
        return text.Replace(bug.Original, bug.Planted, StringComparison.Ordinal);
    }

    // The path begins with the name of a project, which is in src or in src/demo.
    private static string InSources(string path) =>
        WorkingCopy.PathOf(WorkingCopy.Has($"src/demo/{path}") ? $"src/demo/{path}" : $"src/{path}");

    private static byte[] Emit(CSharpCompilation compilation)
    {
        using var stream = new MemoryStream();
        var built = Assembly.Load(compilation.AssemblyName!);
        var resources = built.GetManifestResourceNames()
            .Select(name => new ResourceDescription(
                name, () => built.GetManifestResourceStream(name)!, isPublic: true));
        var result = compilation.Emit(stream, manifestResources: resources);
        Assert.True(
            result.Success, string.Join('\n', result.Diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error)));
        return stream.ToArray();
    }

    private static CSharpCompilation Compile(string project)
    {
        var folder = InSources(project);
        var generated = Path.Combine(folder, "obj") + Path.DirectorySeparatorChar;
        var sources = Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Where(path => !path.StartsWith(generated, StringComparison.Ordinal))
            .Concat(WireSources(generated))
            .Select(path => Parse(path, File.ReadAllText(path)));
        return CSharpCompilation.Create(
            project,
            [.. sources, Parse("Usings.cs", Usings), Parse("Friends.cs", FriendsOf(project))],
            ReferencesOf(project),
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                optimizationLevel: OptimizationLevel.Release,
                nullableContextOptions: NullableContextOptions.Enable));
    }

    // The sources generated from .proto files, in the build configuration of these tests.
    private static IEnumerable<string> WireSources(string generated)
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory.TrimEnd(Path.DirectorySeparatorChar));
        var wire = Path.Combine(generated, output.Parent!.Name, output.Name, "Wire");
        return Directory.Exists(wire) ? Directory.EnumerateFiles(wire, "*.cs") : [];
    }

    // Recreates the InternalsVisibleTo attributes that the build generates from the project file.
    private static string FriendsOf(string project) => string.Concat(
        Assembly.Load(project).GetCustomAttributes<InternalsVisibleToAttribute>().Select(friend =>
            $"[assembly: System.Runtime.CompilerServices.InternalsVisibleTo(\"{friend.AssemblyName}\")]\n"));

    // The rest of the demo is left out, because its namespace CretoAkka.Node would hide the simulator's class Node.
    private static IEnumerable<MetadataReference> ReferencesOf(string project) =>
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileNameWithoutExtension(path) is var name
                && name != project
                && (Projects.ContainsKey(name) || !name.StartsWith("CretoAkka", StringComparison.Ordinal)))
            .Select(path => MetadataReference.CreateFromFile(path));

    private static SyntaxTree Parse(string path, string text) => CSharpSyntaxTree.ParseText(
        SourceText.From(text, Encoding.UTF8), CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.CSharp15),
        path);

    // Deliberately not collectible: the runtime once crashed with an access violation in collectible code.
    private sealed class PatchedContext(string name, string project, Stream patched) : AssemblyLoadContext(name)
    {
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            if (assemblyName.Name == project)
                return LoadFromStream(patched);
            return Projects.ContainsKey(assemblyName.Name!)
                ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll"))
                : null;
        }
    }
}
