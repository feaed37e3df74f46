using System.Globalization;

namespace CretoAkka.Repository.Tests;

/// <summary>What a source file may look like. Each rule returns the faults it finds, as sentences.</summary>
internal static class SourceShape
{
    public const int MostColumns = 120;

    // A row of a table of cases is one line.
    public const int MostTestColumns = 170;

    public const string Facade = "CretoAkka.PeerCircuits";

    public const int MostMethodLines = 50;

    /// <summary>Types declared in several files, except the façade, whose parts readers look up by name.</summary>
    public static IEnumerable<string> CutUp(IEnumerable<SourceFile> files) =>
        from part in files.SelectMany(file => file.PartialTypes.Select(type => (type, file.Path)))
        group part.Path by part.type into type
        let paths = type.Distinct(StringComparer.Ordinal).ToList()
        where paths.Count > 1 && type.Key != Facade
        select $"{type.Key} is declared in {paths.Count} files: {string.Join(", ", paths)}.";

    public static IEnumerable<string> TooWide(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.Lines.Index()
        let width = new StringInfo(line.Item).LengthInTextElements
        let most = IsTest(file) ? MostTestColumns : MostColumns
        where width > most
        select Sentence($"{file.Path}:{line.Index + 1} has {width} columns; at most {most}.");

    public static IEnumerable<string> MethodTooLong(IEnumerable<SourceFile> files) =>
        from file in files
        from method in file.Methods
        where method.Lines > MostMethodLines
        select Sentence($"{file.Path}: {method.Name} has {method.Lines} lines; at most {MostMethodLines}.");

    public static IEnumerable<string> InAnotherNamespace(IEnumerable<SourceFile> files) =>
        from file in files
        from name in file.HasGlobalType ? file.Namespaces.Append("none") : file.Namespaces
        where name != file.FolderNamespace
        select $"{file.Path} declares namespace {name}; its folder is {file.FolderNamespace}.";

    public static IEnumerable<string> WaitingForTime(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.TimedWaits
        select Sentence($"{file.Path}:{line} waits for time to pass; await a condition or move a clock.");

    private static bool IsTest(SourceFile file) => file.Path.StartsWith("tests/", StringComparison.Ordinal);

    private static string Sentence(FormattableString text) => FormattableString.Invariant(text);
}
