using Akka.Actor;
using CretoAkka.AkkaInternals;
using CretoAkka.Core.Mailboxes;
using CretoAkka.Core.Sessions;
using CretoAkka.Gates;

namespace CretoAkka.Sessions.Inbound;

/// <summary>
/// Samples the mailbox of a session's target actor, and passes the samples to a <see cref="MailboxMonitor"/>. Not
/// thread-safe.
/// </summary>
internal sealed class TargetWatch(Peer peer, NodeContext node, SessionPolicy policy)
{
    private IActorRef? _target;
    private LiveActor? _actor;
    private MailboxMonitor? _monitor;
    private (int Messages, long Bytes) _added;

    public MailboxState State => _monitor?.State ?? MailboxState.Normal;

    public TimeSpan? NextReading => _monitor?.NextReading;

    /// <summary>Counts a message from the peer that was delivered to the target.</summary>
    public void Add(int bytes) => _added = (_added.Messages + 1, _added.Bytes + bytes);

    /// <summary>Takes another sample of the mailbox of the most recent target actor.</summary>
    /// <returns>Whether <see cref="State"/> has changed.</returns>
    public bool Update(TimeSpan now) => Update(_target, now);

    /// <summary>Reads the mailbox of a target. A target without a local mailbox never counts as slow.</summary>
    /// <returns>Whether <see cref="State"/> has changed.</returns>
    public bool Update(IActorRef? target, TimeSpan now)
    {
        var before = State;
        if (target is null || _actor?.IsStill(target) != true)
        {
            _target = target;
            _actor = target is null ? null : LiveActor.Of(target);
            _monitor = _actor is null ? null : new(policy, node.Settings.Session.StuckTimeout, _actor.MayReorder);
        }
        _monitor?.Update(_actor!.ReadMailbox(peer.Id), _added, now);
        _added = default;
        if (_monitor is { IsFlooded: true })
        {
            peer.FloodedAt = now;
            var isFair = _actor!.Queue is FairMailbox;
            var isInOrder = !isFair && !_actor.MayReorder;
            node.MessageLog.Inbound.Flood(peer.Id, target!.Path, _monitor.Share.Messages, isFair, isInOrder);
        }
        if (State == MailboxState.Stuck && before != State)
        {
            node.MessageLog.Inbound.Stuck(target!.Path);
            node.StuckTargets.Observe(target, stuckAt: now);
        }
        return State != before;
    }
}
