namespace CretoAkka.TestSupport;

/// <summary>The files of the working copy that the tests were built from.</summary>
/// <remarks>All relative paths begin at <see cref="Root"/>, and use forward slashes.</remarks>
internal static class WorkingCopy
{
    private const string Solution = "CretoAkka.sln";

    private static readonly string[] GeneratedFolders =
        ["bin", "obj", "packages", "TestResults", "BenchmarkDotNet.Artifacts", "node_modules"];

    /// <summary>The full path of the folder that holds the solution.</summary>
    public static string Root { get; } = FindRoot();

    /// <summary>The relative paths of all files, except those that builds and tools generate.</summary>
    public static IReadOnlyList<string> Files => field ??=
        [.. Walk(Root).Select(f => Path.GetRelativePath(Root, f).Replace('\\', '/')).Order(StringComparer.Ordinal)];

    /// <summary>Returns the files below a folder whose names have the given ending.</summary>
    public static IEnumerable<string> FilesIn(string folder, string ending) => Files.Where(f =>
        f.StartsWith(folder + "/", StringComparison.Ordinal) && f.EndsWith(ending, StringComparison.Ordinal));

    /// <summary>Returns the full path of a file or folder.</summary>
    public static string PathOf(string path) => Path.GetFullPath(path, Root);

    /// <summary>Reads a file, and converts its line endings to line feeds.</summary>
    public static string Read(string file) => File.ReadAllText(PathOf(file)).ReplaceLineEndings("\n");

    /// <summary>Returns whether a file or folder exists.</summary>
    public static bool Has(string path) => Path.Exists(PathOf(path));

    private static string FindRoot()
    {
        for (var at = new DirectoryInfo(AppContext.BaseDirectory); at is not null; at = at.Parent)
        {
            if (File.Exists(Path.Combine(at.FullName, Solution)))
                return at.FullName;
        }
        throw new DirectoryNotFoundException($"No {Solution} above {AppContext.BaseDirectory}.");
    }

    private static IEnumerable<string> Walk(string folder)
    {
        var own = Directory.EnumerateFiles(folder).Where(f => Path.GetFileName(f) != ".git");
        var below = Directory.EnumerateDirectories(folder).Where(HoldsSources).SelectMany(Walk);
        return own.Concat(below);
    }

    // Hidden folders belong to tools, except for the one with the CI script.
    private static bool HoldsSources(string folder)
    {
        var name = Path.GetFileName(folder);
        return name == ".ci" || (name[0] != '.' && !GeneratedFolders.Contains(name, StringComparer.Ordinal));
    }
}
