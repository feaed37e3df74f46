using System.Text.RegularExpressions;

namespace CretoAkka.Prometheus;

/// <summary>Converts the name of a peer to a label value. Different names always give different values.</summary>
/// <remarks>
/// prometheus-net escapes quotes, backslashes and line ends. This class also writes control characters and unpaired
/// surrogates as <c>\uXXXX</c>. Unescaped, all unpaired surrogates would be exported as the same character, and two
/// peers could share one series. If a name contains the literal text <c>\uXXXX</c>, that backslash is escaped too, so
/// that the name cannot collide with an escaped name.
/// </remarks>
internal static partial class LabelValue
{
    [GeneratedRegex(
        @"\p{Cc}|\\(?=u[0-9A-F]{4})|[\uD800-\uDBFF](?![\uDC00-\uDFFF])|(?<![\uD800-\uDBFF])[\uDC00-\uDFFF]",
        RegexOptions.None, 10_000)]
    private static partial Regex MustEscape { get; }

    public static string Of(string name) =>
        MustEscape.Replace(name, static found => FormattableString.Invariant($"\\u{(int)found.Value[0]:X4}"));
}
