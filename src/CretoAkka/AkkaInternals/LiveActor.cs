using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using Akka.Dispatch.SysMsg;
using Akka.Routing;
using Akka.Util;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.AkkaInternals;

/// <summary>
/// A local actor that was running when this object was created. Checks cheaply whether the actor is still running,
/// without a death watch.
/// </summary>
internal sealed class LiveActor(IActorRef actor, ActorCell cell, Mailbox mailbox)
{
    /// <summary>The queue of the actor's mailbox.</summary>
    public IMessageQueue Queue => mailbox.MessageQueue;

    /// <summary>Returns whether an actor is known to have stopped.</summary>
    public static bool HasStopped(IActorRef actor) => actor is InternalActorRefBase { IsTerminated: true };

    /// <summary>Returns whether a reference is a local actor whose actor system has terminated.</summary>
    public static bool HasSystemEnded(IActorRef? actor) =>
        actor is ActorRefWithCell { Underlying.System.WhenTerminated.IsCompleted: true };

    /// <summary>Returns whether a message waits for a local actor or for one of its descendants.</summary>
    public static bool HasMessages(IActorRef actor) =>
        actor is ActorRefWithCell local && (local.Underlying.HasMessages || local.Children.Any(HasMessages));

    /// <summary>Returns whether a message waits behind the one that an actor is handling.</summary>
    public static bool HasNextMessage(IActorContext context) => ((ICell)context).HasMessages;

    /// <summary>Returns whether a reference is a local actor, and not an Ask or another kind of reference.</summary>
    public static bool HasMailbox(IActorRef actor) => actor is ActorRefWithCell;

    /// <summary>Returns whether a reference is an actor of another node.</summary>
    public static bool IsRemote(IActorRef actor) => actor is IActorRefScope { IsLocal: false };

    /// <summary>Returns the local routees of a pool, or else the actor itself.</summary>
    public static IEnumerable<IActorRef> RouteesOrSelf(IActorRef actor) =>
        actor is ActorRefWithCell { Underlying.Props.RouterConfig: Pool } pool
            ? pool.Children.Where(HasMailbox)
            : [actor];

    /// <summary>Returns whether a reference is a local group router.</summary>
    public static bool IsGroup(IActorRef actor) => actor is ActorRefWithCell { Underlying.Props.RouterConfig: Group };

    /// <summary>Returns the children of a local actor that run in this process.</summary>
    public static IEnumerable<IActorRef> ChildrenOf(IActorRef actor) =>
        (actor as ActorRefWithCell)?.Children.Where(HasMailbox) ?? [];

    /// <summary>Returns the local actors that a routee stands for.</summary>
    public static IEnumerable<IActorRef> ActorsOf(Routee routee) => (routee switch
    {
        ActorRefRoutee { Actor: var actor } => [actor],
        ActorSelectionRoutee { Selection: var selection } => selection.Path.Aggregate(
            (IEnumerable<IActorRef>)[selection.Anchor],
            (found, step) => found.OfType<ActorRefWithCell>().SelectMany(actor => Select(actor, step))),
        _ => [],
    }).Where(HasMailbox);

    /// <summary>Returns the descendants of a local actor for which a message waits.</summary>
    public static IEnumerable<IActorRef> WithMessages(IActorRef parent) =>
        ((ActorRefWithCell)parent).Children.OfType<ActorRefWithCell>().SelectMany(
            child => child.Underlying.HasMessages ? WithMessages(child).Prepend(child) : WithMessages(child));

    /// <summary>Returns the owner of a mailbox among a local actor and its descendants, or null.</summary>
    public static IActorRef? OwnerOf(IRunnable mailbox, IActorRef root) =>
        root is not ActorRefWithCell { Underlying: ActorCell cell } local ? null
        : ReferenceEquals(cell.Mailbox, mailbox) ? root
        : local.Children.Select(child => OwnerOf(mailbox, child)).FirstOrDefault(owner => owner is not null);

    /// <summary>Returns the descendants of a local actor that have started, each with its dispatcher's ID.</summary>
    public static IEnumerable<(IActorRef Actor, string Dispatcher)> Descendants(IActorRef parent) =>
        ((ActorRefWithCell)parent).Children.OfType<ActorRefWithCell>().SelectMany(
            child => child.Underlying is ActorCell cell ? Descendants(child).Prepend((child, cell.Dispatcher.Id)) : []);

    /// <summary>Tells the parent of a local actor that the actor has stopped, without running the actor.</summary>
    public static void ReportStopped(IActorRef actor) => ((ActorRefWithCell)actor).Parent.SendSystemMessage(
        new DeathWatchNotification(actor, existenceConfirmed: true, addressTerminated: false));

    /// <summary>
    /// Captures a running actor. Returns null if the actor has stopped, or has no mailbox in this process.
    /// </summary>
    public static LiveActor? Of(IActorRef actor) =>
        // Read the mailbox before IsTerminated. Otherwise the dead-letter mailbox of a stopped actor could be kept.
        actor is ActorRefWithCell { Underlying: ActorCell { Mailbox: { } mailbox } cell } && !HasStopped(actor)
            ? new(actor, cell, mailbox)
            : null;

    /// <summary>Returns whether a reference is this actor, and the actor still runs.</summary>
    /// <remarks>
    /// Akka replaces the mailbox of an actor that stops. Comparing the mailbox reference is cheaper than
    /// <see cref="HasStopped"/>, which reads memory that the actor's thread writes for each message.
    /// </remarks>
    public bool IsStill(IActorRef target) =>
        ReferenceEquals(actor, target) && ReferenceEquals(cell.Mailbox, mailbox);

    /// <summary>
    /// Reads the counters of the actor's mailbox. Thread-safe, but the result may be slightly out of date.
    /// </summary>
    public MailboxReading ReadMailbox() => new(Waiting: cell.NumberOfMessages, Taken: cell.CurrentEnvelopeId);

    private static IEnumerable<IActorRef> Select(ActorRefWithCell from, SelectionPathElement step) => step switch
    {
        SelectChildName child => [from.GetSingleChild(child.Name)],
        SelectChildPattern pattern => from.Children.Where(child => child.Path.Name.Like(pattern.PatternStr)),
        SelectParent => [from.Parent],
        _ => [],
    };
}
