namespace CretoAkka.Repository.Tests;

/// <summary>Rules for source files. Each rule returns a message for every violation.</summary>
internal static class SourceShape
{
    public const string Facade = "CretoAkka.PeerCircuits";

    /// <summary>Types declared in several files, except the façade, whose parts readers look up by name.</summary>
    public static IEnumerable<string> CutUp(IEnumerable<SourceFile> files) =>
        from part in files.SelectMany(file => file.PartialTypes.Select(type => (type, file.Path)))
        group part.Path by part.type into type
        let paths = type.Distinct(StringComparer.Ordinal).ToList()
        where paths.Count > 1 && type.Key != Facade
        select $"{type.Key} is declared in {paths.Count} files: {string.Join(", ", paths)}.";

    public static IEnumerable<string> InAnotherNamespace(IEnumerable<SourceFile> files) =>
        from file in files
        from name in file.HasGlobalType ? file.Namespaces.Append("none") : file.Namespaces
        where name != file.FolderNamespace
        select $"{file.Path} declares namespace {name}; its folder is {file.FolderNamespace}.";

    public static IEnumerable<string> WaitingForTime(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.TimedWaits
        select Sentence($"{file.Path}:{line} waits for time to pass; await a condition or move a clock.");

    private static string Sentence(FormattableString text) => FormattableString.Invariant(text);
}
