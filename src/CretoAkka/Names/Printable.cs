using System.Globalization;
using System.Text;

namespace CretoAkka;

/// <summary>Makes names and other untrusted text safe to print in a log or on a terminal.</summary>
internal static class Printable
{
    /// <summary>Formats a text in quotes. Characters that could control a terminal are escaped.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("\"", text.Length + 2);
        foreach (var c in text)
        {
            if (c is '"' or '\\')
                quoted.Append('\\').Append(c);
            else if (c == ' ' || IsVisible(c))
                quoted.Append(c);
            else
                quoted.Append(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
        }
        return quoted.Append('"').ToString();
    }

    /// <summary>Returns the text without quotes if it is safe on one line, otherwise with quotes.</summary>
    public static string Line(string text) =>
        text.All(c => c == ' ' || IsVisible(c)) ? text : Quote(text);

    /// <summary>Like <see cref="Line"/>, but keeps only the beginning of a long text.</summary>
    public static string Shorten(string text, int maxLength = 200) =>
        Line(text.Length > maxLength ? text[..maxLength] : text);

    /// <summary>Returns "a", "a and b" or "a, b and 3 more".</summary>
    /// <param name="first">The names to show.</param>
    /// <param name="count">The number of all names.</param>
    public static string List(IEnumerable<string> first, int count)
    {
        var names = first.Select(name => Shorten(name, PeerId.MaxLength)).ToList();
        if (count > names.Count)
            names.Add(string.Create(CultureInfo.InvariantCulture, $"{count - names.Count} more"));
        return names.Count < 2 ? string.Concat(names) : $"{string.Join(", ", names[..^1])} and {names[^1]}";
    }

    // False for the characters that must be escaped: control and format characters (some reverse the text direction),
    // surrogates, and separators (a line break could end the log entry).
    private static bool IsVisible(char c) => char.GetUnicodeCategory(c) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse
        or UnicodeCategory.OtherNotAssigned or UnicodeCategory.SpaceSeparator or UnicodeCategory.LineSeparator
        or UnicodeCategory.ParagraphSeparator);
}
