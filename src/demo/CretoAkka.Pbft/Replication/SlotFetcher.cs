using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Replication;

/// <summary>Lets a lagging replica catch up: fetches committed slots, and verifies their commit certificates.</summary>
internal sealed class SlotFetcher(ReplicaContext replica, SlotLog log, Execution execution, Outbox outbox)
{
    private readonly CatchUp _catchUp =
        new(replica.Group.Size, replica.Settings.FetchBatch, replica.Settings.MaxAnswerBytes);

    public long ExecutedElsewhere => _catchUp.Believed(replica.Group.MaxFaulty);

    public void OnProgressOf(int peer, long executed)
    {
        _catchUp.Heard(peer, executed);
        FetchIfBehind();
    }

    public void RepeatFetch()
    {
        _catchUp.Tick(log.Executed);
        FetchIfBehind();
    }

    public void OnCommitted(SignedMessage signed, CommittedSlot slot)
    {
        if (slot.Sequence <= log.Executed)
            outbox.Reject(signed, RejectReason.BelowWindow);
        else if (slot.Sequence > log.Last || !_catchUp.Awaits(slot.Sequence))
            outbox.Reject(signed, RejectReason.Unrequested);
        else if (log.Find(slot.Sequence)?.Certificate is not null)
            outbox.Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (!Certificates.IsValid(slot, replica.Group, replica.Verifier))
            outbox.Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
        else
        {
            _catchUp.Brought(signed.Encoded.Length);
            Adopt(slot);
        }
    }

    private void Adopt(CommittedSlot slot)
    {
        log.Open(slot.Sequence).Adopt(slot);
        execution.ExecuteReady();
        FetchIfBehind();
    }

    public void FetchIfBehind()
    {
        if (_catchUp.Next(log.Executed, log.Last) is var (source, first, last))
            outbox.SendTo(replica.Group.Replicas[source], outbox.Sign(new Fetch(replica.Id, first, last)));
    }
}
