using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration.Keys;

/// <summary>Keys outside their section are not refused, and have no effect.</summary>
[Trait("Rule", "settings")]
public sealed class StraySectionTests
{
    [Theory]
    [InlineData("circuit-breaker.timeout = 3s", 27, "circuit-breaker.timeout", "3s", "circuit-breaker.timeout")]
    [InlineData("circuit-breaker { tiemout = 3s }", 29, "circuit-breaker.tiemout", "3s", "circuit-breaker.timeout")]
    [InlineData(
        "circuit-breaker.peers.node-2.timeout = 3s", 40, "circuit-breaker.peers.node-2.timeout", "3s",
        "circuit-breaker.peers.node-2.timeout")]
    [InlineData("quorum.members { a = 1 }", 22, "quorum.members.a", "1", "quorum.members.a")]
    [InlineData("session.enabled = off", 19, "session.enabled", "off", "session.enabled")]
    [InlineData("dashboard.token = secret", 19, "dashboard.token", "\"***\"", "dashboard.token")]
    public void A_section_of_creto_outside_it_is_a_warning_with_the_key_that_was_meant(
        string text, int column, string key, string value, string meant)
    {
        var configuration = Texts.Over(text);

        Assert.Equal(
            $"node.conf:1:{column}: {key} is {value}; expected this key inside the section creto, "
            + $"because it has no effect elsewhere (did you mean creto.{meant}?).",
            Assert.Single(configuration.Warnings()).Sentence);
        Assert.Empty(configuration.Check());
    }

    [Fact]
    public void Each_section_is_one_warning_at_its_first_value() => Assert.Equal(
        [("circuit-breaker.timeout", 2), ("session.keep-alive", 1)],
        Texts.Over("session { keep-alive = 1s }\ncircuit-breaker { timeout = 1s, mode = off }").Warnings()
            .Select(warning => (warning.Key!, warning.Origin.Line)));

    [Theory]
    [InlineData("")]
    [InlineData("creto.circuit-breaker.timeout = 3s")]
    [InlineData("app { circuit-breaker.timeout = 3s }")]
    [InlineData("session = mine")]
    [InlineData("akka.loglevel = INFO")]
    public void Other_sections_cause_no_warning(string text) => Assert.Empty(Texts.Over(text).Warnings());

    [Theory]
    [InlineData("CRETO { circuit-breaker.timeout = 9s }", "CRETO.circuit-breaker.timeout")]
    [InlineData("akka { creto.circuit-breaker.timeout = 9s }", "akka.creto.circuit-breaker.timeout")]
    [InlineData("circuit-breaker.timeout = 9s", "circuit-breaker.timeout")]
    public void Settings_that_nothing_reads_are_a_warning_wherever_they_come_from(string text, string key)
    {
        var read = CretoConfiguration.Reference.WithConfig(ConfigurationFactory.ParseString(text));

        foreach (var configuration in new[] { Texts.Over(text), read })
        {
            var warning = Assert.Single(configuration.Warnings());
            Assert.Equal(key, warning.Key);
            Assert.Contains("did you mean creto.circuit-breaker.timeout?", warning.Sentence, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_substitution_that_akka_misreads_is_a_warning() => Assert.Contains(
        "misreads ${?X}",
        Assert.Single(CretoConfiguration.Reference.WithConfig(ConfigurationFactory.ParseString("a = ${?X}")).Warnings())
            .Sentence,
        StringComparison.Ordinal);

    [Fact]
    public void A_substitution_that_akka_misreads_is_named_before_the_problems_that_it_causes()
    {
        var config = ConfigurationFactory.ParseString("""
            creto {
              circuit-breaker {
                timeout = ${?X}
                peers { a {} }
              }
            }
            """);

        var thrown = Assert.Throws<CretoConfigurationException>(() => CretoSettings.From(config));

        Assert.Contains("misreads ${?X}", thrown.Problems[0].Sentence, StringComparison.Ordinal);
        Assert.Equal("creto.peers", thrown.Problems[1].Key);
    }

    [Fact]
    public void Sections_that_akka_has_parsed_belong_to_the_application() => Assert.Empty(
        CretoConfiguration.Reference.WithConfig(ConfigurationFactory.ParseString("session.enabled = off")).Warnings());
}
