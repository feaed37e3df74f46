using Akka.Actor;
using Akka.Routing;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Channels.Shutdown;

/// <summary>
/// Some actors and those to which they may pass work: their descendants, and the local routees of groups among them.
/// Finds the actors that a <see cref="MailboxFlush"/> must check again. Not thread-safe.
/// </summary>
internal sealed class ActorFamilies(IEnumerable<IActorRef> heads)
{
    private readonly HashSet<IActorRef> _heads = [.. heads];
    private readonly Dictionary<IActorRef, MailboxReading> _beforeCheck = [];

    public void Add(Routees routees) => _heads.UnionWith(routees.Members.SelectMany(LiveActor.ActorsOf));

    /// <summary>Records the mailbox of an actor just before it gets the one message that checks it.</summary>
    public void OnCheck(IActorRef actor, MailboxReading mailbox) => _beforeCheck[actor] = mailbox;

    /// <summary>Returns the actors that were never checked, or have got another message since their check.</summary>
    public IEnumerable<IActorRef> Unchecked()
    {
        var rest = new Stack<IActorRef>(_heads);
        while (rest.TryPop(out var actor))
        {
            foreach (var child in LiveActor.ChildrenOf(actor).Where(child => !_heads.Contains(child)))
                rest.Push(child);
            if (LiveActor.Of(actor)?.ReadMailbox() is { } mailbox && !IsUnchanged(actor, mailbox))
                yield return actor;
        }
    }

    private bool IsUnchanged(IActorRef actor, MailboxReading now) =>
        _beforeCheck.TryGetValue(actor, out var before) && now.Waiting == 0 && now.Taken - before.Taken <= 1;
}
