using Akka.Actor;
using Akka.Event;
using CretoAkka.AkkaInternals;
using CretoAkka.References;

namespace CretoAkka.Tests.References;

/// <summary>Node a sends requests to b in the names of more senders than it remembers.</summary>
[Trait("Rule", "replies")]
public sealed class ForgottenSenderTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };

    [Fact]
    public void Replies_to_forgotten_senders_are_published_as_dropped_and_logged_once()
    {
        const int Forgotten = 2;
        var (a, b) = (_network.Start("a"), _network.Start("b"));
        _network.Introduce();
        var dropped = new RecordingRef(a.System);
        a.System.EventStream.Subscribe(dropped, typeof(Dropped));
        List<object> replies = [];
        for (var i = 0; i < SenderTable.MaxUnwatched + Forgotten; i++)
            a.Circuits.GetActor("b").Tell(i, new Unwatchable(a.Replica.Path / $"{i}", replies.Add));
        _network.PassUntil(() => a.Circuits.GetMessages("b").Ledger.Pending == 0, Seconds(60));

        foreach (var (number, sender) in b.Received.Senders.Take(Forgotten + 1).Index())
            sender.Tell(number);
        _network.Pass(Seconds(1));

        Assert.Equal([Forgotten], replies);
        Assert.Equal([0, 1], dropped.Messages.Cast<Dropped>().Select(one => one.Message));
        Assert.Contains("A reply of b is dropped", Assert.Single(a.Warnings), StringComparison.Ordinal);
    }

    public void Dispose() => _network.Dispose();

    // Like a sender on another node, it cannot be watched.
    private sealed class Unwatchable(ActorPath path, Action<object> receive) : DirectActorRef(path, provider: null)
    {
        protected override void TellInternal(object message, IActorRef sender) => receive(message);
    }
}
