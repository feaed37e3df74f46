using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// One replica of PBFT (Castro and Liskov 1999) as a deterministic state machine: inputs in, outputs out. It reads no
/// clock, starts nothing and sends nothing; the same inputs give the same outputs. Not thread-safe.
/// </summary>
/// <remarks>
/// <para>
/// The primary assigns each batch of requests a sequence number (PRE-PREPARE), the backups accept it (PREPARE), and all
/// replicas confirm that a quorum has accepted it (COMMIT). A slot is prepared with a pre-prepare and Q - 1 matching
/// prepares from distinct backups. It is committed when it also has Q matching commits. Slots are executed in order and
/// without gaps, and each client timestamp is executed only once.
/// </para>
/// <para>
/// If requests are not executed in time, the backups complain. After f + 1 complaints, a quorum of VIEW-CHANGEs
/// replaces the primary. Every replica derives from them the batches that the new view must propose again. A checkpoint
/// is taken every K sequence numbers. The log before a stable checkpoint is discarded; a replica that still needs it
/// uses state transfer.
/// </para>
/// <para>
/// Any message may be lost: STATUS reports what a replica is missing, and its peers resend it. The cheapest checks come
/// first: format, view, sequence number, duplicates, and finally the signature.
/// </para>
/// </remarks>
public sealed class Replica
{
    private readonly Outbox _outbox;
    private readonly FetchServer _server;

    /// <summary>A replica that has executed nothing.</summary>
    /// <param name="group">The replica group.</param>
    /// <param name="settings">The replica's limits, and whether it may have voted before.</param>
    /// <param name="signer">Signs as this replica: its id is the replica's.</param>
    /// <param name="verifier">Knows the keys of the replicas and of all authorized clients.</param>
    /// <param name="store">The state machine, in its initial state. Must not be shared.</param>
    /// <exception cref="ArgumentException">The signer is not in the group, or a setting is out of range.</exception>
    public Replica(
        ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier, IStateMachine store)
    {
        settings.Validate();
        Self = group.IndexOf(signer.Id);
        if (Self < 0)
            throw new ArgumentException($"{signer.Id} is not a member of the group", nameof(signer));

        (Id, Group, Settings, Verifier) = (signer.Id, group, settings, verifier);
        Marks = new(group, settings);
        Log = new(group, Marks.Window);
        _outbox = new(signer, group.Size, settings.MaxAnswersPerInterval);
        // The parts read the properties above while they are created.
        Requests = new(this, _outbox);
        Execution = new(this, _outbox, store);
        Checkpoints = new(this, _outbox);
        Retransmission = new(this, _outbox);
        Monitor = new(this);
        Views = new(this, _outbox);
        Recovery = new(this, _outbox);
        var context = new ReplicaContext(Id, Self, group, settings, verifier);
        Fetcher = new(context, Log, Execution, _outbox);
        Reproposals = new(context, Log, Views, Fetcher, (slot, batch) => AcceptAsBackup(slot, batch, null), _outbox);
        _server = new(context, Log, Checkpoints, Reproposals, Views, _outbox);
        if (settings.Mode == ReplicaMode.Recovering)
            Recovery.BeginRecovery(target: null);
    }

    /// <summary>This replica's name.</summary>
    public string Id { get; }

    /// <summary>The view that the replica is in or is changing to.</summary>
    public long View => Views.View;

    /// <summary>Whether the replica has entered the view; false while it waits for the NEW-VIEW.</summary>
    public bool InView => Views.InView;

    /// <summary>The primary of the view.</summary>
    public string Primary => Group.PrimaryOf(View);

    /// <summary>Whether this replica is the primary.</summary>
    public bool IsPrimary => Primary == Id;

    /// <summary>Whether this replica votes.</summary>
    public ReplicaMode Mode => Recovery.Mode;

    /// <summary>The last executed sequence number; initially 0.</summary>
    public long Executed => Log.Executed;

    /// <summary>h: the last stable checkpoint; 0 at the start.</summary>
    public long StableCheckpoint => Log.Stable;

    /// <summary>
    /// The highest sequence number that f + 1 other replicas report as executed in their STATUS, so at least one
    /// correct replica has executed it. This replica is up to date when <see cref="Executed"/> reaches this value.
    /// </summary>
    public long ExecutedElsewhere => Fetcher.ExecutedElsewhere;

