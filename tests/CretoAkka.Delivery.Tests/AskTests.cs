using System.Runtime.CompilerServices;
using Akka.Actor;

namespace CretoAkka.Delivery.Tests;

/// <summary>Messages whose sender is an <c>Ask</c>.</summary>
[Trait("Decision", "D18")]
public sealed class AskTests : TwoNodes
{
    private static readonly TimeSpan Patience = Seconds(60);

    private IActorRef Peer => A.Circuits.GetActor("b");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_message_arrives_although_its_Ask_ended_while_it_waited(bool isSubstitutable)
    {
        Start();
        A.Circuits.DeclareTraits<int>(_ => Critical with { Substitutable = isSubstitutable });
        CutUntilOpen();
        using var cancel = new CancellationTokenSource();
        var ask = Peer.Ask(7, cancel.Token);
        Pass(0.5);

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => ask);
        Pass(1);
        Cut(false);

        Network.PassUntil(() => Numbers.Contains(7), Patience);
    }

    [Fact]
    public async Task Writes_that_a_leader_forwards_and_answers_itself_all_reach_the_follower()
    {
        Start();
        var leader = A.System.ActorOf(ForwardAndAnswer(Peer));

        for (var i = 0; i < 3000; i++)
            await leader.Ask<string>(i, Patience);
        Drain();

        Assert.Equal(Enumerable.Range(0, 3000), Numbers);
    }

    [Fact]
    public void A_delivered_message_is_freed_although_its_Ask_still_waits()
    {
        Start();
        var (message, ask) = AskWithText();
        Network.PassUntil(() => Stats.Ledger.Delivered == 1, Patience);
        Pass(1);

        GC.Collect();

        Assert.False(message.IsAlive);
        Assert.False(ask.IsCompleted);
    }

    private static Props ForwardAndAnswer(IActorRef follower) => Act.On((message, context) =>
    {
        follower.Forward(message);
        context.Sender.Tell("stored");
    });

    [MethodImpl(MethodImplOptions.NoInlining)]
    private (WeakReference Message, Task Ask) AskWithText()
    {
        var message = new string('w', 100);
        return (new(message), Peer.Ask(message, Patience));
    }
}
