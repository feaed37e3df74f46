using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Configuration;

/// <summary>The port settings of <c>reference.conf</c>, over real Akka.Remote.</summary>
[Trait("Category", "Long")]
public sealed class RemoteReferenceTests : RemoteNetworkTest
{
    private const string Key = "akka.remote.dot-netty.tcp.tcp-reuse-addr";

    private static readonly string Reference = $"{Key} = {CretoConfiguration.Reference.ToConfig().GetString(Key)}";

    [Fact]
    public void Two_nodes_do_not_share_a_port()
    {
        var a = Node("a", more: Reference);

        Assert.ThrowsAny<Exception>(() => Node("b", a.Port, more: Reference));
    }

    [Fact]
    public void A_node_that_cannot_dial_back_to_a_client_says_so_once()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var server = Node("server", more: "akka { loglevel = WARNING, remote.use-passive-connections = off }");
        var hidden = Node(
            "hidden", more: $"akka.remote.dot-netty.tcp.public-port = {((IPEndPoint)closed.LocalEndPoint!).Port}");
        var (open, target, events) = (Node("open"), CreateTestProbe(server, "target"), new RecordingRef(Sys));
        server.System.EventStream.Subscribe(events, typeof(Akka.Event.Warning));
        server.System.EventStream.Subscribe(events, typeof(Akka.Remote.AssociationErrorEvent));

        open.Circuits.AddPeer("server", server.AddressOf("target"));
        open.Circuits.Send("server", "hello");
        target.ExpectMsg("hello", TimeSpan.FromMinutes(1));
        Shutdown(open.System);
        hidden.Circuits.AddPeer("server", server.AddressOf("target"));
        AwaitCondition(
            () => events.Messages.OfType<Akka.Remote.AssociationErrorEvent>()
                .Count(e => e.RemoteAddress == hidden.Address) >= 3,
            TimeSpan.FromMinutes(1), PollInterval);

        var warning = Assert.Single(
            events.Messages, line => $"{line}".Contains("use-passive-connections = on", StringComparison.Ordinal));
        Assert.Contains($"{hidden.Address} has reached this node", $"{warning}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_with_passive_connections_answers_a_client_that_it_cannot_dial()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var server = Node("server", more: "akka.remote.use-passive-connections = on");
        var hidden = Node("hidden", more: $"""
            akka.remote.use-passive-connections = off
            akka.remote.dot-netty.tcp.public-port = {((IPEndPoint)closed.LocalEndPoint!).Port}
            """);
        var (target, client) = (CreateTestProbe(server, "target"), CreateTestProbe(hidden, "client"));
        hidden.Circuits.AddPeer("server", server.AddressOf("target"));

        hidden.Circuits.GetActor("server").Tell("question", client.Ref);
        target.ExpectMsg("question", TimeSpan.FromMinutes(1));
        target.Reply("answer");

        client.ExpectMsg("answer", TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task A_node_that_was_killed_is_back_at_its_port_at_once()
    {
        var (a, b) = (Node("a", more: Reference), Node("b", more: Reference));
        var (near, far) = (CreateTestProbe(a, "near"), CreateTestProbe(b, "far"));
        a.Circuits.AddPeer("b", b.AddressOf("far"));
        b.Circuits.AddPeer("a", a.AddressOf("near"));
        a.Circuits.Send("b", "there");
        b.Circuits.Send("a", "back");
        far.ExpectMsg("there", TimeSpan.FromSeconds(20));
        near.ExpectMsg("back", TimeSpan.FromSeconds(20));

        ((ExtendedActorSystem)a.System).Abort();
        await a.System.WhenTerminated;

        Assert.Equal(a.Port, Node("a", a.Port, more: Reference).Port);
    }
}
