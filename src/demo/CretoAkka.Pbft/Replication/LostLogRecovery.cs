using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Recovery;

namespace CretoAkka.Pbft.Replication;

/// <summary>Keeps a replica that has lost its log from voting while it could contradict an earlier vote.</summary>
internal sealed class LostLogRecovery(Replica replica, Outbox outbox)
{
    private RecoveryProgress? _recovery;
    private bool _isPersisted;

    public ReplicaMode Mode => _recovery is null ? ReplicaMode.Voting : ReplicaMode.Recovering;

    public void BeginRecovery(long? target) =>
        _recovery = new(replica.Group, replica.Marks.Window, replica.Settings.Incarnation, target);

    public bool AwaitsAnswer(int sender, long nonce) => _recovery?.Awaits(sender, nonce) == true;

    public void AskHowFarOthersAre()
    {
        if (_recovery is { Target: null } recovery)
            outbox.Broadcast(outbox.Sign(new Recover(replica.Id, recovery.Nonce)));
    }

    // Persist this first: a replica that crashes during recovery must not restart as if it had never voted.
    public void RecordRecovery()
    {
        if (_isPersisted || _recovery is null)
            return;
        _isPersisted = true;
        outbox.Persist(RecordCodec.Recovery(recovering: true, _recovery.Target));
    }

    public void OnRecover(SignedMessage signed, Recover question, int sender)
    {
        if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (outbox.MayAnswer(signed, sender))
        {
            outbox.SendTo(
                question.Sender, outbox.Sign(new Stable(replica.Id, question.Nonce, replica.Checkpoints.Proof)));
            // Return the peer's own last VIEW-CHANGE, which it may have forgotten.
            if (replica.Views.LastViewChangeOf(sender) is { } promise)
                outbox.SendTo(question.Sender, promise);
        }
    }

    public void OnRecoveryAnswer(int sender, long stable)
    {
        _recovery!.Answered(sender, stable);
        if (_recovery.Target is { } target)
            outbox.Persist(RecordCodec.Recovery(recovering: true, target));
    }

    // A peer may return a VIEW-CHANGE that we sent before losing our log. It is still binding.
    public void OnOwnMessage(SignedMessage signed)
    {
        if (signed.Message is not ViewChange { View: var view } || view <= replica.View
            || !signed.IsValid(replica.Verifier))
        {
            outbox.Reject(signed, RejectReason.OwnMessage);
            return;
        }

        replica.Views.ResumeChange(signed);
        outbox.Persist(RecordCodec.View(null, [signed]));
    }

    public void LeaveRecoveryIfPast()
    {
        if (_recovery?.IsPast(replica.StableCheckpoint) != true)
            return;
        _recovery = null;
        outbox.Persist(RecordCodec.Recovery(recovering: false, null));
        outbox.Emit(ReplicaOutput.Recovered.Instance);
        foreach (var slot in replica.Log.InOrder.ToList())
        {
            replica.VotePrepare(slot);
            replica.Advance(slot);
        }
    }
}
