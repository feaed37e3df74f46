namespace CretoAkka.TestSupport;

/// <summary>Reads the README, the pages of the manual, and their code blocks.</summary>
internal static class Pages
{
    private const string Mark = "```";

    /// <summary>The paths of all pages, relative to the root of the repository.</summary>
    public static IEnumerable<string> All =>
    [
        "README.md", "CHANGELOG.md",
        .. ((string[])["docs", "hocon", "src", "tests"]).SelectMany(folder => WorkingCopy.FilesIn(folder, ".md")),
    ];

    /// <summary>Returns the code blocks of all pages that are in one of these languages.</summary>
    public static IEnumerable<Fence> FencesIn(params string[] languages) =>
        All.SelectMany(FencesOf).Where(fence => languages.Contains(fence.Language, StringComparer.Ordinal));

    /// <summary>Returns the code blocks of one page, in order.</summary>
    public static IEnumerable<Fence> FencesOf(string page)
    {
        List<string>? inside = null;
        var language = "";
        foreach (var (number, line) in WorkingCopy.Read(page).Split('\n').Index())
        {
            if (!line.StartsWith(Mark, StringComparison.Ordinal))
                inside?.Add(line);
            else if (inside is null)
                (inside, language) = ([], line[Mark.Length..].Trim());
            else
            {
                yield return new Fence(page, number + 1 - inside.Count, language, string.Join('\n', inside));
                inside = null;
            }
        }
    }
}
