using System.Globalization;
using CretoAkka.Pbft.Checkpoints;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Recovery;
using CretoAkka.Pbft.Requests;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;
using CretoAkka.Pbft.Transfer;
using CretoAkka.Pbft.ViewChanges;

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
/// If requests are not executed in time, a quorum of VIEW-CHANGEs replaces the primary. Every replica derives from them
/// the batches that the new view must propose again. A checkpoint is taken every K sequence numbers. The log before a
/// stable checkpoint is discarded; a replica that still needs it uses state transfer.
/// </para>
/// <para>
/// Any message may be lost: STATUS reports what a replica is missing, and its peers resend it. The cheapest checks come
/// first: format, view, sequence number, duplicates, and finally the signature.
/// </para>
/// </remarks>
public sealed class Replica
{
    private readonly ReplicaGroup _group;
    private readonly ReplicaSettings _settings;
    private readonly ISigner _signer;
    private readonly IVerifier _verifier;
    private readonly Watermarks _marks;
    private readonly int _self;

    private readonly SlotLog _log;
    private readonly PendingRequests _pending;
    private readonly CatchUp _catchUp;
    private Dictionary<Digest, Batch> _batches = [];
    private readonly int[] _answers;

    private List<ReplicaOutput> _outputs = [];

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
        _self = group.IndexOf(signer.Id);
        if (_self < 0)
            throw new ArgumentException($"{signer.Id} is not a member of the group", nameof(signer));

