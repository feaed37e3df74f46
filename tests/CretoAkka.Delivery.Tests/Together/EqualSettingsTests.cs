using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

[Trait("Rule", "peers")]
public sealed class EqualSettingsTests : TwoNodes
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_client_stays_a_client_unless_its_settings_change(bool areEqual)
    {
        Network.Start("a", hocon: "creto.quorum.retain-record = 5s");
        Network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        Pass(1);

        A.Circuits.UpdateSettings("b", A.Circuits.GetSettings("b") with { EarlyProbes = areEqual });

        Assert.Equal(areEqual, A.Circuits.FindPeer("b")!.IsClient);
        B.Kill();
        Pass(15);
        Assert.Equal(areEqual, A.Circuits.FindPeer("b") is null);
    }
}
