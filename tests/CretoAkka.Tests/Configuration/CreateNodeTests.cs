using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Configuration;

[Trait("Category", "Long")]
public sealed class CreateNodeTests
{
    private const string Tcp = "akka.remote.dot-netty.tcp";

    private readonly CretoConfiguration _group = CretoConfiguration.Reference.WithText($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF }
        creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }
        creto.circuit-breaker.peers {
          a.address = "akka.tcp://group@127.0.0.1:{{NodeFiles.FreePort()}}/user/replica"
          b.address = "akka.tcp://group@127.0.0.1:{{NodeFiles.FreePort()}}/user/replica"
        }
        """, "group");

    [Theory]
    [InlineData("")]
    [InlineData(Support.RemoteNetworkTest.DotNetty)]
    public async Task Nodes_that_share_one_file_reach_each_other_under_their_names(string transportOfB)
    {
        using var a = _group.CreateNode("a");
        using var b = _group.WithText(transportOfB, "own").CreateNode("b");
        Assert.Contains(
            "SocketTransport", a.Settings.Config.GetString($"{Tcp}.transport-class"), StringComparison.Ordinal);
        b.ActorOf(Props.Create(() => new NameOfSender()), "replica");

        Assert.NotNull(PeerCircuits.Find(b));
        Assert.Equal("a", await PeerCircuits.Get(a).GetActor("b").Ask<string>("who", Await.Limit));
    }

    [Theory]
    [InlineData("")]
    [InlineData("include \"sockets\"")]
    [InlineData(Support.RemoteNetworkTest.DotNetty)]
    public void A_taken_port_gives_one_message_with_the_address_and_the_cause(string transport)
    {
        var address = ActorPath.Parse(_group.ToSettings().Peers["a"].Address!).Address;
        using var other = new TcpListener(IPAddress.Loopback, address.Port!.Value);
        other.Start();

        var error = Assert.Throws<AggregateException>(() => _group.WithText(transport, "more").CreateNode("a"));

        var cause = Assert.IsType<SocketException>(Assert.Single(error.InnerExceptions));
        Assert.StartsWith($"This node cannot listen at {address}.", error.Message, StringComparison.Ordinal);
        Assert.Contains(cause.Message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0.0.0.0", "node.example")]
    [InlineData("::", "node.example")]
    [InlineData("127.0.0.1", null)]
    public void The_entry_gives_the_public_host_name_if_all_interfaces_are_bound(string bound, string? announced)
    {
        var listed = Address.Parse("akka.tcp://group@node.example:2551");

        var tcp = ListedNode.ListeningAt(listed, _group.WithValue($"{Tcp}.hostname", bound)).ToConfig().GetConfig(Tcp);

        Assert.Equal((bound, announced), (tcp.GetString("hostname"), tcp.GetString("public-hostname")));
    }

    [Theory]
    [InlineData("c", "", "creto.circuit-breaker.peers: a, b")]
    [InlineData("a", "creto.node = b", "the name that CreateNode was given")]
    [InlineData("a", $"{Tcp}.public-port = 1", "expected akka.tcp://group@127.0.0.1:1,")]
    [InlineData("a", "akka.actor.provider = local", "expected akka://group,")]
    public void A_node_that_its_peers_would_not_find_is_refused_and_frees_its_port(string name, string more, string why)
    {
        var refusal = Assert.Throws<CretoConfigurationException>(() => _group.WithText(more, "more").CreateNode(name));

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        using var corrected = _group.CreateNode("a");
    }

    [Fact]
    public void A_setup_that_would_replace_the_configuration_is_refused()
    {
        Assert.Throws<ArgumentException>(() => _group.CreateNode("a", BootstrapSetup.Create()));
        Assert.Throws<ArgumentException>(
            () => _group.CreateNode("a", new PeerCircuitsSetup { Settings = CretoSettings.Reference }));
    }

    [Fact]
    public void The_shared_file_can_be_loaded_again_but_cannot_rename_the_node()
    {
        using var a = _group.CreateNode("a");
        var circuits = PeerCircuits.Get(a);

        Assert.False(circuits.UpdateSettings(_group.ToSettings()));
        Assert.False(circuits.ReloadSettings());
        circuits.UpdateSettings(_group.WithValue("creto.circuit-breaker.failure-threshold", "9").ToSettings());

        Assert.Equal(("a", 9), (circuits.Settings.Node, circuits.GetSettings("b").Circuit.FailureThreshold));
        Assert.Throws<CretoConfigurationException>(
            () => circuits.UpdateSettings(_group.WithValue("creto.node", "b").ToSettings()));
    }

    private sealed class NameOfSender : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell($"{PeerCircuits.PeerOf(Sender)}");
    }
}
