using System.Runtime.InteropServices;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// The log entry for one sequence number above the last stable checkpoint: the proposal and votes of the current view,
/// and the certificates that survive view changes.
/// </summary>
internal sealed class Slot
{
    private readonly ReplicaGroup _group;

    public Slot(long sequence, ReplicaGroup group)
    {
        (Sequence, _group) = (sequence, group);
        (Prepares, Commits) = (new(group.Size), new(group.Size));
    }

    public long Sequence { get; }

    /// <summary>The view that the proposal and votes belong to.</summary>
    public long View { get; private set; }

    /// <summary>The digest of the batch that the NEW-VIEW assigned to this slot; null if it assigned none.</summary>
    public Digest? Fixed { get; private set; }

    /// <summary>The primary's signed proposal; null if the NEW-VIEW assigned the batch.</summary>
    public SignedMessage? PrePrepare { get; private set; }

    /// <summary>The batch proposed in this view.</summary>
    public Batch? Batch { get; private set; }

    public VoteSet Prepares { get; private set; }

    public VoteSet Commits { get; private set; }

    /// <summary>The proof from the highest view in which this replica prepared the slot.</summary>
    public PreparedProof? Prepared { get; private set; }

    /// <summary>The batch of <see cref="Prepared"/>.</summary>
    public Batch? PreparedBatch { get; private set; }

    /// <summary>The batch and its commit certificate, once committed.</summary>
    public CommittedSlot? Certificate { get; private set; }

    public SlotProgress Progress => this switch
    {
        { Certificate: not null } => SlotProgress.Committed,
        { IsPrepared: true } => SlotProgress.Prepared,
        { Batch: not null } => SlotProgress.PrePrepared,
        _ => SlotProgress.None,
    };

    /// <summary>
    /// Whether the slot has a pre-prepare and Q - 1 matching prepares. Those backups and the primary form a quorum.
    /// </summary>
    public bool IsPrepared => Batch is { } batch
        && (Prepares.Count(batch.Digest) >= _group.Quorum - 1
            || (Prepared?.View == View && Prepared.Digest == batch.Digest));

    /// <summary>Whether the slot is prepared in this view, but the proof is not yet recorded.</summary>
    public bool IsNewlyPrepared => IsPrepared && (Prepared is null || Prepared.View < View);

    /// <summary>Whether the slot was committed in this view or a later one.</summary>
    public bool IsDecided => Certificate is { } certificate && certificate.View >= View;

    /// <summary>Whether this vote could still change anything: its kind has no quorum for its digest yet.</summary>
    public bool Needs(SlotMessage vote) => !IsDecided && (vote is Prepare
        ? Prepares.Count(vote.Digest) < _group.Quorum - 1
        : Commits.Count(vote.Digest) < _group.Quorum);

    public VoteSet VotesLike(SlotMessage vote) => vote is Prepare ? Prepares : Commits;

    /// <summary>Accepts a proposal from a PRE-PREPARE, or a batch assigned by the NEW-VIEW.</summary>
    public void Accept(Batch batch, SignedMessage? prePrepare) => (Batch, PrePrepare) = (batch, prePrepare);

    /// <summary>Records that the slot is prepared in this view.</summary>
    public PreparedProof RecordPrepared()
    {
        var digest = Batch!.Digest;
        SetPrepared(new(View, Sequence, digest, Prepares.VouchersFor(digest, _group.Quorum - 1)), Batch);
        return Prepared!;
    }

    public void SetPrepared(PreparedProof proof, Batch batch) => (Prepared, PreparedBatch) = (proof, batch);

    /// <summary>Adopts a commit certificate from another replica.</summary>
    public void Adopt(CommittedSlot certificate) => Certificate ??= certificate;

    /// <summary>Commits the slot if it is prepared and has Q matching commits.</summary>
    public void CommitIfAgreed()
    {
        if (Certificate is null && IsPrepared && Batch is { } batch
            && Commits.Count(batch.Digest) >= _group.Quorum)
            Certificate = new(View, Sequence, batch, Commits.VouchersFor(batch.Digest, _group.Quorum));
    }

    /// <summary>Discards the earlier view's proposal and votes, but keeps the certificates.</summary>
    public void EnterView(long view, Digest? filledWith)
    {
        View = view;
        Fixed = filledWith;
        Batch = null;
        PrePrepare = null;
        (Prepares, Commits) = (new(_group.Size), new(_group.Size));
    }

    /// <summary>Finds a batch in this slot by its digest.</summary>
    public Batch? Find(Digest digest) =>
        Batch?.Digest == digest ? Batch
        : PreparedBatch?.Digest == digest ? PreparedBatch
        : Certificate?.Digest == digest ? Certificate.Batch
        : null;
}

/// <summary>The votes of one kind for one view and slot. Only each replica's first vote is kept.</summary>
internal sealed class VoteSet(int replicas)
{
    private readonly SignedMessage?[] _votes = new SignedMessage?[replicas];

    public SignedMessage? Of(int replica) => _votes[replica];

    public void Add(int replica, SignedMessage vote) => _votes[replica] ??= vote;

    public int Count(Digest digest)
    {
        var count = 0;
        foreach (var vote in _votes)
            if (vote?.Message is SlotMessage message && message.Digest == digest)
                count++;
        return count;
    }

    /// <summary>Up to the given number of signatures from votes for a digest, in group order.</summary>
    public ValueList<Voucher> VouchersFor(Digest digest, int count)
    {
        var vouchers = new Voucher[count];
        var found = 0;
        for (var i = 0; i < _votes.Length && found < count; i++)
            if (_votes[i] is { Message: SlotMessage message } vote && message.Digest == digest)
                vouchers[found++] = new((byte)i, vote.Signature);
        return new(ImmutableCollectionsMarshal.AsImmutableArray(found == count ? vouchers : vouchers[..found]));
    }
}
