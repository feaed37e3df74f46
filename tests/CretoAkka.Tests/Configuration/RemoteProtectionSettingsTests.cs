using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

[Trait("Rule", "authentication")]
public sealed class RemoteProtectionSettingsTests
{
    private const string Adapters = "akka.remote.dot-netty.tcp.applied-adapters";
    private const string Paths = "akka.remote.trusted-selection-paths";

    [Fact]
    public void The_protection_keeps_the_adapters_and_the_trusted_paths_of_the_application()
    {
        var own = ConfigurationFactory.ParseString($"{Adapters} = [trttl]\n{Paths} = [\"/user/open\"]");

        var protection = RemoteProtection.Above(own);

        Assert.Equal(["creto-keys", "trttl"], protection.GetStringList(Adapters));
        Assert.Equal(
            ["/user/open", "/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver"],
            protection.GetStringList(Paths));
    }
}
