using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Peers;

[Trait("Rule", "peers")]
public sealed class StartOrderTests
{
    private const string Settings = """
        akka { loggers = [], loglevel = DEBUG, stdout-loglevel = OFF }
        creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }
        creto.circuit-breaker.peers.a.address = "akka://a/user/replica"
        """;

    [Theory]
    [InlineData("/temp/creto")]
    [InlineData("/user/creto")]
    public async Task A_node_that_is_no_member_does_not_get_in_during_the_start(string entry)
    {
        using var system = ActorSystem.Create("a", CretoConfiguration.Reference.WithText(Settings, "a").ToConfig());
        var provider = ((ExtendedActorSystem)system).Provider;
        var answers = new RecordingRef(system);
        var hasCalled = false;
        system.EventStream.Subscribe(new RecordingRef(system, CallDuringStart), typeof(Debug));

        var circuits = PeerCircuits.Get(system);
        SayHello("b");
        await Await.ThatAsync(() => answers.Messages.Count > 0, "the member is welcomed");

        Assert.True(hasCalled);
        Assert.Null(circuits.FindPeer("outsider"));

        void SayHello(string from) => provider.ResolveActorRef($"akka://a{entry}")
            .Tell(new Hello(from, Nonce: 1, Incarnation: 1, Ping: 1, WireVersion, WireVersion), answers);

        // The starting thread logs this line before it declares the members.
        void CallDuringStart(object line)
        {
            if (!$"{line}".Contains("one of its own peers", StringComparison.Ordinal))
                return;
            SayHello("outsider");
            hasCalled = provider.ResolveActorRef("akka://a/user/creto").Ask(new Identify(1)).Wait(Await.Limit);
        }
    }
}
