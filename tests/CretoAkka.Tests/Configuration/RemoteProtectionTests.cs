using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using CretoAkka.Circuits;
using CretoAkka.Configuration;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Configuration;

/// <summary>Nodes with signing keys, over real Akka.Remote.</summary>
[Trait("Rule", "authentication")]
[Trait("Category", "Long")]
public sealed class RemoteProtectionTests
{
    private const string Remote = "akka.remote";
    private const string Adapters = $"{Remote}.dot-netty.tcp.applied-adapters";
    private const string OwnLists = $"{Adapters} = [\"trttl\"]\n{Remote}.trusted-selection-paths = [\"/user/open\"]";

    private readonly int[] _ports = [NodeFiles.FreePort(), NodeFiles.FreePort()];

    [Theory]
    [InlineData("", false)]
    [InlineData(RemoteNetworkTest.DotNetty, false)]
    [InlineData($"{Adapters} = []", false)]
    [InlineData($"{RemoteProtection.Switch} = off", true)]
    public async Task Another_node_cannot_send_in_the_name_of_a_node_with_keys(string hocon, bool can)
    {
        using ActorSystem a = Start("a", hocon), b = Start("b", hocon);
        var (atA, atB) = (Target(a), Target(b));

        b.ActorSelection($"{AddressOf(a)}/user/creto").Tell(new CircuitProtocol.Send("b", "forged"));
        PeerCircuits.Get(b).Send("a", "behind it");
        await Await.ThatAsync(() => atA.Messages.Contains("behind it"), "the session works");
        PeerCircuits.Get(a).Send("b", "last");

        await Await.ThatAsync(() => atB.Messages.Count >= (can ? 2 : 1), "the messages of a have arrived");
        Assert.Equal(can, atB.Messages.Contains("forged"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_log_of_a_refused_message_names_the_setting(bool isHarmful)
    {
        using ActorSystem a = Start("a", "akka { loglevel = WARNING, loggers = [] }"), b = Start("b");
        var log = new RecordingRef(a);
        a.EventStream.Subscribe(log, typeof(Akka.Event.Warning));

        b.ActorSelection($"{AddressOf(a)}/user/replica").Tell(isHarmful ? Kill.Instance : 1);

        await Await.ThatAsync(
            () => log.Messages.Any(line => $"{line}".Contains(RemoteProtection.Switch, StringComparison.Ordinal)),
            "the refusal is logged");
    }

    [Fact]
    public void The_protection_adds_to_the_lists_of_the_application()
    {
        using var a = Start("a", OwnLists, scheme: "akka.trttl.tcp");

        Assert.True(RemoteFilter.Protects(a));
        Assert.Equal("trttl", a.Settings.Config.GetStringList(Adapters)[^1]);
        Assert.Equal(
            ["/user/open", "/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver"],
            a.Settings.Config.GetStringList($"{Remote}.trusted-selection-paths"));
    }

    [Fact]
    public async Task A_cluster_forms_between_nodes_with_keys()
    {
        var hocon =
            $"akka.actor.provider = cluster\nakka.cluster.seed-nodes = [\"akka.tcp://g@127.0.0.1:{_ports[0]}\"]";
        using ActorSystem a = Start("a", hocon), b = Start("b", hocon);

        await Await.ThatAsync(
            () => Cluster.Get(b).State.Members.Count(member => member.Status == MemberStatus.Up) == 2, "both are up");
    }

    [Fact]
    public void Untrusted_mode_that_is_written_as_off_refuses_the_start() => Assert.Contains(
        RemoteProtection.Switch,
        Assert.Throws<CretoConfigurationException>(() => Start("a", $"{Remote}.untrusted-mode = off")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("")]
    [InlineData($"{Remote}.untrusted-mode = on")]
    [InlineData(OwnLists)]
    public void A_node_that_was_started_in_another_way_is_refused_with_the_lines_that_it_needs(string hocon)
    {
        using var bare = StartByHand(hocon);

        var refusal = Assert.Throws<CretoConfigurationException>(() => PeerCircuits.Get(bare));

        var lines = refusal.Message.Split('\n').Where(line => line.StartsWith("  akka.", StringComparison.Ordinal));
        using var mended = StartByHand(string.Join('\n', lines.Prepend(hocon)));
        PeerCircuits.Get(mended);
        Assert.True(RemoteFilter.Protects(mended));
    }

    private static Address AddressOf(ActorSystem node) => ((ExtendedActorSystem)node).Provider.DefaultAddress;

    private static PeerCircuitsSetup KeysOf(string name) => new() { Authenticator = AuthenticNetworkTest.Of(name) };

    private static RecordingRef Target(ActorSystem node)
    {
        var received = new RecordingRef(node);
        node.ActorOf(Props.Create(() => new Forwarder(received)), "replica");
        return received;
    }

    private static ActorSystem StartByHand(string hocon) => ActorSystem.Create("a", ActorSystemSetup.Create(
        KeysOf("a"),
        BootstrapSetup.Create().WithConfig(CretoConfiguration.Reference.WithText($$"""
            akka { loglevel = OFF, actor.provider = remote, remote.dot-netty.tcp { hostname = localhost, port = 0 } }
            {{hocon}}
            """, "test").ToConfig())));

    private ActorSystem Start(string name, string hocon = "", string scheme = "akka.tcp") =>
        CretoConfiguration.Reference.WithText($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            creto.circuit-breaker.peers.a.address = "{{scheme}}://g@127.0.0.1:{{_ports[0]}}/user/replica"
            creto.circuit-breaker.peers.b.address = "{{scheme}}://g@127.0.0.1:{{_ports[1]}}/user/replica"
            """, "group").WithText(hocon, "own").CreateNode(name, KeysOf(name));

    private sealed class Forwarder(IActorRef to) : UntypedActor
    {
        protected override void OnReceive(object message) => to.Forward(message);
    }
}
