using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Replication;

/// <summary>Answers the peers that fetch committed slots, parts of the state, batches or VIEW-CHANGEs.</summary>
internal sealed class FetchServer(
    ReplicaContext replica, SlotLog log, Checkpointing checkpoints, Reproposals reproposals, ViewChanger views,
    Outbox outbox)
{
    public void OnFetchByDigest(SignedMessage signed, FetchByDigest fetch, int sender)
    {
        if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (outbox.MayAnswer(signed, sender))
            Answer(fetch);
    }

    private void Answer(FetchByDigest fetch)
    {
        var budget = new AnswerBudget(replica.Settings, StateTransfer.AnswerBytes);
        var found = false;
        foreach (var answer in fetch.Digests.Select(Find).OfType<SignedMessage>())
        {
            found = true;
            if (!budget.TryTake(answer))
                break;
            outbox.SendTo(fetch.Sender, answer);
        }

        // The requested state may have been discarded. Point the requester to our latest stable checkpoint.
        if (!found && log.Stable > 0)
            outbox.SendTo(fetch.Sender, outbox.Sign(new Stable(replica.Id, 0, checkpoints.Proof)));
    }

    private SignedMessage? Find(Digest digest)
    {
        if (checkpoints.FindPart(digest) is { } part)
            return outbox.Sign(new StateChunk(replica.Id, part));
        if (reproposals.FindBatch(digest) is { } batch)
            return outbox.Sign(new FetchedBatch(replica.Id, batch));
        return views.FindViewChange(digest);
    }

    public void OnFetch(SignedMessage signed, Fetch fetch, int sender)
    {
        if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (outbox.MayAnswer(signed, sender))
            Answer(fetch);
    }

    private void Answer(Fetch fetch)
    {
        // Offer the checkpoint instead if the certificates were discarded, or if the state is a single part.
        if (fetch.First <= log.Stable
            && (checkpoints.IsStateSmall || log.Past(fetch.First) is null))
        {
            if (log.Stable > 0)
                outbox.SendTo(fetch.Sender, outbox.Sign(new Stable(replica.Id, 0, checkpoints.Proof)));
            return;
        }

        var budget = new AnswerBudget(replica.Settings);
        for (var sequence = fetch.First; sequence <= fetch.Last; sequence++)
        {
            if ((log.Logged(sequence) ?? log.Past(sequence)) is not { } slot)
                return;
            var answer = outbox.Sign(new Committed(replica.Id, slot));
            if (!budget.TryTake(answer))
                return;
            outbox.SendTo(fetch.Sender, answer);
        }
    }
}
