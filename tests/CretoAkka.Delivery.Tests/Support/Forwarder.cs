using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>A target that forwards every message.</summary>
internal sealed class Forwarder(IActorRef to) : UntypedActor
{
    public static Props To(IActorRef to) => Props.Create(() => new Forwarder(to));

    protected override void OnReceive(object message) => to.Forward(message);
}
