namespace CretoAkka.Configuration.Hocon;

/// <summary>A file that a configuration was read from, or would have been if it existed.</summary>
/// <param name="Path">The full path. Links in it are not resolved, so it follows a link that changes.</param>
/// <param name="Text">The content; empty if the file is missing.</param>
internal sealed record SourceFile(string Path, string Text)
{
    /// <summary>Says what is wrong with a file that has become empty, and what to do.</summary>
    public const string Emptied = "has become empty or is missing; to remove its settings, write {} into it";

    /// <summary>Whether it is missing, or has nothing but blanks and comments.</summary>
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
    /// Refuses a configuration with a file that has become empty. That is how a file looks while it is written in
    /// place, and applying it would remove peers with their queues.
    /// </summary>
    /// <param name="before">The files as they were read last.</param>
    /// <param name="after">The files as they are read now.</param>
    /// <exception cref="CretoConfigurationException">There is such a file.</exception>
    public static void RefuseEmptied(IEnumerable<SourceFile> before, IEnumerable<SourceFile> after)
    {
        var filled = before.Where(file => !file.IsEmpty).Select(file => file.Path).ToHashSet(StringComparer.Ordinal);
        if (after.FirstOrDefault(file => filled.Contains(file.Path) && file.IsEmpty) is { } emptied)
            throw new CretoConfigurationException(
                ConfigurationProblem.OfText(new ConfigurationOrigin(emptied.Path), $"the file {Emptied}", found: null));
    }

    /// <summary>Returns the file as it is now. If it cannot be read, its text is the reason.</summary>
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
