using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support.Virtual;

namespace CretoAkka.Tests.Diagnostics;

/// <summary>Ordinary mistakes of node a, each of which gets one line in the log.</summary>
public sealed class MistakeWarningTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1, Hocon = "creto.instances.bulk {}" };

    private VirtualNode A => _network.Nodes["a"];

    public void Dispose() => _network.Dispose();

    [Fact]
    public void Stopping_all_user_actors_logs_an_error_and_the_first_lost_message_a_warning()
    {
        Start();

        A.System.ActorSelection("/user/*").Tell(PoisonPill.Instance);
        _network.Pass(Seconds(1));
        A.Circuits.Send("b", "goodbye");
        A.Circuits.Send("b", "goodbye");
        _network.Pass(Seconds(1));

        Assert.Matches("Do not stop /user/creto,", $"{Assert.Single(A.Errors).Message}");
        Assert.Equal(1, Count("because the circuits have been stopped"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_private_key_that_does_not_fit_is_named_on_both_nodes(bool fits)
    {
        var (a, b, other) = (CreateKeys(), CreateKeys(), CreateKeys());
        var known = new Dictionary<PeerId, byte[]> { ["a"] = a.PublicKey, ["b"] = b.PublicKey };
        _network.Authenticators = name =>
            new Ed25519PeerAuthenticator((name == "b" ? b : fits ? a : other).PrivateKey, known);

        Start();

        Assert.Equal(fits ? 0 : 1, Count("The private key of this node does not fit"));
        Assert.Equal(fits ? 0 : 1, Count("check that its private key fits", "b"));

        static (byte[] PrivateKey, byte[] PublicKey) CreateKeys() => Ed25519PeerAuthenticator.CreateKeyPair();
    }

    [Fact]
    public void A_node_that_does_not_list_its_own_public_key_gets_no_warning()
    {
        _network.Authenticators = name => AuthenticNetworkTest.Of(name, known: name == "a" ? "b" : "a");

        Start();

        Assert.Empty(A.Warnings);
    }

    [Fact]
    public void On_the_virtual_network_an_instance_reaches_only_the_instance_of_its_name()
    {
        Start();
        var (b, c) = (_network.Nodes["b"], _network.Start("c"));
        var (bulk, bulkOfB) = (PeerCircuits.Get(A.System, "bulk"), PeerCircuits.Get(b.System, "bulk"));
        bulk.AddPeer("b", VirtualNode.AddressOf("b"));
        bulk.AddPeer("c", VirtualNode.AddressOf("c"));

        bulk.Broadcast("chunk");
        _network.Pass(Seconds(25));

        Assert.Equal(["chunk"], b.Received.Messages);
        Assert.Equal((true, 0), (bulkOfB.FindPeer("a")!.ReceivedBytes > 0, b.Circuits.FindPeer("a")!.ReceivedBytes));
        Assert.Empty(c.Received.Messages);
        Assert.NotEqual(CircuitState.Closed, bulk.GetState("c"));
    }

    private int Count(string text, string node = "a") =>
        _network.Nodes[node].Warnings.Count(line => line.Contains(text, StringComparison.Ordinal));

    private void Start()
    {
        _network.Start("a");
        _network.Start("b");
        _network.Introduce();
        _network.Pass(Seconds(2));
    }
}
