namespace CretoAkka.Configuration.Hocon;

/// <summary>
/// Formats keys and values as HOCON. The text reads back as the same value and is safe to print on a terminal.
/// </summary>
internal static class HoconText
{
    /// <summary>Formats a full key.</summary>
    public static string Key(IEnumerable<string> segments) => string.Join('.', segments.Select(Segment));

    /// <summary>Formats a segment of a key, with quotes where HOCON needs them.</summary>
    public static string Segment(string segment) =>
        segment.Length > 0 && segment.All(NeedsNoQuotes) ? segment : Printable.Quote(segment);

    /// <summary>Formats a value, with quotes where HOCON needs them.</summary>
    public static string Value(string value) =>
        value.Length > 0 && value.All(c => NeedsNoQuotes(c) || c is '.' or '%') ? value : Printable.Quote(value);

    private static bool NeedsNoQuotes(char c) => char.IsAsciiLetterOrDigit(c) || c is '-' or '_';
}
