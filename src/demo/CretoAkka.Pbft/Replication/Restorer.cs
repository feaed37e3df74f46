using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Restores a new replica from the records on its disk. Votes cast before the restart remain binding.
/// </summary>
internal sealed class Restorer(Replica replica)
{
    public void Restore(IEnumerable<DurableRecord> records)
    {
        // Order matters: the checkpoint sets the window, and the view determines how slot records are interpreted.
        foreach (var record in records.OrderBy(record => record.Kind switch
        {
            RecordKind.Recovery => 0,
            RecordKind.Checkpoint => 1,
            RecordKind.View => 2,
            RecordKind.Prepared => 3,
            _ => 4,
        }).ThenBy(record => record.Sequence))
            Restore(record);
        CastAgain();
    }

    private void Restore(DurableRecord record)
    {
        switch (record.Kind)
        {
            case RecordKind.Recovery:
                RestoreRecovery(record);
                break;
            case RecordKind.Checkpoint:
                RestoreCheckpoint(record);
                break;
            case RecordKind.View:
                RestoreView(record);
                break;
            case RecordKind.Prepared when record.Sequence > replica.StableCheckpoint:
                RestorePrepared(record);
                break;
            case RecordKind.Accepted when record.Sequence > replica.StableCheckpoint:
                RestoreAccepted(record);
                break;
        }
    }

    private void RestoreRecovery(DurableRecord record)
    {
        var (recovering, target) = RecordCodec.ReadRecovery(record);
        if (recovering)
            replica.Recovery.BeginRecovery(target);
    }

    private void RestoreCheckpoint(DurableRecord record)
    {
        var (proof, content) = RecordCodec.ReadCheckpoint(record);
        var state = StateTree.Of(content);
        if (state.Root != proof.State || !replica.Marks.IsCheckpoint(proof.Sequence)
            || !Certificates.IsValid(proof, replica.Group, replica.Verifier)
            || !replica.Execution.State.TryRestore(content))
            throw RecordCodec.Damaged(record, "the state differs from that of a quorum");
        replica.Checkpoints.StartFrom(proof, state);
        replica.Requests.ContinueAfter(proof.Sequence);
    }

    private void RestoreView(DurableRecord record)
    {
        var (newView, changes) = RecordCodec.ReadView(record);
        if (changes.Count == 0 || changes.Append(newView).Any(signed => signed?.IsValid(replica.Verifier) == false))
            throw RecordCodec.Damaged(record, "a signature is wrong");
        if (newView is not null)
        {
            replica.Views.AdoptView(newView, changes);
            return;
        }

        if (changes[0].Signer != replica.Id)
            throw RecordCodec.Damaged(record, $"it is {changes[0].Signer}'s");
        replica.Views.ResumeChange(changes[0]);
    }

    private void RestorePrepared(DurableRecord record)
    {
        var (proof, batch) = RecordCodec.ReadPrepared(record);
        if (proof.Sequence != record.Sequence || batch.Digest != proof.Digest
            || !Certificates.IsValid(proof, replica.Group, replica.Verifier))
            throw RecordCodec.Damaged(record, "the certificate is wrong");
        if (record.Sequence <= replica.Log.Last)
            replica.Log.Open(record.Sequence).SetPrepared(proof, batch);
    }

    private void RestoreAccepted(DurableRecord record)
    {
        var (view, batch, signed) = RecordCodec.ReadAccepted(record);
        if (signed?.IsValid(replica.Verifier) == false)
            throw RecordCodec.Damaged(record, "the signature is wrong");
        replica.Reproposals.KeepBatch(batch);
        if (view != replica.View || !replica.InView || record.Sequence > replica.Log.Last)
            return;
        replica.Log.Open(record.Sequence).Accept(batch, signed);
        replica.Requests.SkipPast(record.Sequence);
        foreach (var request in batch.Requests)
            replica.Requests.Know(request, (Request)request.Message);
    }

    // Recreates the same votes that were sent, or were about to be sent, before the restart. The first step discards
    // these outputs, so peers get the votes by retransmission.
    private void CastAgain()
    {
        if (replica.Mode != ReplicaMode.Voting || !replica.InView)
            return;
        foreach (var slot in replica.Log.InOrder.Where(slot => slot.Batch is not null))
        {
            replica.VotePrepare(slot);
            if (slot.Prepared?.View == replica.View && slot.Prepared.Digest == slot.Batch!.Digest)
                replica.Cast(slot.Commits, new Commit(replica.Id, replica.View, slot.Sequence, slot.Batch.Digest));
        }

        replica.Retransmission.AllowResendUpTo(replica.Log.Last);
    }
}
