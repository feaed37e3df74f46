using Akka.Actor;
using Akka.TestKit.Xunit2;

namespace CretoAkka.Tests.References;

/// <summary>A TestKit makes its test actor the current actor of its thread, and leaves it there when it ends.</summary>
public sealed class EndedSenderTests : IDisposable
{
    private static readonly Dictionary<string, Action<PeerCircuits>> Sends = new()
    {
        ["Send"] = circuits => circuits.Send("b", "hello"),
        ["SendAsync"] = circuits => _ = circuits.SendAsync("b", "hello").AsTask(),
        ["Broadcast"] = circuits => circuits.Broadcast("hello"),
        ["Tell"] = circuits => circuits.GetActor("b").Tell("hello"),
    };

    private readonly VirtualNetwork _network = new() { Seed = 7 };

    public static TheoryData<string> Methods => [.. Sends.Keys];

    public void Dispose() => _network.Dispose();

    [Theory]
    [MemberData(nameof(Methods))]
    public void The_actor_of_a_finished_test_is_no_sender_so_the_reply_goes_to_the_replica(string method)
    {
        new TestKit("akka.loglevel = OFF").Dispose();

        var a = SendToEcho(method);

        Assert.Equal(["hello"], a.Received.Messages);
    }

    [Theory]
    [MemberData(nameof(Methods))]
    public void A_live_actor_of_another_system_gets_the_reply(string method)
    {
        using var kit = new TestKit("akka.loglevel = OFF");

        var a = SendToEcho(method);

        kit.ExpectMsg("hello", Await.Limit);
        Assert.Empty(a.Received.Messages);
    }

    [Fact]
    public void A_local_peer_sees_the_same_sender_after_a_finished_test_as_without_a_sender()
    {
        var a = _network.Start("a");
        var senders = new List<IActorRef>();
        a.Circuits.AddPeer("local", a.System.ActorOf(Props.Create(() => new SenderLog(senders))));
        a.Circuits.GetActor("local").Tell("hello", ActorRefs.NoSender);
        new TestKit("akka.loglevel = OFF").Dispose();

        a.Circuits.Send("local", "hello");
        _network.Settle();

        Assert.Equal(senders[0], senders[1]);
    }

    private VirtualNode SendToEcho(string method)
    {
        var a = _network.Start("a");
        _network.Start("b", replica: _ => Props.Create(() => new Echo()));
        _network.Introduce();
        Sends[method](a.Circuits);
        _network.Pass(Seconds(2));
        return a;
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<string>(text => Sender.Tell(text));
    }

    private sealed class SenderLog : ReceiveActor
    {
        public SenderLog(List<IActorRef> senders) => ReceiveAny(_ => senders.Add(Sender));
    }
}
