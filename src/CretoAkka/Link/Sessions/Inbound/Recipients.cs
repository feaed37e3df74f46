using System.Runtime.CompilerServices;
using Akka.Actor;
using CretoAkka.AkkaInternals;

namespace CretoAkka.Sessions.Inbound;

/// <summary>The local actors that get messages from peers. A node that stops lets them finish. Thread-safe.</summary>
internal sealed class Recipients
{
    // The references are weak, so an actor that has stopped needs no death watch to be forgotten.
    private readonly ConditionalWeakTable<IActorRef, object?> _actors = [];
    private volatile bool _isClosed;

    /// <summary>Whether only replies are delivered. The peers keep all other messages for the next process.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>The recipients so far. A pool stands for its routees, whose mailboxes hold its messages.</summary>
    public IEnumerable<IActorRef> All => _actors.SelectMany(entry => LiveActor.RouteesOrSelf(entry.Key)).Distinct();

    public void Add(IActorRef actor)
    {
        if (LiveActor.HasMailbox(actor) && !_actors.TryGetValue(actor, out _)) // The lookup takes no lock.
            _actors.TryAdd(actor, null);
    }

    public void Close() => _isClosed = true;
}
