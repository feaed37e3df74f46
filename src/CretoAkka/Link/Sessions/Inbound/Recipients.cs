using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Links.Inbound;

namespace CretoAkka.Sessions.Inbound;

/// <summary>The local actors that get messages from peers. A node that stops lets them finish. Thread-safe.</summary>
internal sealed class Recipients(ActorSystem system)
{
    // All instances of a system share their actors, because an actor may receive through one and send through another.
    private static readonly ConditionalWeakTable<ActorSystem, ConditionalWeakTable<IActorRef, object?>> BySystem = [];

    // The references are weak, so an actor that has stopped needs no death watch to be forgotten.
    private readonly ConditionalWeakTable<IActorRef, object?> _actors = BySystem.GetValue(system, static _ => []);
    private volatile Intake _intake;

    /// <summary>Which messages this node accepts. The peers keep the others for its next process.</summary>
    public Intake Intake { get => _intake; set => _intake = value; }

    /// <summary>The recipients so far. A pool stands for its routees, whose mailboxes hold its messages.</summary>
    public IEnumerable<IActorRef> All => _actors.SelectMany(entry => LiveActor.RouteesOrSelf(entry.Key)).Distinct();

    public void Add(IActorRef actor)
    {
        if (LiveActor.HasMailbox(actor) && !_actors.TryGetValue(actor, out _)) // The lookup takes no lock.
            _actors.TryAdd(actor, null);
    }
}