    /// <summary>The number of slots held above the last stable checkpoint; at most the window size.</summary>
    public int OpenSlots => Log.OpenCount;

    /// <summary>The number of known requests that are not yet executed; at most one per client.</summary>
    public int PendingRequests => Requests.Pending.Count;

    /// <summary>
    /// How long the replica waits before it asks for a new view: T, doubled for each view change since the last view
    /// that committed a request. There is no cap.
    /// </summary>
    public TimeSpan ViewTimeout => Monitor.Timeout;

    /// <summary>
    /// The timestamp of a client's last executed request, or -1 if there is none. Only later requests are executed.
    /// </summary>
    public long LastTimestampOf(string client) => Execution.State.Clients.LastTimestamp(client);

    /// <summary>The certificate of an executed slot above the last stable checkpoint; otherwise null.</summary>
    public CommittedSlot? CommittedAt(long sequence) => Log.Logged(sequence);

    /// <summary>The digest of the store after <see cref="Executed"/>.</summary>
    public Digest StateDigest() => Execution.State.StoreDigest;

    /// <summary>A digest of all batches that were executed, in order.</summary>
    public Digest HistoryDigest => Execution.State.History;

    /// <summary>
    /// Whether this replica's state has differed from a quorum's at the same checkpoint. The replica adopts the
    /// quorum's state, but its machine or code should not be trusted.
    /// </summary>
    public bool HasDiverged => Checkpoints.HasDiverged;

    // The data that all parts of the replica use. Self is this replica's index in the group.
    internal ReplicaGroup Group { get; }
    internal int Self { get; }
    internal ReplicaSettings Settings { get; }
    internal IVerifier Verifier { get; }
    internal Watermarks Marks { get; }
    internal SlotLog Log { get; }

    // The jobs around the three phases. Parts with many neighbours reach them through the replica.
    internal ClientRequests Requests { get; }
    internal Execution Execution { get; }
    internal Checkpointing Checkpoints { get; }
    internal SlotFetcher Fetcher { get; }
    internal Retransmission Retransmission { get; }
    internal PrimaryMonitor Monitor { get; }
    internal ViewChanger Views { get; }
    internal Reproposals Reproposals { get; }
    internal LostLogRecovery Recovery { get; }

    /// <summary>Restores a replica from the records that an earlier run persisted.</summary>
    /// <param name="group">The same replica group as before.</param>
    /// <param name="settings">
    /// The replica's settings. Values that must match across replicas must be unchanged. The replica starts in recovery
    /// if either the settings or the records say so.
    /// </param>
    /// <param name="signer">Signs as this replica.</param>
    /// <param name="verifier">Knows the keys of the replicas and of every client.</param>
    /// <param name="store">The state machine, in its initial state.</param>
    /// <param name="records">
    /// Every record that was persisted and not replaced, in any order. Empty means that the replica has never voted.
    /// </param>
    /// <exception cref="InvalidDataException">
    /// A record is damaged or belongs to another replica. To start without that record, use recovery mode.
    /// </exception>
    /// <exception cref="ArgumentException">The signer is not in the group, or a setting is out of range.</exception>
    public static Replica Restore(
        ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier, IStateMachine store,
        IEnumerable<DurableRecord> records)
    {
        var replica = new Replica(group, settings, signer, verifier, store);
        new Restorer(replica).Restore(records);
        return replica;
    }

    /// <summary>Processes one input.</summary>
    /// <param name="input">The input.</param>
    /// <param name="now">Monotonic time from any fixed origin. Must not decrease between calls.</param>
    /// <returns>The actions to perform, in order. Each call returns a new list.</returns>
    public IReadOnlyList<ReplicaOutput> Step(ReplicaInput input, TimeSpan now)
    {
        var outputs = _outbox.BeginStep();
        Recovery.RecordRecovery();
        switch (input)
        {
            case ReplicaInput.ReceiveFrame { Frame: var frame }:
                if (SignedMessage.TryDecode(frame.Span, out var message, out var error))
                    OnMessage(message);
                else
                    _outbox.Emit(
                        new ReplicaOutput.Rejected(null, RejectReason.Malformed, false) { DecodeError = error });
                break;
            case ReplicaInput.Receive { Message: var received }:
                OnMessage(received);
                break;
            case ReplicaInput.Tick:
                Monitor.OnTimer(now);
                Retransmission.OnTick(now);
                break;
            case ReplicaInput.PeerRecovered { Replica: var peer }:
                Retransmission.OnPeerRecovered(peer);
                break;
            case ReplicaInput.PrimarySuspected advice:
                Monitor.OnAdvice(advice, now);
                break;
        }

        Monitor.UpdateTimer(now);
        return outputs;
    }

