using System.Text.RegularExpressions;
using System.Xml.Linq;
using Mermaider;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>Diagrams are drawn, and the pictures have all that is written.</summary>
/// <remarks>
/// The renderer passes over a line that it cannot read, so these tests count what it drew.
/// </remarks>
public sealed partial class DrawnDiagramsTests
{
    private const int PatienceMilliseconds = 10_000;

    [Fact]
    public void Each_diagram_is_drawn_with_its_arrows_and_its_words() =>
        Assert.All(Pages.FencesIn("mermaid"), fence => Assert.Equal("", Fault(fence.Text, [.. WordsOf(fence.Text)])));

    // Empty: a picture with an arrow for each that is written, and with each word.
    private static string Fault(string text, IReadOnlyCollection<string> words)
    {
        XElement picture;
        try
        {
            picture = XElement.Parse(MermaidRenderer.RenderSvg(text));
        }
        catch (MermaidParseException refusal)
        {
            return refusal.Message;
        }
        var arrows = picture.Descendants().Count(shape => shape.Attribute("class")?.Value is "edge" or "message");
        var written = text.Split(["-->", "->>"], StringSplitOptions.None).Length - 1;
        if (arrows != written)
            return FormattableString.Invariant($"{arrows} arrows of {written}");
        var drawn = picture.Descendants().Where(shape => shape.Name.LocalName == "text")
            .SelectMany(label => Word().Matches(label.Value)).Select(word => word.Value);
        var absent = words.Except(drawn, StringComparer.Ordinal).ToList();
        return absent.Count > 0 ? $"without {string.Join(", ", absent)}" : "";
    }

    // A box that has a label shows that instead of its name.
    private static IEnumerable<string> WordsOf(string text)
    {
        var lines = Notation().Replace(text[text.IndexOf('\n', StringComparison.Ordinal)..], "");
        var named = Labelled().Matches(lines).Select(name => name.Value).ToHashSet(StringComparer.Ordinal);
        return Word().Matches(lines).Select(word => word.Value).Where(word => !named.Contains(word));
    }

    // In a sequence diagram, only what follows this is drawn as text.
    [GeneratedRegex(@"participant \w+ as|\w+->>\w+:|Note over \w+:", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Notation();

    [GeneratedRegex(@"\w+", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Word();

    [GeneratedRegex(@"\w+(?=\[)", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Labelled();
}
