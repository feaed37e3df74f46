using System.Xml.Linq;

namespace CretoAkka.Repository.Tests;

/// <summary>The references of an MSBuild project, including those in imported files.</summary>
internal sealed class ProjectFile
{
    private readonly List<XElement> _items = [];

    private ProjectFile(string name) => Name = name;

    public string Name { get; }

    /// <summary>The names of referenced projects, regardless of MSBuild conditions.</summary>
    public IEnumerable<string> Projects => Includes("ProjectReference")
        .Select(path => System.IO.Path.GetFileNameWithoutExtension(path.Replace('\\', '/')));

    /// <summary>The package, framework and assembly references that flow to this project's consumers.</summary>
    public IEnumerable<string> LeakingReferences => Includes("PackageReference", Leaks)
        .Concat(Includes("FrameworkReference", Leaks))
        .Concat(Includes("Reference"));

    /// <summary>Reads a project, its imports (found by <paramref name="read"/>) and the props above it.</summary>
    /// <param name="path">The path from the repository root, with forward slashes.</param>
    /// <param name="read">Returns a file's text, or null if the file does not exist.</param>
    public static ProjectFile Read(string path, Func<string, string?> read)
    {
        var project = new ProjectFile(System.IO.Path.GetFileNameWithoutExtension(path));
        project.Take(path, read);
        project.Take("src/Directory.Build.props", read);
        return project;
    }

    private void Take(string path, Func<string, string?> read)
    {
        if (read(path) is not { } text)
            return;
        var elements = XElement.Parse(text).DescendantsAndSelf().ToArray();
        _items.AddRange(elements.Where(e => e.Attribute("Include") is not null));
        foreach (var import in elements.Where(e => e.Name.LocalName == "Import"))
            Take(Resolve(path, import.Attribute("Project")?.Value ?? ""), read);
    }

    private IEnumerable<string> Includes(string item, Func<XElement, bool>? where = null) => _items
        .Where(e => e.Name.LocalName == item && (where is null || where(e)))
        .SelectMany(e => e.Attribute("Include")!.Value.Split(';', StringSplitOptions.TrimEntries));

    private static bool Leaks(XElement reference) => !string.Equals(
        reference.Attribute("PrivateAssets")?.Value ?? reference.Elements()
            .FirstOrDefault(e => e.Name.LocalName == "PrivateAssets")?.Value,
        "all",
        StringComparison.OrdinalIgnoreCase);

    // "src/A/A.csproj" and "../B.props" give "src/B.props".
    private static string Resolve(string from, string import)
    {
        var folders = new Stack<string>(from.Split('/')[..^1]);
        foreach (var part in import.Replace('\\', '/').Split('/'))
        {
            if (part == "..")
                folders.TryPop(out _);
            else
                folders.Push(part);
        }
        return string.Join('/', folders.Reverse());
    }
}
