using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

public sealed class SettingsLogTests : TwoNodes
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_update_logs_only_the_changed_values_and_only_once(bool isForAll)
    {
        Start(nodes: "abc");
        var before = isForAll ? A.Circuits.Settings.Default : A.Circuits.GetSettings("b");
        var after = before with { Circuit = before.Circuit with { FailureThreshold = 7 } };

        Assert.True(isForAll ? A.Circuits.UpdateSettings(after) : A.Circuits.UpdateSettings("b", after));
        Network.Settle();

        var line = Assert.Single(A.Warnings);
        Assert.Contains("failure-threshold 5 -> 7", line, StringComparison.Ordinal);
        Assert.DoesNotContain("timeout", line, StringComparison.OrdinalIgnoreCase);
    }
}
