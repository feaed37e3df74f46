using Akka.Actor;
using Akka.Event;
using Akka.Routing;
using CretoAkka.Core.Circuits;
using CretoAkka.Gates;
using CretoAkka.Payloads;
using CretoAkka.Peers;
using CretoAkka.References;
using CretoAkka.Sessions.Inbound;
using static Akka.Actor.FSMBase;

namespace CretoAkka.Circuits;

/// <summary>The subscribers to the transitions of one circuit. Used by the actor of the circuit only.</summary>
/// <remarks>
/// Akka's FSM has built-in subscriptions, but it names the actor in its notifications and forgets the subscribers when
/// the actor stops. This type names the peer's reference instead, and stores the subscribers in the <see cref="Peer"/>.
/// Subscriptions therefore survive the replacement of the actor.
/// </remarks>
internal readonly struct Subscriptions(ICircuitView view, PayloadCodec codec, IActorContext context)
{
    /// <summary>Returns whether a message is one of Akka's four that subscribe to an FSM or unsubscribe.</summary>
    public static bool IsRequest(object message) =>
        message is SubscribeTransitionCallBack or UnsubscribeTransitionCallBack or Listen or Deafen;

    /// <summary>Subscribes or unsubscribes an actor. Returns false for any other message.</summary>
    public bool TryHandle(object message, CircuitState state)
    {
        if (!IsRequest(message))
            return false;
        if (((message as UnsubscribeTransitionCallBack)?.ActorRef ?? (message as Deafen)?.Listener) is { } former)
            Remove(former);
        else if (((message as SubscribeTransitionCallBack)?.ActorRef ?? (message as Listen)?.Listener) is { } added)
            Add(added, state);
        return true;
    }

    /// <summary>Removes a subscriber.</summary>
    public void Remove(IActorRef subscriber) =>
        view.Peer.Subscribers = view.Peer.Subscribers.Remove(context.Unwatch(subscriber));

    /// <summary>Watches the subscribers that a previous actor of the circuit accepted.</summary>
    public void WatchAll()
    {
        foreach (var subscriber in view.Peer.Subscribers)
            context.Watch(subscriber);
    }

    /// <summary>Notifies every subscriber of a transition.</summary>
    public void Publish(CircuitState from, CircuitState to)
    {
        using var source = FairMailbox.From(view.Peer.Id, view);
        foreach (var subscriber in view.Peer.Subscribers)
            subscriber.Tell(new Transition<CircuitState>(PeerRef.Of(view, codec), from, to));
    }

    // Only actors of this node may subscribe: watching an actor on a hung node can put that node in quarantine.
    private void Add(IActorRef subscriber, CircuitState state)
    {
        if (subscriber.Path.Address.HasGlobalScope)
        {
            var log = context.GetLogger();
            log.Warning("Circuit {Peer}: {Subscriber} cannot subscribe from another node", view.Peer.Id, subscriber);
            return;
        }
        view.Peer.Subscribers = view.Peer.Subscribers.Add(context.Watch(subscriber));
        subscriber.Tell(new CurrentState<CircuitState>(PeerRef.Of(view, codec), state));
    }
}