        (_group, _settings, _signer, _verifier) = (group, settings, signer, verifier);
        _marks = new(group, settings);
        _state = new(store);
        Mode = settings.Mode;
        _log = new(group, _marks.Window);
        _pending = new(settings.MaxPendingRequests);
        _catchUp = new(group.Size, settings.FetchBatch, settings.MaxAnswerBytes);
        _checkpoints = new(group);
        _transfer = new(group.Size, _self);
        _timer = new(settings.ViewTimeout);
        _changes = new(group, _self);
        _candidates = new ViewChanges.NewViewCandidate?[group.Size];
        _answers = new int[group.Size];
        if (Mode == ReplicaMode.Recovering)
            _recovery = new(group, _marks.Window, settings.Incarnation, target: null);
    }

    /// <summary>This replica's name.</summary>
    public string Id => _signer.Id;

    /// <summary>The view that the replica is in or is changing to.</summary>
    public long View { get; private set; }

    /// <summary>Whether the replica has entered the view; false while it waits for the NEW-VIEW.</summary>
    public bool InView { get; private set; } = true;

    /// <summary>The primary of the view.</summary>
    public string Primary => _group.PrimaryOf(View);

    /// <summary>Whether this replica is the primary.</summary>
    public bool IsPrimary => Primary == Id;

    /// <summary>Whether this replica votes.</summary>
    public ReplicaMode Mode { get; private set; }

    /// <summary>The last executed sequence number; initially 0.</summary>
    public long Executed => _log.Executed;

    /// <summary>h: the last stable checkpoint; 0 at the start.</summary>
    public long StableCheckpoint => _log.Stable;

    /// <summary>
    /// The highest sequence number that f + 1 other replicas report as executed in their STATUS, so at least one
    /// correct replica has executed it. This replica is up to date when <see cref="Executed"/> reaches this value.
    /// </summary>
    public long ExecutedElsewhere => _catchUp.Believed(_group.MaxFaulty);

    /// <summary>The number of slots held above the last stable checkpoint; at most the window size.</summary>
    public int OpenSlots => _log.OpenCount;

    /// <summary>The number of known requests that are not yet executed; at most one per client.</summary>
    public int PendingRequests => _pending.Count;

    /// <summary>
    /// How long the replica waits before it starts a view change: T, doubled for each view change since the last view
    /// that committed a request. There is no cap.
    /// </summary>
    public TimeSpan ViewTimeout => _timer.Timeout;

    /// <summary>
    /// The timestamp of a client's last executed request, or -1 if there is none. Only later requests are executed.
    /// </summary>
    public long LastTimestampOf(string client) => _state.Clients.LastTimestamp(client);

    /// <summary>The certificate of an executed slot above the last stable checkpoint; otherwise null.</summary>
    public CommittedSlot? CommittedAt(long sequence) => _log.Logged(sequence);

    /// <summary>The digest of the store after <see cref="Executed"/>.</summary>
    public Digest StateDigest() => _state.StoreDigest;

    /// <summary>A digest of all batches that were executed, in order.</summary>
    public Digest HistoryDigest => _state.History;

    /// <summary>
    /// Whether this replica's state has differed from a quorum's at the same checkpoint. The replica adopts the
    /// quorum's state, but its machine or code should not be trusted.
    /// </summary>
    public bool HasDiverged { get; private set; }

    /// <summary>Processes one input.</summary>
    /// <param name="input">The input.</param>
    /// <param name="now">Monotonic time from any fixed origin. Must not decrease between calls.</param>
    /// <returns>The actions to perform, in order. Each call returns a new list.</returns>
    public IReadOnlyList<ReplicaOutput> Step(ReplicaInput input, TimeSpan now)
    {
        _outputs = [];
        RecordRecovery();
        switch (input)
        {
            case ReplicaInput.ReceiveFrame { Frame: var frame }:
                if (SignedMessage.TryDecode(frame.Span, out var message, out var error))
                    OnMessage(message);
                else
                    Emit(new ReplicaOutput.Rejected(null, RejectReason.Malformed, false) { DecodeError = error });
                break;
            case ReplicaInput.Receive { Message: var received }:
                OnMessage(received);
                break;
            case ReplicaInput.Tick:
                OnTick(now);
                break;
            case ReplicaInput.PeerRecovered { Replica: var peer }:
                OnPeerRecovered(peer);
                break;
            case ReplicaInput.PrimarySuspected advice:
                OnAdvice(advice, now);
                break;
        }

        UpdateTimer(now);
        return _outputs;
    }

    private SignedMessage Sign(ProtocolMessage message) => SignedMessage.Sign(message, _signer);

    private void Emit(ReplicaOutput output) => _outputs.Add(output);

    private void Persist(DurableRecord record) => Emit(new ReplicaOutput.Persist(record));

    private void Reject(SignedMessage signed, RejectReason reason, bool authenticated = false) =>
        Emit(new ReplicaOutput.Rejected(signed.Signer, reason, authenticated) { Message = signed });

    // Message dispatch.

    private void OnMessage(SignedMessage signed)
    {
        if (signed.Message is Request request)
        {
            OnRequest(signed, request);
            return;
        }

        var sender = _group.IndexOf(signed.Signer);
        if (sender < 0)
            Reject(signed, RejectReason.UnknownSender);
        else if (sender == _self)
            OnOwnMessage(signed);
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
                OnStatus(signed, status, sender);
                break;
            case Fetch fetch:
                OnFetch(signed, fetch, sender);
                break;
            case Committed committed:
                OnCommitted(signed, committed.Slot);
                break;
            case Checkpoint checkpoint:
                OnCheckpoint(signed, checkpoint, sender);
                break;
            case Stable stable:
                OnStable(signed, stable, sender);
                break;
            case Recover recover:
                OnRecover(signed, recover, sender);
                break;
            default:
                OnViewOrContent(signed, sender);
                break;
        }
    }

    private void OnViewOrContent(SignedMessage signed, int sender)
    {
        switch (signed.Message)
        {
            case ViewChange change:
                OnViewChange(signed, change, sender);
                break;
            case NewView newView:
                OnNewView(signed, newView, sender);
                break;
            case FetchByDigest fetch:
                OnFetchByDigest(signed, fetch, sender);
                break;
            case FetchedBatch batch:
                OnFetchedBatch(signed, batch);
                break;
            case StateChunk chunk:
                OnStatePart(signed, chunk.Content, sender);
                break;
            case StateHalf half:
                OnStateHalf(signed, half, sender);
                break;
            default:
                Reject(signed, RejectReason.UnexpectedKind);
                break;
        }
    }

    // Client requests. A backup relays each request to the primary, and starts a view change if the request is not
    // executed in time.

    private long _lastAssigned;

    private bool MayPropose => IsPrimary && InView && Mode == ReplicaMode.Voting;

    private void OnRequest(SignedMessage signed, Request request)
    {
        var executed = _state.Clients.LastTimestamp(request.Sender);
        if (request.Timestamp < executed)
            Reject(signed, RejectReason.StaleRequest);
        else if (request.Timestamp == executed)
            Repeat(signed, request);
        else if (!IsPrimary && InView && _pending.Holds(signed))
            SendTo(Primary, signed);
        else if (WhyDeclined(request) is { } reason)
            Reject(signed, reason);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else
            TakeOn(signed, request);
    }

    private void Repeat(SignedMessage signed, Request request)
    {
        if (signed.IsValid(_verifier))
            ReplyTo(request, _state.Clients.LastResult(request.Sender));
        else
            Reject(signed, RejectReason.BadSignature);
    }

    private RejectReason? WhyDeclined(Request request) =>
        IsPrimary && Mode != ReplicaMode.Voting ? RejectReason.NotVoting
        : _pending.Knows(request.Sender, request.Timestamp) ? RejectReason.InProgress
        : _pending.IsFullFor(request.Sender) ? RejectReason.Overloaded
        : null;

    private void TakeOn(SignedMessage signed, Request request)
    {
        _pending.Add(signed, request);
        if (IsPrimary)
            AssignPlaces();
        else if (InView)
            SendTo(Primary, signed);
    }

    // At the limit of in-flight proposals, requests wait and are then proposed as one batch.
    private void AssignPlaces()
    {
        while (MayPropose && _lastAssigned < _log.Last && _lastAssigned - Executed < _settings.MaxInFlight
            && _pending.TryTakeBatch(_settings.MaxBatch, out var batch))
            Propose(batch, ++_lastAssigned);
    }

    private void Propose(Batch batch, long sequence)
    {
        var proposal = Sign(new PrePrepare(Id, View, sequence, batch.Digest, batch));
        Accept(_log.Open(sequence), batch, proposal);
        Emit(new ReplicaOutput.Broadcast(proposal));
    }

    // The three phases: pre-prepare, prepare and commit.

    private void OnPrePrepare(SignedMessage signed, PrePrepare proposal)
    {
        var slot = _log.Find(proposal.Sequence);
        if (WhyOutOfPlace(proposal) is { } misplaced)
            Reject(signed, misplaced);
        else if (proposal.Sender != Primary)
            Reject(signed, RejectReason.WrongRole);
        else if (slot?.Batch?.Digest == proposal.Digest || _plan.For(proposal.Sequence) == proposal.Digest)
            Reject(signed, RejectReason.Duplicate);
        else if (slot is { Batch: null, IsDecided: true })
            Reject(signed, RejectReason.Unneeded);
        else if (proposal.Batch.Requests.Count == 0)
            Reject(signed, RejectReason.EmptyBatch);
        else if (proposal.Batch.Digest != proposal.Digest)
            Reject(signed, RejectReason.DigestMismatch);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (slot?.PrePrepare is { } earlier)
            RejectEquivocation(signed, earlier);
        else if (_plan.For(proposal.Sequence) is not null)
            Reject(signed, RejectReason.AgainstNewView, authenticated: true);
        else if (proposal.Batch.Requests.Any(request => !request.IsValid(_verifier)))
            Reject(signed, RejectReason.BadRequestSignature, authenticated: true);
        else
            AcceptAsBackup(_log.Open(proposal.Sequence), proposal.Batch, signed);
    }

    // Persist the proposal before sending anything about it, so that we cannot contradict it after a crash.
    private void Accept(Slot slot, Batch batch, SignedMessage? signed)
    {
        slot.Accept(batch, signed);
        Persist(RecordCodec.Accepted(View, slot.Sequence, batch, signed));
        foreach (var request in batch.Requests)
            Know(request, (Request)request.Message);
    }

    private void AcceptAsBackup(Slot slot, Batch batch, SignedMessage? signed)
    {
        Accept(slot, batch, signed);
        VotePrepare(slot);
        Advance(slot);
    }

    private void Know(SignedMessage signed, Request request)
    {
        if (request.Timestamp <= _state.Clients.LastTimestamp(request.Sender))
            return;
        _pending.Add(signed, request);
        _pending.Placed(request.Sender, request.Timestamp);
    }

    private void VotePrepare(Slot slot)
    {
        if (Mode == ReplicaMode.Voting && !IsPrimary && slot.Batch is { } batch && slot.Prepares.Of(_self) is null)
            Cast(slot.Prepares, new Prepare(Id, View, slot.Sequence, batch.Digest));
    }

    private void OnVote(SignedMessage signed, SlotMessage vote, int sender)
    {
        var slot = _log.Find(vote.Sequence);
        var earlier = slot?.VotesLike(vote).Of(sender);
        if (WhyOutOfPlace(vote) is { } misplaced)
            Reject(signed, misplaced);
        else if (vote is Prepare && vote.Sender == Primary)
            Reject(signed, RejectReason.WrongRole);
        else if (earlier?.Message is SlotMessage same && same.Digest == vote.Digest)
            Reject(signed, RejectReason.Duplicate);
        else if (earlier is null && slot?.Needs(vote) == false)
            Reject(signed, RejectReason.Unneeded);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (earlier is not null)
            RejectEquivocation(signed, earlier);
        else
            Count(signed, vote, sender);
    }

    // A vote may come before its pre-prepare: it is kept, and counts once the digest it must match is known.
    private void Count(SignedMessage signed, SlotMessage vote, int sender)
    {
        var slot = _log.Open(vote.Sequence);
        slot.VotesLike(vote).Add(sender, signed);
        Advance(slot);
    }

    private RejectReason? WhyOutOfPlace(SlotMessage message) =>
        message.View < View ? RejectReason.StaleView
        : message.View > View ? RejectReason.FutureView
        : message.Sequence <= Math.Max(StableCheckpoint, _plan.Stable.Sequence) ? RejectReason.BelowWindow
        : message.Sequence > _log.Last ? RejectReason.AboveWindow
        : !InView ? RejectReason.NotInView
        : null;

    private void Advance(Slot slot)
    {
        if (slot.IsNewlyPrepared)
            Persist(RecordCodec.Prepared(slot.RecordPrepared(), slot.Batch!));
        VoteCommit(slot);
        slot.CommitIfAgreed();
        ExecuteReady();
    }

    private void VoteCommit(Slot slot)
    {
        if (Mode == ReplicaMode.Voting && slot is { IsPrepared: true, Batch: { } batch }
            && slot.Commits.Of(_self) is null)
            Cast(slot.Commits, new Commit(Id, View, slot.Sequence, batch.Digest));
    }

    private void Cast(VoteSet votes, SlotMessage vote)
    {
        var signed = Sign(vote);
        votes.Add(_self, signed);
        Emit(new ReplicaOutput.Broadcast(signed));
    }

    private void RejectEquivocation(SignedMessage signed, SignedMessage earlier) =>
        Emit(new ReplicaOutput.Rejected(signed.Signer, RejectReason.Equivocation, Authenticated: true)
        {
            Message = signed,
            Conflicting = earlier,
        });

    // Execution. Committed slots run in order and without gaps, and each client timestamp runs only once.

    private readonly ReplicatedState _state;

    private void ExecuteReady()
    {
        var before = Executed;
        while (_log.TakeNext() is { } slot)
            Execute(slot);
        if (Executed > before)
            AssignPlaces();
    }

    private void Execute(CommittedSlot slot)
    {
        Emit(new ReplicaOutput.PlaceExecuted(slot.Sequence, slot.Digest, slot.Batch.Requests.Count));
        _state.Ordered(slot.Digest);
        foreach (var request in slot.Batch.Requests)
            Execute(slot.Sequence, (Request)request.Message);
        if (slot.Batch.Requests.Count > 0)
            NoteProgressIn(slot.View);
        if (_marks.IsCheckpoint(slot.Sequence))
            TakeCheckpoint(slot.Sequence);
    }

    // Progress also counts in a view that this replica missed or left. Otherwise its timeout would keep doubling while
    // the others reset theirs, and a later view change that needs its vote would wait for minutes.
    private void NoteProgressIn(long view)
    {
        var before = _timer.Timeout;
        _timer.Reset(viewsSince: Math.Max(0, View - view));
        if (InView && view == View)
            _leftOnAdvice = 0;
        else if (_timer.Timeout < before)
        {
            _timer.Stop(); // UpdateTimer starts it again, with the shorter time.
            _awaited = null;
        }
    }

    private void Execute(long sequence, Request request)
    {
        _pending.Executed(request.Sender, request.Timestamp);
        var isNew = _state.TryExecute(request, out var result);
        Emit(new ReplicaOutput.Executed(
            sequence, request.Sender, request.Timestamp, request.Operation, result, Applied: isNew));
        if (isNew)
            ReplyTo(request, result);
    }

    private void ReplyTo(Request request, Bytes result) => Emit(new ReplicaOutput.ReplyTo(
        request.Sender, Sign(new Reply(Id, View, request.Sender, request.Timestamp, result))));

    // Checkpoints. Every K sequence numbers, each replica broadcasts its state digest. Once a quorum agrees, the
    // earlier log is discarded and the window advances.

    private readonly CheckpointKeeper _checkpoints;

    // A stable checkpoint that we have not reached yet. The messages for its slots may still be in flight.
    private StableProof? _ahead;

    private void TakeCheckpoint(long sequence)
    {
        var state = StateTree.Of(_state.Snapshot(), _checkpoints.Last);
        _checkpoints.Took(sequence, state);
        var vote = new Checkpoint(Id, sequence, state.Root);
        var signed = Sign(vote);
        Emit(new ReplicaOutput.Broadcast(signed));
        if (_checkpoints.Count(_self, signed, vote) is { } proof)
            Learn(proof);
        else if (_ahead?.Sequence == sequence)
            Learn(_ahead);
    }

    private void OnCheckpoint(SignedMessage signed, Checkpoint vote, int sender)
    {
        var earlier = _checkpoints.VoteOf(sender, vote.Sequence);
        if (vote.Sequence <= StableCheckpoint)
            Reject(signed, RejectReason.BelowWindow);
        else if (vote.Sequence > _log.Last)
            Reject(signed, RejectReason.AboveWindow);
        else if (!_marks.IsCheckpoint(vote.Sequence))
            Reject(signed, RejectReason.NoCheckpoint);
        else if (earlier?.Message is Checkpoint same && same.State == vote.State)
            Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else
            Count(signed, vote, sender, earlier);
    }

    // A digest that differs from ours, or from the sender's earlier vote, does not prove a lie: a machine that computes
    // incorrectly sends it in good faith.
    private void Count(SignedMessage signed, Checkpoint vote, int sender, SignedMessage? earlier)
    {
        var own = _checkpoints.Own(vote.Sequence);
        if (earlier is not null || (own is not null && own.Root != vote.State))
            Emit(new ReplicaOutput.Rejected(signed.Signer, RejectReason.StateMismatch, Authenticated: true)
            {
                Message = signed,
                Conflicting = earlier,
            });
        if (_checkpoints.Count(sender, signed, vote) is { } proof)
            Learn(proof);
    }

    private void OnStable(SignedMessage signed, Stable message, int sender)
    {
        var answers = message.Nonce != 0 && _recovery?.Awaits(sender, message.Nonce) == true;
        if (!answers && message.Proof.Sequence <= Math.Max(StableCheckpoint, _ahead?.Sequence ?? 0))
            Reject(signed, RejectReason.BelowWindow);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (!_marks.IsStableAt(message.Proof.Sequence)
            || !Certificates.IsValid(message.Proof, _group, _verifier))
            Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
        else
        {
            if (_checkpoints.Own(message.Proof.Sequence) is { } own && own.Root != message.Proof.State)
                Reject(signed, RejectReason.StateMismatch, authenticated: true);
            if (answers)
                OnRecoveryAnswer(sender, message.Proof.Sequence);
            Learn(message.Proof);
        }
    }

    // Handles the proof of a stable checkpoint, whether or not we have reached that checkpoint.
    private void Learn(StableProof proof)
    {
        if (proof.Sequence <= StableCheckpoint)
            return;
        var own = _checkpoints.Own(proof.Sequence);
        if (own?.Root == proof.State)
            Stabilize(proof, own);
        else
        {
            HasDiverged |= own is not null;
            if (proof.Sequence > (_ahead?.Sequence ?? 0))
                _ahead = proof;
            // State transfer is needed if the checkpoint is beyond our window, or if our state has diverged.
            if (proof.Sequence > _log.Last || proof.Sequence <= Executed)
                BeginTransfer();
        }
    }

    private void Stabilize(StableProof proof, StateTree state)
    {
        _checkpoints.Stabilize(proof);
        _log.Stabilize(proof.Sequence);
        if (_ahead?.Sequence <= proof.Sequence)
            _ahead = null;
        if (_transfer.Target?.Sequence <= proof.Sequence)
            _transfer.End();
        Persist(RecordCodec.Checkpoint(proof, state.Content));
        Emit(new ReplicaOutput.CheckpointStable(proof.Sequence, proof.State));
        _lastAssigned = Math.Max(_lastAssigned, proof.Sequence);
        LeaveRecoveryIfPast();
        FillPlanned();
        AssignPlaces();
    }

    // State transfer, for slots that peers no longer keep, and answers to fetches by digest.

    private readonly StateTransfer _transfer;

    private void BeginTransfer()
    {
        if (_ahead is null)
            return;
        _transfer.Begin(_ahead, _checkpoints.Last?.Content ?? default);
        AskForState();
    }

    private void AskForState()
    {
        foreach (var (source, parts) in _transfer.Next())
            SendTo(_group.Replicas[source], Sign(new FetchByDigest(Id, parts) { TakesHalves = true }));
    }

    // A part is verified by its digest, so the signature is not checked.
    private void OnStatePart(SignedMessage signed, Bytes part, int sender)
    {
        if (!_transfer.TryAdd(part, sender))
            Reject(signed, RejectReason.Unrequested);
        else if (_transfer.Result is { } state)
            Install(state);
        else
            AskForState();
    }

    // The digest cannot verify half a part. The signature keeps others from replacing a correct replica's half.
    private void OnStateHalf(SignedMessage signed, StateHalf half, int sender)
    {
        if (!_transfer.Awaits(half.Part, sender))
            Reject(signed, RejectReason.Unrequested);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (_transfer.Join(half, sender) is { } part)
            OnJoined(signed, half.Part, part, sender);
    }

    private void OnJoined(SignedMessage signed, Digest asked, Bytes part, int sender)
    {
        if (Digest.Of(part.Span) == asked)
        {
            OnStatePart(signed, part, sender);
            return;
        }

        _transfer.Avoid(sender);
        Reject(signed, RejectReason.DigestMismatch);
    }

    private void Install(Bytes content)
    {
        var proof = _transfer.Target!;
        _transfer.End();
        if (!_state.TryRestore(content))
            throw new InvalidOperationException(string.Create(
                CultureInfo.InvariantCulture,
                $"the state that a quorum has at place {proof.Sequence} is not a snapshot of this store"));
        var state = StateTree.Of(content);
        _checkpoints.Restart(proof.Sequence, state);
        _log.Rewind(proof.Sequence);
        _pending.DropExecuted(_state.Clients.LastTimestamp);
        Emit(new ReplicaOutput.StateInstalled(proof.Sequence));
        Stabilize(proof, state);
        ExecuteReady();
        FetchIfBehind();
    }

    private void OnFetchByDigest(SignedMessage signed, FetchByDigest fetch, int sender)
    {
        if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (MayAnswer(signed, sender))
            Answer(fetch);
    }

    private void Answer(FetchByDigest fetch)
    {
        var budget = new AnswerBudget(_settings, fetch.TakesHalves ? StateTransfer.AnswerBytes : 0);
        var found = false;
        foreach (var answer in fetch.Digests.SelectMany(digest => Find(digest, fetch.TakesHalves)))
        {
            found = true;
            if (!budget.TryTake(answer))
                break;
            SendTo(fetch.Sender, answer);
        }

        // The requested state may have been discarded. Point the requester to our latest stable checkpoint.
        if (!found && StableCheckpoint > 0)
            SendTo(fetch.Sender, Sign(new Stable(Id, 0, _checkpoints.Stable)));
    }

    private IEnumerable<SignedMessage> Find(Digest digest, bool takesHalves)
    {
        if (_checkpoints.FindPart(digest) is { } part)
            return takesHalves && part.Length > MessageLimits.Bulk
                ? Halve(digest, part)
                : [Sign(new StateChunk(Id, part))];
        if (FindBatch(digest) is { } batch)
            return [Sign(new FetchedBatch(Id, batch))];
        return FindViewChange(digest) is { } change ? [change] : [];
    }

    private IEnumerable<SignedMessage> Halve(Digest digest, Bytes part)
    {
        var middle = part.Length / 2;
        yield return Sign(new StateHalf(Id, digest, IsSecond: false, Bytes.Of(part.Span[..middle])));
        yield return Sign(new StateHalf(Id, digest, IsSecond: true, Bytes.Of(part.Span[middle..])));
    }

    private Batch? FindBatch(Digest digest) =>
        digest == Batch.Null.Digest
            ? Batch.Null
            : _log.InOrder.Select(slot => slot.Find(digest)).FirstOrDefault(batch => batch is not null);

    // Catch-up. A lagging replica fetches committed slots and verifies their commit certificates.

    private void OnFetch(SignedMessage signed, Fetch fetch, int sender)
    {
        if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (MayAnswer(signed, sender))
            Answer(fetch);
    }

    private void Answer(Fetch fetch)
    {
        // Offer the checkpoint instead if the certificates were discarded, or if the state is a single part.
        if (fetch.First <= StableCheckpoint && (_checkpoints.IsSmall || _log.Past(fetch.First) is null))
        {
            if (StableCheckpoint > 0)
                SendTo(fetch.Sender, Sign(new Stable(Id, 0, _checkpoints.Stable)));
            return;
        }

        var budget = new AnswerBudget(_settings);
        for (var sequence = fetch.First; sequence <= fetch.Last; sequence++)
        {
            if ((_log.Logged(sequence) ?? _log.Past(sequence)) is not { } slot)
                return;
            var answer = Sign(new Committed(Id, slot));
            if (!budget.TryTake(answer))
                return;
            SendTo(fetch.Sender, answer);
        }
    }

    private void OnCommitted(SignedMessage signed, CommittedSlot slot)
    {
        if (slot.Sequence <= Executed)
            Reject(signed, RejectReason.BelowWindow);
        else if (slot.Sequence > _log.Last || !_catchUp.Awaits(slot.Sequence))
            Reject(signed, RejectReason.Unrequested);
        else if (_log.Find(slot.Sequence)?.Certificate is not null)
            Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (!Certificates.IsValid(slot, _group, _verifier))
            Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
        else
        {
            _catchUp.Brought(signed.Encoded.Length);
            Adopt(slot);
        }
    }

    private void Adopt(CommittedSlot slot)
    {
        _log.Open(slot.Sequence).Adopt(slot);
        ExecuteReady();
        FetchIfBehind();
    }

    private void FetchIfBehind()
    {
        if (_catchUp.Next(Executed, _log.Last) is var (replica, first, last))
            SendTo(_group.Replicas[replica], Sign(new Fetch(Id, first, last)));
    }

    // Retransmission. STATUS reports a replica's progress, and each receiver resends the votes, checkpoints and view
    // messages that the replica is missing. Committed slots are fetched instead.

    private TimeSpan _nextStatus = TimeSpan.MinValue;
    private long _openAtStatus;
    private long _executedAtStatus;
    private SignedMessage? _oldestAtStatus;

    private void OnTick(TimeSpan now)
    {
        OnTimer(now);
        if (now < _nextStatus)
            return;

        _nextStatus = now + _settings.StatusInterval;
        Array.Clear(_answers);
        var status = OwnStatus();
        Emit(new ReplicaOutput.Broadcast(Sign(status)));
        AskHowFarOthersAre();
        RepeatViewChange();
        RelayAgain();
        RepeatFetches();
        _openAtStatus = Executed + status.Progress.Length;
        _executedAtStatus = Executed;
    }

    // Relays the oldest request again if it has waited a whole interval. The primary may not have received it.
    private void RelayAgain()
    {
        var oldest = _pending.Oldest;
        if (oldest is not null && oldest.Equals(_oldestAtStatus) && InView && !IsPrimary)
            SendTo(Primary, oldest);
        _oldestAtStatus = oldest;
    }

    private void RepeatFetches()
    {
        // We were stalled below a stable checkpoint for a whole interval, so stop waiting for its slots.
        if (_ahead is not null && Executed == _executedAtStatus)
            BeginTransfer();
        _transfer.Tick();
        AskForState();
        FillPlanned();
        foreach (var candidate in _candidates)
            if (candidate is not null)
                SendTo(candidate.Signed.Signer, Sign(new FetchByDigest(Id, [.. candidate.Missing])));
        _catchUp.Tick(Executed);
        FetchIfBehind();
    }

    private void OnPeerRecovered(string replica)
    {
        if (_group.IndexOf(replica) is var peer && peer >= 0 && peer != _self)
            SendTo(replica, Sign(OwnStatus()));
    }

    private void OnStatus(SignedMessage signed, Status status, int sender)
    {
        if (!signed.IsValid(_verifier))
        {
            Reject(signed, RejectReason.BadSignature);
            return;
        }

        _catchUp.Heard(sender, status.Executed);
        FetchIfBehind();
        if (MayAnswer(signed, sender))
            Answer(status);
    }

    private void Answer(Status status)
    {
        // Our STATUS is enough: the peer then fetches the executed slots itself.
        if (status.Executed < Executed)
            SendTo(status.Sender, Sign(OwnStatus()));

        var budget = new AnswerBudget(_settings);
        foreach (var message in ViewLackedBy(status).Concat(CheckpointsLackedBy(status)).Concat(VotesLackedBy(status)))
            if (budget.TryTake(message))
                SendTo(status.Sender, message);
            else
                return;
    }

    // A peer that has not entered our view gets the NEW-VIEW if there is one, and otherwise our VIEW-CHANGE.
    private IEnumerable<SignedMessage> ViewLackedBy(Status status)
    {
        if (status.View > View || (status.View == View && status.InView))
            yield break;
        if (InView && _newView is not null)
            yield return _newView;
        else if (!InView && Mode == ReplicaMode.Voting && _changes.Of(_self) is { } own)
            yield return own;
    }

    private IEnumerable<SignedMessage> CheckpointsLackedBy(Status status)
    {
        if (status.Stable < StableCheckpoint)
            yield return Sign(new Stable(Id, 0, _checkpoints.Stable));
        foreach (var vote in _checkpoints.VotesOf(_self, status.Stable, _executedAtStatus))
            yield return vote;
    }

    // Covers only slots that were already open at our last STATUS; votes for newer slots may still be in flight.
    // Executed slots are included only if they were committed in an earlier view. The peer fetches the rest.
    private IEnumerable<SignedMessage> VotesLackedBy(Status status)
    {
        if (!InView || !status.InView || status.View != View || status.Executed >= _openAtStatus)
            yield break;
        foreach (var slot in _log.InOrder)
        {
            var isDone = slot.Sequence <= Executed && slot.IsDecided;
            if (isDone || slot.Sequence <= status.Executed || slot.Sequence > _openAtStatus)
                continue;
            var progress = status.ProgressOf(slot.Sequence);
            if (progress == SlotProgress.None && slot.PrePrepare is { } proposal && proposal.Signer == Id)
                yield return proposal;
            if (progress < SlotProgress.Prepared && slot.Prepares.Of(_self) is { } prepare)
                yield return prepare;
            if (progress < SlotProgress.Committed && slot.Commits.Of(_self) is { } commit)
                yield return commit;
        }
    }

    private bool MayAnswer(SignedMessage signed, int peer)
    {
        if (_answers[peer]++ < _settings.MaxAnswersPerInterval)
            return true;
        Reject(signed, RejectReason.Throttled, authenticated: true);
        return false;
    }

    private Status OwnStatus() => new(Id, View, InView, StableCheckpoint, Executed, _log.Progress());

    private void SendTo(string replica, SignedMessage message) =>
        Emit(new ReplicaOutput.SendTo(replica, message));

    // Leaving a view. A replica leaves when a request is not executed in time, or when f + 1 others have left. This
    // also replaces a primary that is slow but not silent, a fault that no circuit breaker can fix.

    private readonly ViewTimer _timer;
    private readonly ViewChangeBook _changes;

    // The request that the view timer is running for: the oldest pending request.
    private SignedMessage? _awaited;

    // The view whose primary is suspected by advice from outside the protocol; null if there is none.
    private long? _suspectedView;

    private void OnAdvice(ReplicaInput.PrimarySuspected advice, TimeSpan now)
    {
        if (advice.IsSuspected)
            _suspectedView = advice.View;
        else if (_suspectedView == advice.View)
            _suspectedView = null;
        OnTimer(now);
    }

    // The number of views left on advice since a request was last executed. At most f consecutive primaries can be
    // faulty, so after f such views only the timer counts. Wrong advice therefore cannot block progress.
    private int _leftOnAdvice;

    // Advice only shortens a running timer. It causes no view change unless we are waiting for the primary.
    private bool IsAdvisedToLeave =>
        _timer.IsRunning && _suspectedView == View && _leftOnAdvice < _group.MaxFaulty;

    private void OnTimer(TimeSpan now)
    {
        var hasExpired = _timer.HasExpired(now);
        if (Mode != ReplicaMode.Voting || !(hasExpired || IsAdvisedToLeave))
            return;
        // A correct replica is ahead of us, so we are lagging and the primary is not at fault.
        if (InView && ExecutedElsewhere > Executed)
        {
            if (hasExpired)
                _timer.Start(now);
            return;
        }
        _leftOnAdvice += hasExpired ? 0 : 1;
        MoveTo(View + 1);
    }

    // Within a view, a backup times one request at a time, each with the full timeout. During a view change, the timer
    // starts only once a quorum has moved to this view or beyond. The view cannot start before then, and a lone replica
    // would run ahead of the others.
    private void UpdateTimer(TimeSpan now)
    {
        var awaited = InView && !IsPrimary ? _pending.Oldest : null;
        if (InView && awaited is null)
            _timer.Stop();
        else if (InView && !awaited!.Equals(_awaited))
            _timer.Start(now);
        else if (!InView && !_timer.IsRunning && _changes.HasQuorumFor(View))
            _timer.Start(now);
        _awaited = awaited;
    }

    private void MoveTo(long view)
    {
        LeaveFor(view);
        _timer.Double();
        var change = Sign(new ViewChange(
            Id, view, _checkpoints.Stable, [.. _log.InOrder.Select(slot => slot.Prepared).OfType<PreparedProof>()]));
        _changes.Add(_self, change);
        Persist(RecordCodec.View(null, [change]));
        Emit(new ReplicaOutput.ViewChangeStarted(view));
        Emit(new ReplicaOutput.Broadcast(change));
        JoinOrOpen();
    }

    private void LeaveFor(long view)
    {
        View = view;
        InView = false;
        _awaited = null;
        _timer.Stop();
    }

    private void OnViewChange(SignedMessage signed, ViewChange change, int sender)
    {
        var digest = signed.ComputeDigest();
        var awaiting = _candidates.OfType<NewViewCandidate>().FirstOrDefault(c => c.Awaits(sender, change, digest));
        var earlier = _changes.Of(sender);
        var known = earlier?.Message is ViewChange other ? other.View : -1;
        var isOld = change.View < Math.Max(View, known) || (change.View == View && InView);
        // Conflicting VIEW-CHANGEs for one view prove equivocation, however late the second one arrives.
        if (awaiting is null && isOld && change.View != known)
            Reject(signed, RejectReason.StaleView);
        else if (awaiting is null && signed.Equals(earlier))
            Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else
            Take(signed, change, sender, awaiting);
    }

    private void Take(SignedMessage signed, ViewChange change, int sender, NewViewCandidate? awaiting)
    {
        var earlier = _changes.Of(sender);
        var contradicts = earlier?.Message is ViewChange other && other.View == change.View && !signed.Equals(earlier);
        if (contradicts)
            RejectEquivocation(signed, earlier!);
        if (!ViewChangeRules.IsProven(change, _group, _marks, _verifier))
        {
            Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
            if (awaiting is not null)
                Drop(awaiting);
            return;
        }

        if (!contradicts)
            _changes.Add(sender, signed);
        Learn(change.Stable);
        if (awaiting is not null)
        {
            awaiting.Add(signed.ComputeDigest(), signed);
            OpenIfComplete(awaiting);
        }

        JoinOrOpen();
    }

    // Discards a NEW-VIEW that lists a VIEW-CHANGE with an invalid certificate.
    private void Drop(NewViewCandidate candidate)
    {
        _candidates[_group.IndexOf(candidate.Signed.Signer)] = null;
        Reject(candidate.Signed, RejectReason.InvalidNewView, authenticated: true);
    }

    // If f + 1 others are in later views, at least one of them is correct, so it is safe to join the lowest of those
    // views. A replica that is far behind may join several views in turn.
    private void JoinOrOpen()
    {
        if (Mode != ReplicaMode.Voting)
            return;
        if (_changes.ViewToJoin(View) is { } view)
            MoveTo(view);
        else if (!InView && IsPrimary && _changes.QuorumFor(View) is { } quorum)
            OpenView(quorum);
    }

    private void OpenView(IReadOnlyList<SignedMessage> quorum)
    {
        var message = Sign(new NewView(
            Id, View,
            [.. quorum.Select(change => new NewViewVote(
                (byte)_group.IndexOf(change.Signer), change.ComputeDigest()))]));
        Enter(message, quorum);
    }

    // Resends the same VIEW-CHANGE until the view starts. A replica that missed it may need it to start the view.
    private void RepeatViewChange()
    {
        if (!InView && Mode == ReplicaMode.Voting
            && _changes.Of(_self) is { Message: ViewChange { View: var view } } own && view == View)
            Emit(new ReplicaOutput.Broadcast(own));
    }

    private SignedMessage? FindViewChange(Digest digest) =>
        _opened.FirstOrDefault(change => change.ComputeDigest() == digest) ?? _changes.Find(digest);

    // Entering a view. Every replica computes from the VIEW-CHANGEs what the view must propose again.

    private readonly NewViewCandidate?[] _candidates;
    private NewViewPlan _plan = NewViewPlan.First;
    private SignedMessage? _newView;
    private IReadOnlyList<SignedMessage> _opened = [];
    private int _batchSource;

    private void OnNewView(SignedMessage signed, NewView message, int sender)
    {
        var earlier = message.View == View && InView ? _newView : _candidates[sender]?.Signed;
        var other = earlier?.Message is NewView said && said.View == message.View ? earlier : null;
        if (message.View < View || (message.View == View && InView && other is null)
            || _candidates[sender]?.Message.View > message.View)
            Reject(signed, RejectReason.StaleView);
        else if (message.Sender != _group.PrimaryOf(message.View))
            Reject(signed, RejectReason.WrongRole);
        else if (signed.Equals(other))
            Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (other is not null)
            RejectEquivocation(signed, other);
        else if (!ViewChangeRules.HasQuorum(message, _group))
            Reject(signed, RejectReason.InvalidNewView, authenticated: true);
        else
            Consider(new(signed), sender);
    }

    // Keep one candidate per sender, so that a faulty NEW-VIEW with unobtainable VIEW-CHANGEs cannot block others.
    private void Consider(NewViewCandidate candidate, int sender)
    {
        _candidates[sender] = candidate;
        foreach (var digest in candidate.Missing.ToList())
            if (_changes.Find(digest) is { } change && candidate.Awaits(
                _group.IndexOf(change.Signer), (ViewChange)change.Message, digest))
                candidate.Add(digest, change);
        if (!candidate.IsComplete)
            SendTo(candidate.Signed.Signer, Sign(new FetchByDigest(Id, [.. candidate.Missing])));
        OpenIfComplete(candidate);
    }

    private void OpenIfComplete(NewViewCandidate candidate)
    {
        if (!candidate.IsComplete)
            return;
        _candidates[_group.IndexOf(candidate.Signed.Signer)] = null;
        if (candidate.Message.View > View || (candidate.Message.View == View && !InView))
            Enter(candidate.Signed, candidate.Found);
    }

    private void Enter(SignedMessage newView, IReadOnlyList<SignedMessage> changes)
    {
        Persist(RecordCodec.View(newView, changes));
        Adopt(newView, changes);
        if (IsPrimary)
            Emit(new ReplicaOutput.Broadcast(newView));
        Emit(new ReplicaOutput.ViewEntered(View, Primary));
        Learn(_plan.Stable);
        FillPlanned();
        AssignPlaces();
        RelayPending();
        // We dropped this view's messages until we entered it. A STATUS makes the peers resend them.
        _openAtStatus = _plan.Last;
        Emit(new ReplicaOutput.Broadcast(Sign(OwnStatus())));
    }

    // Relays only as many requests as fit in one answer. Clients resend the rest to all replicas.
    private void RelayPending()
    {
        var budget = new AnswerBudget(_settings);
        if (!IsPrimary)
            foreach (var request in _pending.All.TakeWhile(budget.TryTake))
                SendTo(Primary, request);
    }

    private void Adopt(SignedMessage newView, IReadOnlyList<SignedMessage> changes)
    {
        var view = ((NewView)newView.Message).View;
        View = view;
        InView = true;
        _newView = newView;
        _opened = changes;
        _awaited = null;
        _timer.Stop();
        _plan = NewViewPlan.Of(changes.Select(change => (ViewChange)change.Message));
        KeepBatches();
        _log.EnterView(view, _plan);
        _pending.Unplace();
        _lastAssigned = Math.Max(_plan.Last, StableCheckpoint);
        for (var i = 0; i < _candidates.Length; i++)
            if (_candidates[i]?.Message.View <= view)
                _candidates[i] = null;
    }

    // A slot drops an unprepared batch in a new view, but the plan may need it: others may have prepared it.
    private void KeepBatches()
    {
        var kept = new Dictionary<Digest, Batch>();
        for (var sequence = _plan.Stable.Sequence + 1; sequence <= _plan.Last; sequence++)
            if (_plan.For(sequence) is { } digest && Known(digest) is { } batch)
                kept[digest] = batch;
        _batches = kept;
    }

    // Accepts the batches assigned by the NEW-VIEW that are within our watermarks, and fetches any that are missing.
    private void FillPlanned()
    {
        if (!InView)
            return;
        var last = Math.Min(_plan.Last, _log.Last);
        for (var sequence = Math.Max(_plan.Stable.Sequence, StableCheckpoint) + 1; sequence <= last; sequence++)
        {
            var slot = _log.Open(sequence);
            if (slot.Batch is null && _plan.For(sequence) is { } digest && Known(digest) is { } batch)
                AcceptAsBackup(slot, batch, null);
        }

        FetchBatches();
    }

    private Batch? Known(Digest digest) => _batches.GetValueOrDefault(digest) ?? FindBatch(digest);

    // The NEW-VIEW assigns no batches above the plan's last sequence number.
    private ValueList<Digest> MissingBatches() => InView && _plan.Last > StableCheckpoint
        ? [.. _log.InOrder.Where(slot => slot is { Batch: null, Fixed: not null, IsDecided: false })
            .Select(slot => slot.Fixed!.Value).Distinct().Take(MessageLimits.Digests)]
        : [];

    // Asks f + 1 peers at a time, in rotation. A batch named in a certificate is held by some correct replica.
    private void FetchBatches()
    {
        var missing = MissingBatches();
        if (missing.Count == 0)
            return;
        var fetch = Sign(new FetchByDigest(Id, missing));
        for (var asked = 0; asked <= _group.MaxFaulty; asked++)
        {
            _batchSource = (_batchSource + 1) % _group.Size;
            if (_batchSource == _self)
                _batchSource = (_batchSource + 1) % _group.Size;
            SendTo(_group.Replicas[_batchSource], fetch);
        }
    }

    private void OnFetchedBatch(SignedMessage signed, FetchedBatch message)
    {
        var digest = message.Batch.Digest;
        if (!MissingBatches().Contains(digest))
        {
            Reject(signed, RejectReason.Unrequested);
            return;
        }

        foreach (var slot in _log.InOrder.Where(slot => slot.Batch is null && slot.Fixed == digest).ToList())
            AcceptAsBackup(slot, message.Batch, null);
    }

    // Recovery. A replica that lost its log does not vote while it could contradict an earlier vote.

    private RecoveryProgress? _recovery;
    private bool _saysRecovering;

    private void AskHowFarOthersAre()
    {
        if (_recovery is { Target: null } recovery)
            Emit(new ReplicaOutput.Broadcast(Sign(new Recover(Id, recovery.Nonce))));
    }

    // Persist this first: a replica that crashes during recovery must not restart as if it had never voted.
    private void RecordRecovery()
    {
        if (_saysRecovering || _recovery is null)
            return;
        _saysRecovering = true;
        Emit(new ReplicaOutput.Persist(RecordCodec.Recovery(recovering: true, _recovery.Target)));
    }

    private void OnRecover(SignedMessage signed, Recover question, int sender)
    {
        if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (MayAnswer(signed, sender))
        {
            SendTo(question.Sender, Sign(new Stable(Id, question.Nonce, _checkpoints.Stable)));
            // Return the peer's own last VIEW-CHANGE, which it may have forgotten.
            if (_changes.Of(sender) is { } promise)
                SendTo(question.Sender, promise);
        }
    }

    private void OnRecoveryAnswer(int sender, long stable)
    {
        _recovery!.Answered(sender, stable);
        if (_recovery.Target is { } target)
            Emit(new ReplicaOutput.Persist(RecordCodec.Recovery(recovering: true, target)));
    }

    // A peer may return a VIEW-CHANGE that we sent before losing our log. It is still binding.
    private void OnOwnMessage(SignedMessage signed)
    {
        if (signed.Message is not ViewChange { View: var view } || view <= View || !signed.IsValid(_verifier))
        {
            Reject(signed, RejectReason.OwnMessage);
            return;
        }

        LeaveFor(view);
        _changes.Add(_self, signed);
        Persist(RecordCodec.View(null, [signed]));
    }

    private void LeaveRecoveryIfPast()
    {
        if (_recovery?.IsPast(StableCheckpoint) != true)
            return;
        _recovery = null;
        Mode = ReplicaMode.Voting;
        Emit(new ReplicaOutput.Persist(RecordCodec.Recovery(recovering: false, null)));
        Emit(ReplicaOutput.Recovered.Instance);
        foreach (var slot in _log.InOrder.ToList())
        {
            VotePrepare(slot);
            Advance(slot);
        }
    }

    // Restoring from disk. Votes cast before the restart remain binding.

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
        // Order matters: the checkpoint sets the window, and the view determines how slot records are interpreted.
        foreach (var record in records.OrderBy(record => record.Kind switch
        {
            RecordKind.Recovery => 0,
            RecordKind.Checkpoint => 1,
            RecordKind.View => 2,
            RecordKind.Prepared => 3,
            _ => 4,
        }).ThenBy(record => record.Place))
            replica.Remember(record);
        replica.CastAgain();
        return replica;
    }

    private void Remember(DurableRecord record)
    {
        switch (record.Kind)
        {
            case RecordKind.Recovery:
                RememberRecovery(record);
                break;
            case RecordKind.Checkpoint:
                RememberCheckpoint(record);
                break;
            case RecordKind.View:
                RememberView(record);
                break;
            case RecordKind.Prepared when record.Place > StableCheckpoint:
                RememberPrepared(record);
                break;
            case RecordKind.Accepted when record.Place > StableCheckpoint:
                RememberAccepted(record);
                break;
        }
    }

    private void RememberRecovery(DurableRecord record)
    {
        var (recovering, target) = RecordCodec.ReadRecovery(record);
        if (!recovering)
            return;
        Mode = ReplicaMode.Recovering;
        _recovery = new(_group, _marks.Window, _settings.Incarnation, target);
    }

    private void RememberCheckpoint(DurableRecord record)
    {
        var (proof, content) = RecordCodec.ReadCheckpoint(record);
        var state = StateTree.Of(content);
        if (state.Root != proof.State || !_marks.IsCheckpoint(proof.Sequence)
            || !Certificates.IsValid(proof, _group, _verifier) || !_state.TryRestore(content))
            throw RecordCodec.Damaged(record, "the state differs from that of a quorum");
        _checkpoints.Restart(proof.Sequence, state);
        _checkpoints.Stabilize(proof);
        _log.Stabilize(proof.Sequence);
        _lastAssigned = proof.Sequence;
    }

    private void RememberView(DurableRecord record)
    {
        var (newView, changes) = RecordCodec.ReadView(record);
        if (changes.Count == 0 || changes.Append(newView).Any(signed => signed?.IsValid(_verifier) == false))
            throw RecordCodec.Damaged(record, "a signature is wrong");
        if (newView is not null)
        {
            Adopt(newView, changes);
            return;
        }

        if (changes[0].Signer != Id)
            throw RecordCodec.Damaged(record, $"it is {changes[0].Signer}'s");
        LeaveFor(((ViewChange)changes[0].Message).View);
        _changes.Add(_self, changes[0]);
    }

    private void RememberPrepared(DurableRecord record)
    {
        var (proof, batch) = RecordCodec.ReadPrepared(record);
        if (proof.Sequence != record.Place || batch.Digest != proof.Digest
            || !Certificates.IsValid(proof, _group, _verifier))
            throw RecordCodec.Damaged(record, "the certificate is wrong");
        if (record.Place <= _log.Last)
            _log.Open(record.Place).SetPrepared(proof, batch);
    }

    private void RememberAccepted(DurableRecord record)
    {
        var (view, batch, signed) = RecordCodec.ReadAccepted(record);
        if (signed?.IsValid(_verifier) == false)
            throw RecordCodec.Damaged(record, "the signature is wrong");
        _batches[batch.Digest] = batch;
        if (view != View || !InView || record.Place > _log.Last)
            return;
        _log.Open(record.Place).Accept(batch, signed);
        _lastAssigned = Math.Max(_lastAssigned, record.Place);
        foreach (var request in batch.Requests)
            Know(request, (Request)request.Message);
    }

    // Recreates the same votes that were sent, or were about to be sent, before the restart.
    private void CastAgain()
    {
        if (Mode != ReplicaMode.Voting || !InView)
            return;
        foreach (var slot in _log.InOrder.Where(slot => slot.Batch is not null))
        {
            VotePrepare(slot);
            if (slot.Prepared?.View == View && slot.Prepared.Digest == slot.Batch!.Digest)
                Cast(slot.Commits, new Commit(Id, View, slot.Sequence, slot.Batch.Digest));
        }

        _openAtStatus = _log.Last;
        _outputs = [];
    }
}

/// <summary>
/// Limits the size of one answer. The first message always fits; otherwise a large message could never be sent.
/// </summary>
/// <param name="settings">The bounds.</param>
/// <param name="leastBytes">The minimum byte budget, which applies even if the settings allow less.</param>
internal sealed class AnswerBudget(ReplicaSettings settings, int leastBytes = 0)
{
    private int _messages;
    private int _bytes;

    public bool TryTake(SignedMessage message)
    {
        _messages++;
        _bytes += message.Encoded.Length;
        return _messages == 1
            || (_messages <= settings.MaxAnswer && _bytes <= Math.Max(settings.MaxAnswerBytes, leastBytes));
    }
}
