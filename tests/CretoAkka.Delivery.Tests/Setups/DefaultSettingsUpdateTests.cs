using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class DefaultSettingsUpdateTests : TwoNodes
{
    [Fact]
    public void The_settings_for_all_peers_can_neither_have_an_address_nor_switch_off_sessions()
    {
        var circuits = Network.Start("a").Circuits;
        var defaults = CretoSettings.Reference.Default;

        Assert.Throws<ArgumentException>(
            "settings", () => circuits.UpdateSettings(defaults with { Address = VirtualNode.AddressOf("b") }));
        Assert.Throws<ArgumentException>("settings", () => circuits.UpdateSettings(defaults with { Session = false }));
    }
}
