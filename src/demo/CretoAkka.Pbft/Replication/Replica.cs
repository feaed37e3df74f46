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
/// The primary of the view gives each batch of requests a place (PRE-PREPARE), backups agree (PREPARE), all confirm
/// that a quorum agrees (COMMIT). Prepared: a pre-prepare and Q - 1 matching prepares of different backups. Committed:
/// prepared and Q matching commits. Places are executed in order, without gaps, each client timestamp once.
/// </para>
/// <para>
/// A primary that does not get requests executed in time is replaced: by VIEW-CHANGEs of a quorum, from which everybody
/// computes what the new view must propose again. Every K places a CHECKPOINT is taken; what is before a stable one is
/// dropped, and who needs it takes over the state.
/// </para>
/// <para>
/// Nothing depends on delivery: STATUS tells what is missing, and whoever hears it sends that. Messages are checked in
/// order of cost: shape, view, place, what we have already, and only then the signature.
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
    /// <param name="group">Who replicates.</param>
    /// <param name="settings">Its bounds, and whether it may have voted before.</param>
    /// <param name="signer">Signs as this replica: its id is the replica's.</param>
    /// <param name="verifier">Knows the keys of the replicas and of every client that may ask for something.</param>
    /// <param name="store">What is replicated, in its initial state; used by this replica alone.</param>
    /// <exception cref="ArgumentException">The signer is not of the group, or a setting is out of range.</exception>
    public Replica(
        ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier, IStateMachine store)
    {
        settings.Validate();
        _self = group.IndexOf(signer.Id);
        if (_self < 0)
            throw new ArgumentException($"{signer.Id} is not a member of the group", nameof(signer));

        (_group, _settings, _signer, _verifier) = (group, settings, signer, verifier);
        (_marks, _state, Mode) = (new(group, settings), new(store), settings.Mode);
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

    /// <summary>The view that the replica is in or has moved to.</summary>
    public long View { get; private set; }

    /// <summary>Whether it is in the view; otherwise it has left the one before and waits for the NEW-VIEW.</summary>
    public bool InView { get; private set; } = true;

    /// <summary>The primary of the view.</summary>
    public string Primary => _group.PrimaryOf(View);

    /// <summary>Whether this replica is it.</summary>
    public bool IsPrimary => Primary == Id;

    /// <summary>Whether this replica votes.</summary>
    public ReplicaMode Mode { get; private set; }

    /// <summary>Every place up to this one is executed; 0 at the start.</summary>
    public long Executed => _log.Executed;

    /// <summary>h: the last stable checkpoint; 0 at the start.</summary>
    public long StableCheckpoint => _log.Stable;

    /// <summary>
    /// A place that some correct other replica has executed, as far as their STATUS tell: f + 1 of them say so. A
    /// replica that has <see cref="Executed"/> as much is up to date.
    /// </summary>
    public long ExecutedElsewhere => _catchUp.Believed(_group.MaxFaulty);

    /// <summary>Places above the last stable checkpoint that something is kept of; at most the window.</summary>
    public int OpenSlots => _log.OpenCount;

    /// <summary>Requests that this replica knows of and that are not executed; at most one of each client.</summary>
    public int PendingRequests => _pending.Count;

    /// <summary>
    /// How long the timer of this view runs before the replica gives its primary up: T, doubled each time it gave one
    /// up since the last view in which a request was committed, and never capped.
    /// </summary>
    public TimeSpan ViewTimeout => _timer.Timeout;

    /// <summary>
    /// The time stamp of the last executed request of a client; -1: none. Only later ones are executed.
    /// </summary>
    public long LastTimestampOf(string client) => _state.Clients.LastTimestamp(client);

    /// <summary>The certificate of an executed place above the last stable checkpoint; null for any other.</summary>
    public CommittedSlot? CommittedAt(long sequence) => _log.Logged(sequence);

    /// <summary>The digest of the store after <see cref="Executed"/>.</summary>
    public Digest StateDigest() => _state.StoreDigest;

    /// <summary>A digest of all batches that were executed, in order.</summary>
    public Digest HistoryDigest => _state.History;

    /// <summary>
    /// Whether a quorum had another state than this replica where both had executed the same. It takes over theirs, but
    /// its machine or its code is not to be trusted.
    /// </summary>
    public bool HasDiverged { get; private set; }

    /// <summary>Lets something happen.</summary>
    /// <param name="input">What happens.</param>
    /// <param name="now">Monotonic time since any fixed moment; never less than in the call before.</param>
    /// <returns>What the replica wants, in order. A list of its own for each call.</returns>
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

    // Which message goes where.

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

    // Requests: from a client to its place in the order. A backup relays what it hears to the primary, and waits for
    // it: if it is not executed in time, the primary is given up.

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

    // While as many proposals are on their way as may be, requests wait and then share a place.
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

    // The three phases: from a place that the primary gave to a place that a quorum has committed.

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

    // On disk before anybody hears of it, for it must not be contradicted after a crash.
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

    // Execution: from committed places to replies, in order, without gaps, each client timestamp once.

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

    // Also for a view that this replica has missed or left. Otherwise its timer would go on doubling while those of the
    // others start again, and a later change of view that needs its vote would wait for minutes.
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

    // Checkpoints: every K places each replica says what its state is. Once a quorum says the same, what came before
    // is dropped and the window moves.

    private readonly CheckpointKeeper _checkpoints;

    // A stable checkpoint that we have not executed up to. Its places may be in the mail.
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

    // Another digest than ours, or than the same replica's before: not a lie that can be proven, for a machine that
    // computes wrongly says it in good faith.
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

    // A checkpoint is stable, whether we are so far or not.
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
            // Votes for places that far are beyond our window, and a state that differs from all others is of no use.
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

    // State transfer, for what nobody keeps single places of any more; and the answers to who asks by digest.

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

    // What comes proves itself by its digest, so nobody's signature is looked at.
    private void OnStatePart(SignedMessage signed, Bytes part, int sender)
    {
        if (!_transfer.TryAdd(part, sender))
            Reject(signed, RejectReason.Unrequested);
        else if (_transfer.Result is { } state)
            Install(state);
        else
            AskForState();
    }

    // A digest does not prove half a part. Without a valid signature, others could replace a correct replica's half.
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

        // Who asks for a state that is gone is to take a later one.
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

    // Committed places: asked for by a replica that is behind, and proven by their commits.

    private void OnFetch(SignedMessage signed, Fetch fetch, int sender)
    {
        if (!signed.IsValid(_verifier))
            Reject(signed, RejectReason.BadSignature);
        else if (MayAnswer(signed, sender))
            Answer(fetch);
    }

    private void Answer(Fetch fetch)
    {
        // Certificates of old places are gone; then the state is sent. A state of one message is sent at once.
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

    // What mends loss: STATUS tells where a replica is, and everybody who hears it sends what it lacks: votes for
    // open places, checkpoints, the view it is not in. Committed places are fetched.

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

    // The request that has waited longest, if it has since the last time: the primary may not have heard of it.
    private void RelayAgain()
    {
        var oldest = _pending.Oldest;
        if (oldest is not null && oldest.Equals(_oldestAtStatus) && InView && !IsPrimary)
            SendTo(Primary, oldest);
        _oldestAtStatus = oldest;
    }

    private void RepeatFetches()
    {
        // Stood still for an interval below a checkpoint that is stable: its places do not come any more.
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
        // The peer fetches what we have executed; it only has to know.
        if (status.Executed < Executed)
            SendTo(status.Sender, Sign(OwnStatus()));

        var budget = new AnswerBudget(_settings);
        foreach (var message in ViewLackedBy(status).Concat(CheckpointsLackedBy(status)).Concat(VotesLackedBy(status)))
            if (budget.TryTake(message))
                SendTo(status.Sender, message);
            else
                return;
    }

    // Who is in an older view gets what moves it: the NEW-VIEW if there is one, else our word that we have moved.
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

    // Only for places that were open at our last status already: the votes for others may still be in the mail. And for
    // executed ones only if they were agreed on in an earlier view; others are fetched.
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

    // Leaving a view: because a request is not executed in time, or because others that are too many to be all faulty
    // have left. A primary that is slow but not silent is given up in the same way; no circuit can mend it.

    private readonly ViewTimer _timer;
    private readonly ViewChangeBook _changes;

    // The request that the timer of the view is for: the one that has waited longest.
    private SignedMessage? _awaited;

    // The view whose primary seems to have failed, as others than the protocol say; null: none.
    private long? _suspectedView;

    private void OnAdvice(ReplicaInput.PrimarySuspected advice, TimeSpan now)
    {
        if (advice.IsSuspected)
            _suspectedView = advice.View;
        else if (_suspectedView == advice.View)
            _suspectedView = null;
        OnTimer(now);
    }

    // Views left on advice since a request was executed. At most f primaries in a row can have failed: after as many,
    // the advice is wrong and only the timer counts. So wrong advice cannot keep the group from going on.
    private int _leftOnAdvice;

    // Advice only shortens the timer. While nothing is awaited of the primary, the timer does not run and nobody votes.
    private bool IsAdvisedToLeave =>
        _timer.IsRunning && _suspectedView == View && _leftOnAdvice < _group.MaxFaulty;

    private void OnTimer(TimeSpan now)
    {
        var hasExpired = _timer.HasExpired(now);
        if (Mode != ReplicaMode.Voting || !(hasExpired || IsAdvisedToLeave))
            return;
        // A correct replica has executed what we have not: we are late, not the primary.
        if (InView && ExecutedElsewhere > Executed)
        {
            if (hasExpired)
                _timer.Start(now);
            return;
        }
        _leftOnAdvice += hasExpired ? 0 : 1;
        MoveTo(View + 1);
    }

    // In a view a backup waits for one request at a time, and for each as long. Between views the timer starts once a
    // quorum has moved as far: before that nobody could open the view, and who is alone would run ahead of the others.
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
        (View, InView, _awaited) = (view, false, null);
        _timer.Stop();
    }

    private void OnViewChange(SignedMessage signed, ViewChange change, int sender)
    {
        var digest = signed.ComputeDigest();
        var awaiting = _candidates.OfType<NewViewCandidate>().FirstOrDefault(c => c.Awaits(sender, change, digest));
        var earlier = _changes.Of(sender);
        var known = earlier?.Message is ViewChange other ? other.View : -1;
        var isOld = change.View < Math.Max(View, known) || (change.View == View && InView);
        // Two of one replica for one view are evidence, however late the second comes.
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

    // Its primary vouched for a VIEW-CHANGE that proves nothing.
    private void Drop(NewViewCandidate candidate)
    {
        _candidates[_group.IndexOf(candidate.Signed.Signer)] = null;
        Reject(candidate.Signed, RejectReason.InvalidNewView, authenticated: true);
    }

    // f + 1 others are further: one of them is correct, so the smallest of their views is no liar's alone. A replica
    // that is far behind joins several times over.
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

    // It is said once and sent until the view is open: who has lost it cannot open the view without it.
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

    // One for each replica, so that a liar's NEW-VIEW, whose VIEW-CHANGEs nobody has, keeps no other out.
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
        // What the others said of the view before we were in it was of no use to us: they say it again to who asks.
        _openAtStatus = _plan.Last;
        Emit(new ReplicaOutput.Broadcast(Sign(OwnStatus())));
    }

    // As much as one answer holds: clients ask everybody again where that is not enough.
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
        (View, InView, _newView, _opened, _awaited) = (view, true, newView, changes, null);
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

    // A slot forgets what was only proposed, but the plan may name it: others may have prepared it.
    private void KeepBatches()
    {
        var kept = new Dictionary<Digest, Batch>();
        for (var sequence = _plan.Stable.Sequence + 1; sequence <= _plan.Last; sequence++)
            if (_plan.For(sequence) is { } digest && Known(digest) is { } batch)
                kept[digest] = batch;
        _batches = kept;
    }

    // Proposes to ourselves what the NEW-VIEW fills, as far as it is between our watermarks and the batch is here.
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

    // Nothing above what the NEW-VIEW fills is fixed by it.
    private ValueList<Digest> MissingBatches() => InView && _plan.Last > StableCheckpoint
        ? [.. _log.InOrder.Where(slot => slot is { Batch: null, Fixed: not null, IsDecided: false })
            .Select(slot => slot.Fixed!.Value).Distinct().Take(MessageLimits.Digests)]
        : [];

    // f + 1 are asked, and others the next time: somebody correct has it, or it would not be in a certificate.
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

    // A replica that lost its log: silent where a vote of it could contradict an earlier one, until that is past.

    private RecoveryProgress? _recovery;
    private bool _saysRecovering;

    private void AskHowFarOthersAre()
    {
        if (_recovery is { Target: null } recovery)
            Emit(new ReplicaOutput.Broadcast(Sign(new Recover(Id, recovery.Nonce))));
    }

    // Before anything else: a replica that crashes while it recovers must not come back as one that never voted.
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
            // The view it has promised to move to, which it may have forgotten.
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

    // Our own VIEW-CHANGE, brought back by others: what we promised in a life that we do not remember binds us.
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

    // Back from disk: what was promised before is promised still.

    /// <summary>A replica that goes on where an earlier life of it stopped, from what that life had on disk.</summary>
    /// <param name="group">Who replicates; as before.</param>
    /// <param name="settings">
    /// Its bounds; as before where they are equal at all replicas. It recovers if they say so, or the records do.
    /// </param>
    /// <param name="signer">Signs as this replica.</param>
    /// <param name="verifier">Knows the keys of the replicas and of every client.</param>
    /// <param name="store">What is replicated, in its initial state.</param>
    /// <param name="records">
    /// Every record that was persisted and not replaced, in any order. None at all is a replica that never voted.
    /// </param>
    /// <exception cref="InvalidDataException">
    /// A record is damaged or another replica's. To be started without it, a replica must be recovering.
    /// </exception>
    /// <exception cref="ArgumentException">The signer is not of the group, or a setting is out of range.</exception>
    public static Replica Restore(
        ReplicaGroup group, ReplicaSettings settings, ISigner signer, IVerifier verifier, IStateMachine store,
        IEnumerable<DurableRecord> records)
    {
        var replica = new Replica(group, settings, signer, verifier, store);
        // A checkpoint moves the window, a view decides what the rest of the records means.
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

    // The votes that had left, or were about to, with the same content as then.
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

/// <summary>What one answer may still hold. The first message always fits, or a large one could never be had.</summary>
/// <param name="settings">The bounds.</param>
/// <param name="leastBytes">Bytes that it may hold even if the settings allow fewer.</param>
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
