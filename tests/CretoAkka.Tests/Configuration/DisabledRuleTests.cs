using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

public sealed class DisabledRuleTests
{
    [Theory]
    [InlineData("circuit-breaker.failure-rate.rate = 0.3", "circuit-breaker.failure-rate.rate")]
    [InlineData("circuit-breaker.slow-calls { duration = 2s, rate = 0.9 }", "circuit-breaker.slow-calls.duration")]
    [InlineData("circuit-breaker.peers.db.failure-rate.rate = 0.3", "circuit-breaker.peers.db.failure-rate.rate")]
    [InlineData("session.failure-rate { enabled = off, rate = 0.3 }", "session.failure-rate.rate")]
    [InlineData("instances.bulk.circuit-breaker.slow-calls.rate = 1", "instances.bulk.circuit-breaker.slow-calls.rate")]
    public void A_changed_setting_of_a_rule_that_is_off_gets_one_warning(string hocon, string key)
    {
        var warning = Assert.Single(WarningsOf(hocon));

        Assert.All(
            [$"creto.{key}", "enabled = on"], part => Assert.Contains(part, warning, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("circuit-breaker.failure-rate { enabled = on, rate = 0.3 }")]
    [InlineData("circuit-breaker.failure-rate { enabled = off, rate = 0.5 }")]
    [InlineData("circuit-breaker { failure-rate.rate = 0.3, peers.db.failure-rate.enabled = on }")]
    [InlineData("circuit-breaker { failure-rate.enabled = on, peers.db.failure-rate.rate = 0.3 }")]
    [InlineData("circuit-breaker { slow-calls { enabled = on, rate = 0.3 }, peers.db.slow-calls.enabled = off }")]
    [InlineData("circuit-breaker.slow-calls.rate = 0.3, instances.bulk.circuit-breaker.slow-calls.enabled = on")]
    [InlineData("session.failure-rate.rate = 0.3")]
    [InlineData("session.failure-rate.enabled = off")]
    public void A_default_or_a_setting_that_some_circuit_uses_gets_no_warning(string hocon) =>
        Assert.Empty(WarningsOf(hocon));

    private static IEnumerable<string> WarningsOf(string hocon) => CretoConfiguration.Reference
        .WithText($"creto {{ {hocon} }}", "node.conf").Warnings().Select(warning => warning.Sentence);
}
