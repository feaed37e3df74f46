namespace CretoAkka.TestSupport;

/// <summary>A fenced code block in a page of the manual.</summary>
/// <param name="Page">The page's path from the root of the repository.</param>
/// <param name="Line">The number of its first line, counted from 1.</param>
/// <param name="Language">The word after the opening backticks, or an empty string.</param>
/// <param name="Text">The code.</param>
public sealed record Fence(string Page, int Line, string Language, string Text)
{
    /// <summary>Formats the location as page:line.</summary>
    public override string ToString() => FormattableString.Invariant($"{Page}:{Line}");
}
