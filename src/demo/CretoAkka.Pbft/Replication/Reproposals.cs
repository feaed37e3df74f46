using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.ViewChanges;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// The batches that a new view must propose again. Every replica computes them from the VIEW-CHANGEs, and fetches the
/// batches that it lacks.
/// </summary>
internal sealed class Reproposals(
    ReplicaContext replica, SlotLog log, ViewChanger views, SlotFetcher fetcher, Action<Slot, Batch> acceptAsBackup,
    Outbox outbox)
{
    private Dictionary<Digest, Batch> _batches = [];
    private int _batchSource;

    public NewViewPlan Plan { get; private set; } = NewViewPlan.First;

    // We do not vote again for the slots that we and f + 1 others have executed. Those votes would delay the new view's
    // first request, and a replica that lacks such a slot can fetch it.
    private long Settled => Math.Max(log.Stable, Math.Min(log.Executed, fetcher.ExecutedElsewhere));

    // A slot drops an unprepared batch in a new view, but the plan may need it: others may have prepared it.
    public void UsePlan(NewViewPlan plan)
    {
        Plan = plan;
        var kept = new Dictionary<Digest, Batch>();
        for (var sequence = Plan.Stable.Sequence + 1; sequence <= Plan.Last; sequence++)
            if (Plan.For(sequence) is { } digest && Known(digest) is { } batch)
                kept[digest] = batch;
        _batches = kept;
    }

    public void KeepBatch(Batch batch) => _batches[batch.Digest] = batch;

    // Accepts the batches assigned by the NEW-VIEW that are within our watermarks, and fetches any that are missing.
    public void FillPlanned()
    {
        if (!views.InView)
            return;
        var last = Math.Min(Plan.Last, log.Last);
        for (var sequence = Math.Max(Plan.Stable.Sequence, Settled) + 1; sequence <= last; sequence++)
        {
            var slot = log.Open(sequence);
            if (slot.Batch is null && Plan.For(sequence) is { } digest && Known(digest) is { } batch)
                acceptAsBackup(slot, batch);
        }

        FetchBatches();
    }

    public Batch? FindBatch(Digest digest) =>
        digest == Batch.Null.Digest
            ? Batch.Null
            : log.InOrder.Select(slot => slot.Find(digest)).FirstOrDefault(batch => batch is not null);

    private Batch? Known(Digest digest) => _batches.GetValueOrDefault(digest) ?? FindBatch(digest);

    // The NEW-VIEW assigns no batches above the plan's last sequence number.
    private ValueList<Digest> MissingBatches() => views.InView && Plan.Last > Settled
        ? [.. log.InOrder.Where(slot => slot is { Batch: null, Fixed: not null, IsDecided: false })
            .Where(slot => slot.Sequence > Settled)
            .Select(slot => slot.Fixed!.Value).Distinct().Take(MessageLimits.Digests)]
        : [];

    // Asks f + 1 peers at a time, in rotation. A batch named in a certificate is held by some correct replica.
    private void FetchBatches()
    {
        var missing = MissingBatches();
        if (missing.Count == 0)
            return;
        var fetch = outbox.Sign(new FetchByDigest(replica.Id, missing));
        for (var asked = 0; asked <= replica.Group.MaxFaulty; asked++)
        {
            _batchSource = (_batchSource + 1) % replica.Group.Size;
            if (_batchSource == replica.Self)
                _batchSource = (_batchSource + 1) % replica.Group.Size;
            outbox.SendTo(replica.Group.Replicas[_batchSource], fetch);
        }
    }

    public void OnFetchedBatch(SignedMessage signed, FetchedBatch message)
    {
        var digest = message.Batch.Digest;
        if (!MissingBatches().Contains(digest))
        {
            outbox.Reject(signed, RejectReason.Unrequested);
            return;
        }

        foreach (var slot in log.InOrder.Where(slot => slot.Batch is null && slot.Fixed == digest).ToList())
            acceptAsBackup(slot, message.Batch);
    }
}
