using System.Text.RegularExpressions;
using System.Xml.Linq;
using Mermaider;

namespace CretoAkka.Repository.Tests.Documents;

/// <summary>Renders each diagram, and checks that the picture is complete.</summary>
/// <remarks>
/// The renderer skips lines that it cannot parse, so these tests count the elements that it drew.
/// </remarks>
public sealed partial class DrawnDiagramsTests
{
    private const int PatienceMilliseconds = 10_000;

    [Fact]
    public void Each_diagram_is_drawn_with_its_arrows_and_its_words() =>
        Assert.All(Pages.FencesIn("mermaid"), fence => Assert.Equal("", Fault(fence.Text, [.. WordsOf(fence.Text)])));

    // Returns an empty string if the picture has every arrow and every word of the source.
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

    // A labelled box shows its label instead of its name.
    private static IEnumerable<string> WordsOf(string text)
    {
        var lines = Notation().Replace(text[text.IndexOf('\n', StringComparison.Ordinal)..], "");
        var named = Labelled().Matches(lines).Select(name => name.Value).ToHashSet(StringComparer.Ordinal);
        return Word().Matches(lines).Select(word => word.Value).Where(word => !named.Contains(word));
    }

    // Sequence diagram syntax. Only the text after it is drawn.
    [GeneratedRegex(@"participant \w+ as|\w+->>\w+:|Note over \w+:", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Notation();

    [GeneratedRegex(@"\w+", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Word();

    [GeneratedRegex(@"\w+(?=\[)", RegexOptions.None, PatienceMilliseconds)]
    private static partial Regex Labelled();
}
