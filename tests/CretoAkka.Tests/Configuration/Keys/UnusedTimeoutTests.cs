using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration.Keys;

/// <summary>A request timeout that has no effect because the adaptive timeout is on.</summary>
[Trait("Decision", "D21")]
public sealed class UnusedTimeoutTests
{
    [Theory]
    [InlineData("circuit-breaker")]
    [InlineData("circuit-breaker.peers.b")]
    [InlineData("instances.bulk.circuit-breaker")]
    [InlineData("instances.bulk.circuit-breaker.peers.b")]
    public void A_request_timeout_without_effect_is_a_warning_with_the_key_that_has_one(string section)
    {
        var configuration = Texts.Over($"creto.{section}.request-timeout = 3s");

        Assert.Equal(
            $"node.conf:1:{section.Length + 26}: creto.{section}.request-timeout is 3s; expected "
            + "adaptive-timeout.shortens-calls = off with it, because the adaptive timeout replaces it "
            + $"(did you mean creto.{section}.call-timeout?).",
            Assert.Single(configuration.Warnings()).Sentence);
        Assert.Empty(configuration.Check());
    }

    [Theory]
    [InlineData("request-timeout = 3s, adaptive-timeout.enabled = off")]
    [InlineData("request-timeout = 3s, adaptive-timeout.base-timeout = 3s")]
    [InlineData("adaptive-timeout.base-timeout = 3s")]
    public void A_request_timeout_that_has_an_effect_or_equals_the_base_timeout_causes_no_warning(string circuits)
    {
        var configuration = Texts.Over($"creto.circuit-breaker {{ {circuits} }}");

        Assert.Empty(configuration.Warnings());
        Assert.Empty(CretoConfiguration.Reference.WithConfig(configuration.ToConfig()).Warnings());
    }

    [Fact]
    public void The_shipped_files_do_not_warn_of_themselves() => Assert.All(
        Directory.GetFiles(Path.GetDirectoryName(Texts.Shipped("reference.conf"))!, "*.conf"),
        file => Assert.Empty(CretoConfiguration.Reference.WithFile(file).Warnings()));
}
