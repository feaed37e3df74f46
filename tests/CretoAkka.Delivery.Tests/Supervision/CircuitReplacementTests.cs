using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Supervision;

/// <summary>The application stops the actor of a circuit by mistake, and the supervisor replaces the actor.</summary>
public sealed class CircuitReplacementTests : TwoNodes
{
    public CircuitReplacementTests() => Network.Start("a").Circuits.AddPeer("b", A.Replica);

    [Fact]
    public void A_replacement_is_logged_as_one_error_and_leaves_no_dead_letters()
    {
        A.System.EventStream.Subscribe(A.DeadLetters, typeof(UnhandledMessage));
        A.Circuits.ForceOpen("b", Seconds(0.5));

        StopActor();
        Pass(1.5);

        Assert.Single(A.Errors);
        Assert.Empty(A.DeadLetters.Messages);
    }

    [Fact]
    public void An_actor_that_stops_again_at_once_is_replaced_after_a_pause()
    {
        StopActor();
        StopActor();
        Pass(0.5);
        Assert.Single(A.Errors);

        Pass(1);
        Send(0, 1);

        Assert.Equal(2, A.Errors.Count);
        Assert.Equal([0], A.Received.Messages);
    }

    [Fact]
    public void A_circuit_that_opened_during_the_pause_is_announced_by_the_new_actor()
    {
        StopActor();
        StopActor();

        A.Circuits.ForceOpen("b");
        Pass(1.5);

        Assert.Single(A.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void A_subscriber_that_stops_after_a_replacement_causes_no_dead_letters()
    {
        var subscriber = A.System.ActorOf(Act.On((_, _) => { }));
        A.Circuits.GetActor("b").Tell(new FSMBase.SubscribeTransitionCallBack(subscriber));
        StopActor();
        A.System.Stop(subscriber);
        Network.Settle();

        A.Circuits.ForceOpen("b");
        Network.Settle();

        Assert.Equal(CircuitState.Open, State);
        Assert.Empty(A.DeadLetters.Messages);
    }

    [Fact]
    public void Held_messages_leave_as_soon_as_the_new_actor_finds_the_circuit_closed()
    {
        A.Circuits.ForceOpen("b");
        Send(0, 1, new() { Substitutable = true });
        Pass(0.1);
        StopActor();
        StopActor();
        Pass(0.95); // Until just before the end of the pause.

        A.Circuits.Reset("b");
        Pass(0.3);

        Assert.Equal([0], A.Received.Messages);
    }

    private void StopActor()
    {
        Network.Settle();
        A.Circuits.GetActor("b").Tell(PoisonPill.Instance);
        Network.Settle();
    }
}
