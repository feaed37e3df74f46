using Akka.Actor;

namespace CretoAkka.Delivery.Tests.Support;

/// <summary>An actor that passes each message to a function.</summary>
internal sealed class Act(Action<object, IActorContext> handle) : UntypedActor
{
    public static Props Echo => On((message, context) => context.Sender.Tell(message));

    public static Props On(Action<object, IActorContext> handle) => Props.Create(() => new Act(handle));

    protected override void OnReceive(object message) => handle(message, Context);
}
