using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Replies;

/// <summary>References inside messages. These need Akka.Remote, which the virtual network does not have.</summary>
public sealed class EnclosedReferenceTests
{
    [Fact]
    public async Task An_enclosed_Self_is_not_the_Sender_and_an_enclosed_Sender_does_not_return_as_Self()
    {
        using var a = Start("a");
        using var b = Start("b");
        var counted = new TaskCompletionSource<Vote>(TaskCreationOptions.RunContinuationsAsynchronously);
        var candidate = a.ActorOf(Act.On((vote, _) => counted.SetResult((Vote)vote)), "replica");
        b.ActorOf(Act.On((request, at) => Answer((Request)request, at.Sender)), "replica");
        PeerCircuits.Get(a).AddPeer("b", $"{((ExtendedActorSystem)b).Provider.DefaultAddress}/user/replica");

        PeerCircuits.Get(a).GetActor("b").Tell(new Request(candidate), candidate);
        var vote = await counted.Task.WaitAsync(TimeSpan.FromMinutes(1), TimeProvider.System);

        Assert.False(vote.AreEqual);
        Assert.NotEqual(candidate, vote.Sender);
        Assert.Equal(candidate, vote.Candidate);
    }

    private static void Answer(Request request, IActorRef sender) =>
        sender.Tell(new Vote(request.Candidate, sender, request.Candidate.Equals(sender)));

    private static ActorSystem Start(string name)
    {
        var config = ConfigurationFactory.ParseString($$"""
            creto { node = {{name}}, session.trusted-peers = on }
            akka { actor.provider = remote, loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        var system = ActorSystem.Create(name, config.WithFallback(CretoConfiguration.Reference.ToConfig()));
        PeerCircuits.Get(system);
        return system;
    }

    private sealed record Request(IActorRef Candidate);

    private sealed record Vote(IActorRef Candidate, IActorRef Sender, bool AreEqual);
}
