using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration.Values;

[Trait("Rule", "settings")]
public sealed class HintTests
{
    [Theory]
    [InlineData("call-timeout", "0", "off")]
    [InlineData("call-timeout", "0s", "off")]
    [InlineData("max-concurrent-calls", "0", "off")]
    [InlineData("call-timeout", "30", "30s or 30ms")]
    [InlineData("call-timeout", "90000", "90000ms")]
    [InlineData("timeout", "0", null)]
    public void A_hint_names_the_value_that_was_probably_meant(string key, string value, string? hint) =>
        Assert.Equal(hint, HintFor($"creto.circuit-breaker.{key}", value));

    [Theory]
    [InlineData("0")]
    [InlineData("-1")]
    [InlineData("90000")]
    [InlineData("7,5")]
    [InlineData("1KB")]
    [InlineData("00:00:00")]
    [InlineData("of")]
    public void No_key_suggests_a_value_that_it_refuses(string mistake)
    {
        var refused =
            from setting in CretoConfiguration.Reference.Effective()
            from hint in HintFor(setting.Key, mistake)?.Split(" or ") ?? []
            let expected = ProblemWith(setting.Key, mistake)!.Expected
            where ProblemWith(setting.Key, hint)?.Expected == expected // A conflict with another key is a new matter.
            select $"{setting.Key} = {hint}";

        Assert.Empty(refused);
    }

    private static string? HintFor(string key, string value) =>
        ProblemWith(key, value)?.Sentence.Split("(did you mean ") is [_, var hint] ? hint[..^"?).".Length] : null;

    private static ConfigurationProblem? ProblemWith(string key, string value) =>
        CretoConfiguration.Reference.WithValue(key, value).Check().FirstOrDefault(problem => problem.Key == key);
}
