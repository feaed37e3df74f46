using CretoAkka.Configuration.Keys;

namespace CretoAkka.Tests.Configuration.Keys;

[Trait("Rule", "settings")]
public sealed class SettingsDifferenceTests
{
    [Fact]
    public void A_change_of_a_common_setting_is_listed_once_and_not_for_each_peer_that_inherits_it()
    {
        var before = Texts.Read("creto.circuit-breaker { timeout = 5s, peers { a {}, b.failure-threshold = 7 } }");
        var after = Texts.Read("creto.circuit-breaker { timeout = 6s, peers { a {}, b.failure-threshold = 8 } }");

        Assert.Equal(
            ["creto.circuit-breaker.timeout 5s -> 6s", "creto.circuit-breaker.peers.b.failure-threshold 7 -> 8"],
            SettingsDifference.Between(before, after).Select(change => $"{change}"));
    }
}
