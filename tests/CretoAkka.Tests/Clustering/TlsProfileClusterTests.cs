using Akka.Actor;
using Akka.Cluster;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Clustering;

[Trait("Rule", "failure-detection")]
public sealed class TlsProfileClusterTests
{
    // The profile's untrusted mode is the subject here, so the nodes need no certificates.
    private const string Hocon = """
        include "tls"
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, enable-ssl = off }
        akka.cluster { gossip-interval = 200ms, leader-actions-interval = 200ms, downing-provider-class = "" }
        """;

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_cluster_forms_in_the_untrusted_mode_of_the_profile_tls()
    {
        var config = CretoConfiguration.Reference.WithText(Hocon, "node.conf").ToConfig();
        using ActorSystem one = ActorSystem.Create("shop", config), two = ActorSystem.Create("shop", config);
        Assert.True(config.GetBoolean("akka.remote.untrusted-mode"));
        var seed = Cluster.Get(one).SelfAddress;

        Cluster.Get(one).JoinSeedNodes([seed]);
        Cluster.Get(two).JoinSeedNodes([seed]);

        await Await.ThatAsync(() => Cluster.Get(two).SelfMember.Status == MemberStatus.Up, "the second node is up");
    }
}
