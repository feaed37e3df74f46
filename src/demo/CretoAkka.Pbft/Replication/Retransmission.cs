using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Makes up for lost messages. STATUS reports a replica's progress, and each receiver resends the votes, checkpoints
/// and view messages that the replica is missing. Committed slots are fetched instead.
/// </summary>
internal sealed class Retransmission(Replica replica, Outbox outbox)
{
    private TimeSpan _nextStatus = TimeSpan.MinValue;
    private long _openAtStatus;
    private long _executedAtStatus;
    private SignedMessage? _oldestAtStatus;

    // Lets the votes up to this sequence number be resent without waiting for the next STATUS.
    public void AllowResendUpTo(long sequence) => _openAtStatus = sequence;

    public void OnTick(TimeSpan now)
    {
        if (now < _nextStatus)
            return;

        _nextStatus = now + replica.Settings.StatusInterval;
        outbox.BeginInterval();
        var status = OwnStatus();
        outbox.Broadcast(outbox.Sign(status));
        replica.Recovery.AskHowFarOthersAre();
        replica.Views.RepeatViewChange();
        RelayAgain();
        RepeatFetches();
        _openAtStatus = replica.Executed + status.Progress.Length;
        _executedAtStatus = replica.Executed;
    }

    // Relays the oldest request again if it has waited a whole interval. The primary may not have received it.
    private void RelayAgain()
    {
        var oldest = replica.Requests.Pending.Oldest;
        if (oldest is not null && oldest.Equals(_oldestAtStatus) && replica.InView && !replica.IsPrimary)
            outbox.SendTo(replica.Primary, oldest);
        _oldestAtStatus = oldest;
    }

    private void RepeatFetches()
    {
        replica.Checkpoints.RepeatTransfer(isStalled: replica.Executed == _executedAtStatus);
        replica.Reproposals.FillPlanned();
        replica.Views.FetchMissingViewChanges();
        replica.Fetcher.RepeatFetch();
    }

    public void OnPeerRecovered(string name)
    {
        if (replica.Group.IndexOf(name) is var peer && peer >= 0 && peer != replica.Self)
            outbox.SendTo(name, outbox.Sign(OwnStatus()));
    }

    public void OnStatus(SignedMessage signed, Status status, int sender)
    {
        if (!signed.IsValid(replica.Verifier))
        {
            outbox.Reject(signed, RejectReason.BadSignature);
            return;
        }

        replica.Fetcher.OnProgressOf(sender, status.Executed);
        if (outbox.MayAnswer(signed, sender))
            Answer(status);
    }

    private void Answer(Status status)
    {
        // Our STATUS is enough: the peer then fetches the executed slots itself.
        if (status.Executed < replica.Executed)
            outbox.SendTo(status.Sender, outbox.Sign(OwnStatus()));

        var budget = new AnswerBudget(replica.Settings);
        var lacked = replica.Views.ViewLackedBy(status)
            .Concat(replica.Checkpoints.CheckpointsLackedBy(status, upTo: _executedAtStatus))
            .Concat(VotesLackedBy(status));
        foreach (var message in lacked)
            if (budget.TryTake(message))
                outbox.SendTo(status.Sender, message);
            else
                return;
    }

    // Covers only slots that were already open at our last STATUS; votes for newer slots may still be in flight.
    // Executed slots are included only if they were committed in an earlier view. The peer fetches the rest.
    private IEnumerable<SignedMessage> VotesLackedBy(Status status)
    {
        if (!replica.InView || !status.InView || status.View != replica.View || status.Executed >= _openAtStatus)
            yield break;
        foreach (var slot in replica.Log.InOrder)
        {
            var isDone = slot.Sequence <= replica.Executed && slot.IsDecided;
            if (isDone || slot.Sequence <= status.Executed || slot.Sequence > _openAtStatus)
                continue;
            var progress = status.ProgressOf(slot.Sequence);
            if (progress == SlotProgress.None && slot.PrePrepare is { } proposal && proposal.Signer == replica.Id)
                yield return proposal;
            if (progress < SlotProgress.Prepared && slot.Prepares.Of(replica.Self) is { } prepare)
                yield return prepare;
            if (progress < SlotProgress.Committed && slot.Commits.Of(replica.Self) is { } commit)
                yield return commit;
        }
    }

    public Status OwnStatus() => new(
        replica.Id, replica.View, replica.InView, replica.StableCheckpoint, replica.Executed, replica.Log.Progress());
}
