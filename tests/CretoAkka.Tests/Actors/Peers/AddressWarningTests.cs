using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Peers;

public sealed class AddressWarningTests : VirtualNetworkTest
{
    [Theory]
    [InlineData("", true, 1)]
    [InlineData("/user", true, 1)]
    [InlineData("/replica", true, 1)]
    [InlineData("/user/worker-*", true, 1)]
    [InlineData("/system/sharding/orders", true, 1)]
    [InlineData("/user/creto", true, 1)]
    [InlineData("/user/parent/$a", true, 0)]
    [InlineData("/user/replica#123", true, 0)]
    [InlineData("/user/worker-*", false, 0)]
    public void An_address_that_no_session_can_deliver_to_is_warned_of_once(string path, bool session, int warnings)
    {
        var a = Network.Start("a", TestSettings.Of(Peer with { Session = session }));

        a.Circuits.AddPeer(B, $"akka.tcp://b@b:1{path}");
        a.Circuits.AddPeer(B, $"akka.tcp://b@b:1{path}");

        Assert.Equal(
            warnings,
            a.Warnings.Count(line => line.Contains("is not one actor below /user", StringComparison.Ordinal)));
    }
}
