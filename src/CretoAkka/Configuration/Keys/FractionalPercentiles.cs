using System.Globalization;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>Finds a percentile such as 0.99. It is valid, but makes the timeout follow the fastest calls.</summary>
internal static class FractionalPercentiles
{
    private const string Key = ".adaptive-timeout.percentile";

    public static IEnumerable<ConfigurationProblem> Find(ObjectNode root) =>
        from leaf in root.Find([CretoKeys.Root])?.Leaves(CretoKeys.Root) ?? []
        where leaf.Path.EndsWith(Key, StringComparison.Ordinal)
        let number = NumberOf(leaf.Value)
        where number is > 0 and < 1
        orderby leaf.Value.Origin.Line
        select ConfigurationProblem.OfNode(
            leaf.Value.Origin, leaf.Path, leaf.Value, "a percentage, not a fraction",
            (100 * number).ToString("0.####", CultureInfo.InvariantCulture));

    private static double NumberOf(ConfigurationNode value) =>
        double.TryParse((value as TextNode)?.Text, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
