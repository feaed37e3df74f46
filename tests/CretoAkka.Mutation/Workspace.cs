namespace CretoAkka.Mutation;

/// <summary>The mutants, and copies of the built test projects in which the libraries are the mutated ones.</summary>
internal sealed class Workspace : IDisposable
{
    private static readonly string[] TestProjects =
    [
        "CretoAkka.Core.Tests", "CretoAkka.Sockets.Tests", "CretoAkka.Delivery.Tests", "CretoAkka.Tests",
        "CretoAkka.Optional.Tests", "CretoAkka.Demo.Tests",
    ];

    private readonly DirectoryInfo _temporary = Directory.CreateTempSubdirectory("creto-mutate-");
    private readonly Dictionary<string, string> _assemblies = new(StringComparer.Ordinal);

    public List<Mutant> Mutants { get; } = [];

    /// <summary>The test projects that use a mutated library.</summary>
    public List<string> Projects { get; } = [];

    /// <summary>The names of the mutated libraries.</summary>
    public IEnumerable<string> Libraries => _assemblies.Keys;

    /// <summary>The folder for the temporary files of tests, which a killed test does not delete.</summary>
    public string Scratch => field ??= _temporary.CreateSubdirectory("tmp").FullName;

    private Stryker Stryker => field ??= new(_temporary.FullName);

    public static async Task<Workspace> CreateAsync(Selection selection)
    {
        var workspace = new Workspace();
        try
        {
            await workspace.Stryker.PrepareAsync();
            await Task.WhenAll(workspace.MutateAsync(selection), workspace.CopyTestsAsync());
            workspace.InstallMutants();
            return workspace;
        }
        catch
        {
            workspace.Dispose();
            throw;
        }
    }

    // Tests find the files of the repository above their own folder.
    public string FolderOf(string project) => Path.Combine(Stryker.Sources, "tests", project, "bin");

    public void Dispose() => _temporary.Delete(recursive: true);

    private async Task MutateAsync(Selection selection)
    {
        foreach (var files in selection.Files.GroupBy(Selection.LibraryOf, StringComparer.Ordinal))
        {
            Log.Write($"Stryker mutates {files.Key}.");
            var (assembly, mutants) = await Stryker.MutateAsync(files.Key, files);
            if (!mutants.Exists(selection.Contains))
                continue;
            _assemblies[files.Key] = assembly;
            Mutants.AddRange(mutants.Where(selection.Contains));
        }
    }

    private async Task CopyTestsAsync()
    {
        foreach (var project in TestProjects)
        {
            var assembly = await Tool.RunAsync(
                ".", "dotnet", "build", $"tests/{project}", "-c", "Release", "-t:Build", "-getProperty:TargetPath");
            Tool.CopyFolder(Path.GetDirectoryName(assembly.Trim())!, FolderOf(project));
        }
    }

    private void InstallMutants()
    {
        var host = typeof(TestHost).Assembly.Location;
        foreach (var project in TestProjects)
        {
            string PathOf(string library) => Path.Combine(FolderOf(project), $"{library}.dll");

            var used = _assemblies.Where(library => File.Exists(PathOf(library.Key))).ToList();
            used.ForEach(library => Tool.CopyFile(library.Value, PathOf(library.Key)));
            Tool.CopyFile(host, Path.Combine(FolderOf(project), Path.GetFileName(host)));
            if (used.Count > 0)
                Projects.Add(project);
        }
    }
}
