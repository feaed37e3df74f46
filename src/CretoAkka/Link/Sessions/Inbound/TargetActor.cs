using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Mailboxes;
using CretoAkka.Peers;

namespace CretoAkka.Sessions.Inbound;

/// <summary>Shows a local actor to the links of one peer, and logs what they find. Not thread-safe.</summary>
internal sealed class TargetActor(IActorRef actor, Peer peer, NodeContext node) : ITargetActor
{
    private LiveActor? _live;

    public IActorRef Actor => actor;

    // If this node stops, its next process gets the unconfirmed messages.
    public bool HasStopped => node.Recipients.Intake == Intake.All && LiveActor.HasStopped(actor);

    public bool MayReorder => _live!.MayReorder;

    public MailboxReading? ReadMailbox()
    {
        if (_live?.IsStill(actor) != true)
            _live = LiveActor.Of(actor);
        return _live?.ReadMailbox(peer.Id);
    }

    public void ReportFlood(int waiting, TimeSpan now)
    {
        peer.OnFlood(now);
        var isFair = _live!.Queue is FairMailbox;
        node.MessageLog.Inbound.Flood(peer.Id, actor.Path, waiting, isFair, isInOrder: !isFair && !MayReorder);
    }

    public void ReportStuck(TimeSpan now)
    {
        node.MessageLog.Inbound.Stuck(actor.Path);
        ExpectProgress(by: now);
    }

    public void ExpectProgress(TimeSpan by) => node.StuckTargets.Observe(actor, stuckAt: by);

    // A session outlives the actor of its peer's circuit, and then gets another object for the same target.
    public override bool Equals(object? obj) => obj is TargetActor other && ReferenceEquals(other.Actor, actor);

    public override int GetHashCode() => actor.GetHashCode();
}
