namespace CretoAkka.Configuration.Hocon;

/// <summary>A file that a configuration was read from, or an included file that was missing.</summary>
/// <param name="Path">
/// The full path. Symbolic links are not resolved, so reading the file again follows a changed link.
/// </param>
/// <param name="Text">The content; empty if the file is missing.</param>
internal sealed record SourceFile(string Path, string Text)
{
    /// <summary>Says what is wrong with a file that has become empty, and what to do.</summary>
    public const string Emptied = "has become empty or is missing; to remove its settings, write {} into it";

    /// <summary>Whether the file is missing, or contains only blanks and comments.</summary>
    public bool IsEmpty
    {
        get
        {
            var cursor = new TextCursor(Text, Path);
            cursor.SkipToItem();
            return cursor.AtEnd;
        }
    }

    /// <summary>
    /// Refuses a configuration in which a file has become empty. A file is briefly empty while an editor rewrites it in
    /// place, and applying that state would remove peers together with their queues.
    /// </summary>
    /// <param name="before">The files as they were at the previous read.</param>
    /// <param name="after">The files as they are read now.</param>
    /// <exception cref="CretoConfigurationException">There is such a file.</exception>
    public static void RefuseEmptied(IEnumerable<SourceFile> before, IEnumerable<SourceFile> after)
    {
        var filled = before.Where(file => !file.IsEmpty).Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        if (after.FirstOrDefault(file => filled.Contains(file.Path) && file.IsEmpty) is { } emptied)
            throw new CretoConfigurationException(
                ConfigurationProblem.OfText(new ConfigurationOrigin(emptied.Path), $"the file {Emptied}", found: null));
    }

    /// <summary>Reads the file again. If it cannot be read, the result has the error message as its text.</summary>
    public SourceFile ReadAgain()
    {
        try
        {
            return this with { Text = File.Exists(Path) ? HoconFile.TextOf(Path) : "" };
        }
        catch (CretoConfigurationException unreadable)
        {
            return this with { Text = unreadable.Message };
        }
    }
}