    // Message dispatch.

    private void OnMessage(SignedMessage signed)
    {
        if (signed.Message is Request request)
        {
            Requests.OnRequest(signed, request);
            return;
        }

        var sender = Group.IndexOf(signed.Signer);
        if (sender < 0)
            _outbox.Reject(signed, RejectReason.UnknownSender);
        else if (sender == Self)
            Recovery.OnOwnMessage(signed);
        else if (signed.Message is SlotMessage vote)
            OnSlotMessage(signed, vote, sender);
        else
            OnPeerMessage(signed, sender);
    }

    private void OnSlotMessage(SignedMessage signed, SlotMessage vote, int sender)
    {
        if (vote is PrePrepare proposal)
            OnPrePrepare(signed, proposal);
        else
            OnVote(signed, vote, sender);
    }

    private void OnPeerMessage(SignedMessage signed, int sender)
    {
        switch (signed.Message)
        {
            case Status status:
                Retransmission.OnStatus(signed, status, sender);
                break;
            case Fetch fetch:
                _server.OnFetch(signed, fetch, sender);
                break;
            case Committed committed:
                Fetcher.OnCommitted(signed, committed.Slot);
                break;
            case Checkpoint checkpoint:
                Checkpoints.OnCheckpoint(signed, checkpoint, sender);
                break;
            case Stable stable:
                Checkpoints.OnStable(signed, stable, sender);
                break;
            case Recover recover:
                Recovery.OnRecover(signed, recover, sender);
                break;
            case Complaint complaint:
                Views.OnComplaint(signed, complaint, sender);
                break;
            case ViewChange change:
                Views.OnViewChange(signed, change, sender);
                break;
            case NewView newView:
                Views.OnNewView(signed, newView, sender);
                break;
            case FetchByDigest fetch:
                _server.OnFetchByDigest(signed, fetch, sender);
                break;
            case FetchedBatch batch:
                Reproposals.OnFetchedBatch(signed, batch);
                break;
            case StateChunk chunk:
                Checkpoints.OnStatePart(signed, chunk.Content, sender);
                break;
            default:
                _outbox.Reject(signed, RejectReason.UnexpectedKind);
                break;
        }
    }

    // The first phase, pre-prepare: the primary proposes a batch for a sequence number, and the backups accept it.

    internal void Propose(Batch batch, long sequence)
    {
        var proposal = _outbox.Sign(new PrePrepare(Id, View, sequence, batch.Digest, batch));
        Accept(Log.Open(sequence), batch, proposal);
        _outbox.Broadcast(proposal);
    }

    private void OnPrePrepare(SignedMessage signed, PrePrepare proposal)
    {
        var slot = Log.Find(proposal.Sequence);
        if (WhyOutOfRange(proposal) is { } outOfRange)
            _outbox.Reject(signed, outOfRange);
        else if (proposal.Sender != Primary)
            _outbox.Reject(signed, RejectReason.WrongRole);
        else if (slot?.Batch?.Digest == proposal.Digest || Reproposals.Plan.For(proposal.Sequence) == proposal.Digest)
            _outbox.Reject(signed, RejectReason.Duplicate);
        else if (slot is { Batch: null, IsDecided: true })
            _outbox.Reject(signed, RejectReason.Unneeded);
        else if (proposal.Batch.Requests.Count == 0)
            _outbox.Reject(signed, RejectReason.EmptyBatch);
        else if (proposal.Batch.Digest != proposal.Digest)
            _outbox.Reject(signed, RejectReason.DigestMismatch);
        else if (!signed.IsValid(Verifier))
            _outbox.Reject(signed, RejectReason.BadSignature);
        else if (slot?.PrePrepare is { } earlier)
            _outbox.RejectEquivocation(signed, earlier);
        else if (Reproposals.Plan.For(proposal.Sequence) is not null)
            _outbox.Reject(signed, RejectReason.AgainstNewView, authenticated: true);
        else if (proposal.Batch.Requests.Any(request => !request.IsValid(Verifier)))
            _outbox.Reject(signed, RejectReason.BadRequestSignature, authenticated: true);
        else
            AcceptAsBackup(Log.Open(proposal.Sequence), proposal.Batch, signed);
    }

