using System.Globalization;

namespace CretoAkka.Mutation;

/// <summary>The lines of the libraries to mutate. The current folder is the repository's root.</summary>
internal sealed class Selection
{
    private static readonly (int First, int Last) AllLines = (1, int.MaxValue);

    private readonly ILookup<string, (int First, int Last)> _ranges;

    private Selection(IEnumerable<(string File, (int, int) Lines)> ranges) => _ranges = ranges
        .Where(range => IsOfLibrary(range.File))
        .ToLookup(range => range.File, range => range.Lines, StringComparer.Ordinal);

    public IReadOnlyList<string> Files => [.. _ranges.Select(file => file.Key).Order(StringComparer.Ordinal)];

    /// <summary>The test classes whose files differ from the commit.</summary>
    public HashSet<string> ChangedTests { get; private init; } = [];

    /// <summary>Returns whether an argument is meant as a path, and not as a commit.</summary>
    public static bool IsPath(string argument) =>
        Path.Exists(argument) || argument.StartsWith("src/", StringComparison.Ordinal);

    /// <summary>Selects whole folders and files.</summary>
    public static Selection Of(IEnumerable<string> paths) => new(
        from path in paths
        from file in FilesIn(path)
        select (Path.GetRelativePath(".", file), AllLines));

    /// <summary>Selects the lines that differ from a commit, whether or not they are committed.</summary>
    public static async Task<Selection> ChangedSinceAsync(string commit)
    {
        var diff = await Tool.RunAsync(
            ".", "git", "diff", "--unified=0", "--no-prefix", "--no-color", "--no-ext-diff", commit, "--", "src");
        var added = await Tool.RunAsync(".", "git", "ls-files", "--others", "--exclude-standard");
        var tests = await Tool.RunAsync(".", "git", "diff", "--name-only", commit, "--", "tests");
        return new(RangesOf(diff).Concat(added.Split('\n').Select(file => (file, AllLines))))
        {
            ChangedTests = [.. $"{tests}\n{added}".Split('\n').Select(file => Path.GetFileNameWithoutExtension(file))],
        };
    }

    /// <summary>Returns the name of the library that a file belongs to.</summary>
    public static string LibraryOf(string file) => file.Split('/')[1];

    public bool Contains(Mutant mutant) =>
        _ranges[mutant.File].Any(range => range.First <= mutant.LastLine && mutant.Line <= range.Last);

    private static bool IsOfLibrary(string file) => file.Split('/') is ["src", var project, not ("bin" or "obj"), ..]
        && file.EndsWith(".cs", StringComparison.Ordinal)
        && File.Exists($"src/{project}/PublicAPI.Shipped.txt");

    private static IEnumerable<string> FilesIn(string path) =>
        File.Exists(path) ? [path]
        : Directory.Exists(path) ? Directory.EnumerateFiles(path, "*.cs", SearchOption.AllDirectories)
        : throw new ToolException($"There is no folder or file {path}.");

    // A hunk begins with "@@ -OLD +FIRST,COUNT @@", where a count of 1 is left out.
    private static IEnumerable<(string, (int, int))> RangesOf(string diff)
    {
        var file = "";
        foreach (var words in diff.Split('\n').Select(line => line.Split(' ')))
        {
            if (words is ["+++", var name])
                file = name;
            if (words is not ["@@", _, ['+', .. var hunk], ..])
                continue;
            var numbers = Array.ConvertAll($"{hunk},1".Split(','), one => int.Parse(one, CultureInfo.InvariantCulture));
            if (numbers[1] > 0)
                yield return (file, (numbers[0], numbers[0] + numbers[1] - 1));
        }
    }
}
