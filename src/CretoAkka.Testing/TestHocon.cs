using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Testing;

/// <summary>Reads the HOCON of a test as a real node would, with the same profiles and warnings.</summary>
internal static class TestHocon
{
    /// <summary>Lays named texts over the defaults of the kit. A later text overrides an earlier one.</summary>
    public static Config Read(string defaults, params (string? Text, string Name)[] texts)
    {
        var whole = CretoConfiguration.Reference.WithText(defaults, "the test kit");
        List<ConfigurationProblem> forgiven = [];
        foreach (var (text, name) in texts.Where(layer => !string.IsNullOrEmpty(layer.Text)))
        {
            try
            {
                var next = whole.WithTextOfFile(text!, name);
                next.ToOwnConfig(); // Throws if a substitution cannot be resolved.
                whole = next;
            }
            catch (CretoConfigurationException refusal) when (ParseWithAkka(text!) is { } lenient)
            {
                forgiven.AddRange(refusal.Problems);
                whole = whole.WithConfig(lenient);
            }
        }
        return whole.ToOwnConfig(warnings: [.. whole.FileWarnings(), .. forgiven]);
    }

    // Existing tests may rely on what only Akka's parser accepts, such as a missing closing brace.
    private static Config? ParseWithAkka(string text)
    {
        try
        {
            return ConfigurationFactory.ParseString(text);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }
}