    // Persist the proposal before sending anything about it, so that we cannot contradict it after a crash.
    private void Accept(Slot slot, Batch batch, SignedMessage? signed)
    {
        slot.Accept(batch, signed);
        _outbox.Persist(RecordCodec.Accepted(View, slot.Sequence, batch, signed));
        foreach (var request in batch.Requests)
            Requests.Know(request, (Request)request.Message);
    }

    private void AcceptAsBackup(Slot slot, Batch batch, SignedMessage? signed)
    {
        Accept(slot, batch, signed);
        VotePrepare(slot);
        Advance(slot);
    }

    // The second and third phases, prepare and commit: each needs the matching votes of a quorum.

    internal void VotePrepare(Slot slot)
    {
        var isVotingBackup = Mode == ReplicaMode.Voting && !IsPrimary;
        if (isVotingBackup && slot.Batch is { } batch && slot.Prepares.Of(Self) is null)
            Cast(slot.Prepares, new Prepare(Id, View, slot.Sequence, batch.Digest));
    }

    private void OnVote(SignedMessage signed, SlotMessage vote, int sender)
    {
        var slot = Log.Find(vote.Sequence);
        var earlier = slot?.VotesLike(vote).Of(sender);
        if (WhyOutOfRange(vote) is { } outOfRange)
            _outbox.Reject(signed, outOfRange);
        else if (vote is Prepare && vote.Sender == Primary)
            _outbox.Reject(signed, RejectReason.WrongRole);
        else if (earlier?.Message is SlotMessage same && same.Digest == vote.Digest)
            _outbox.Reject(signed, RejectReason.Duplicate);
        else if (earlier is null && slot?.Needs(vote) == false)
            _outbox.Reject(signed, RejectReason.Unneeded);
        else if (!signed.IsValid(Verifier))
            _outbox.Reject(signed, RejectReason.BadSignature);
        else if (earlier is not null)
            _outbox.RejectEquivocation(signed, earlier);
        else
            Count(signed, vote, sender);
    }

    // A vote may come before its pre-prepare: it is kept, and counts once the digest it must match is known.
    private void Count(SignedMessage signed, SlotMessage vote, int sender)
    {
        var slot = Log.Open(vote.Sequence);
        slot.VotesLike(vote).Add(sender, signed);
        Advance(slot);
    }

    private RejectReason? WhyOutOfRange(SlotMessage message) =>
        message.View < View ? RejectReason.StaleView
        : message.View > View ? RejectReason.FutureView
        : message.Sequence <= Math.Max(StableCheckpoint, Reproposals.Plan.Stable.Sequence) ? RejectReason.BelowWindow
        : message.Sequence > Log.Last ? RejectReason.AboveWindow
        : !InView ? RejectReason.NotInView
        : null;

    internal void Advance(Slot slot)
    {
        if (slot.IsNewlyPrepared)
            _outbox.Persist(RecordCodec.Prepared(slot.RecordPrepared(), slot.Batch!));
        VoteCommit(slot);
        slot.CommitIfAgreed();
        Execution.ExecuteReady();
    }

    private void VoteCommit(Slot slot)
    {
        if (Mode == ReplicaMode.Voting && slot is { IsPrepared: true, Batch: { } batch }
            && slot.Commits.Of(Self) is null)
            Cast(slot.Commits, new Commit(Id, View, slot.Sequence, batch.Digest));
    }

    internal void Cast(VoteSet votes, SlotMessage vote)
    {
        var signed = _outbox.Sign(vote);
        votes.Add(Self, signed);
        _outbox.Broadcast(signed);
    }
}
