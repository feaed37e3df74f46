using System.Globalization;
using CretoAkka.Pbft.Checkpoints;
using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Transfer;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Brings the replica to each stable checkpoint. Every K sequence numbers, each replica broadcasts its state digest.
/// Once a quorum agrees, the earlier log is discarded and the window advances. A replica that cannot reach a stable
/// checkpoint by executing slots copies the state from its peers.
/// </summary>
internal sealed class Checkpointing(Replica replica, Outbox outbox)
{
    private readonly CheckpointKeeper _checkpoints = new(replica.Group);
    private readonly StateTransfer _transfer = new(replica.Group.Size, replica.Self);

    // A stable checkpoint that we have not reached yet. The messages for its slots may still be in flight.
    private StableProof? _ahead;

    // The proof of the last stable checkpoint.
    public StableProof Proof => _checkpoints.Stable;

    public bool IsStateSmall => _checkpoints.IsSmall;

    public bool HasDiverged { get; private set; }

    public Bytes? FindPart(Digest digest) => _checkpoints.FindPart(digest);

    // Starts from a stable checkpoint that was read from the disk.
    public void StartFrom(StableProof proof, StateTree state)
    {
        _checkpoints.Restart(proof.Sequence, state);
        _checkpoints.Stabilize(proof);
        replica.Log.Stabilize(proof.Sequence);
    }

    public void TakeCheckpoint(long sequence)
    {
        var state = StateTree.Of(replica.Execution.State.Snapshot(), _checkpoints.Last);
        _checkpoints.Took(sequence, state);
        var vote = new Checkpoint(replica.Id, sequence, state.Root);
        var signed = outbox.Sign(vote);
        outbox.Broadcast(signed);
        if (_checkpoints.Count(replica.Self, signed, vote) is { } proof)
            Learn(proof);
        else if (_ahead?.Sequence == sequence)
            Learn(_ahead);
    }

    public void OnCheckpoint(SignedMessage signed, Checkpoint vote, int sender)
    {
        var earlier = _checkpoints.VoteOf(sender, vote.Sequence);
        if (vote.Sequence <= replica.StableCheckpoint)
            outbox.Reject(signed, RejectReason.BelowWindow);
        else if (vote.Sequence > replica.Log.Last)
            outbox.Reject(signed, RejectReason.AboveWindow);
        else if (!replica.Marks.IsCheckpoint(vote.Sequence))
            outbox.Reject(signed, RejectReason.NoCheckpoint);
        else if (earlier?.Message is Checkpoint same && same.State == vote.State)
            outbox.Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else
            Count(signed, vote, sender, earlier);
    }

    // A digest that differs from ours, or from the sender's earlier vote, does not prove a lie: a machine that computes
    // incorrectly sends it in good faith.
    private void Count(SignedMessage signed, Checkpoint vote, int sender, SignedMessage? earlier)
    {
        var own = _checkpoints.Own(vote.Sequence);
        if (earlier is not null || (own is not null && own.Root != vote.State))
            outbox.Emit(new ReplicaOutput.Rejected(signed.Signer, RejectReason.StateMismatch, Authenticated: true)
            {
                Message = signed,
                Conflicting = earlier,
            });
        if (_checkpoints.Count(sender, signed, vote) is { } proof)
            Learn(proof);
    }

    public void OnStable(SignedMessage signed, Stable message, int sender)
    {
        var answers = message.Nonce != 0 && replica.Recovery.AwaitsAnswer(sender, message.Nonce);
        if (!answers && message.Proof.Sequence <= Math.Max(replica.StableCheckpoint, _ahead?.Sequence ?? 0))
            outbox.Reject(signed, RejectReason.BelowWindow);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (!replica.Marks.IsStableAt(message.Proof.Sequence)
            || !Certificates.IsValid(message.Proof, replica.Group, replica.Verifier))
            outbox.Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
        else
        {
            if (_checkpoints.Own(message.Proof.Sequence) is { } own && own.Root != message.Proof.State)
                outbox.Reject(signed, RejectReason.StateMismatch, authenticated: true);
            if (answers)
                replica.Recovery.OnRecoveryAnswer(sender, message.Proof.Sequence);
            Learn(message.Proof);
        }
    }

    // Handles the proof of a stable checkpoint, whether or not we have reached that checkpoint.
    public void Learn(StableProof proof)
    {
        if (proof.Sequence <= replica.StableCheckpoint)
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
            if (proof.Sequence > replica.Log.Last || proof.Sequence <= replica.Executed)
                BeginTransfer();
        }
    }

    private void Stabilize(StableProof proof, StateTree state)
    {
        _checkpoints.Stabilize(proof);
        replica.Log.Stabilize(proof.Sequence);
        if (_ahead?.Sequence <= proof.Sequence)
            _ahead = null;
        if (_transfer.Target?.Sequence <= proof.Sequence)
            _transfer.End();
        outbox.Persist(RecordCodec.Checkpoint(proof, state.Content));
        outbox.Emit(new ReplicaOutput.CheckpointStable(proof.Sequence, proof.State));
        replica.Requests.SkipPast(proof.Sequence);
        replica.Recovery.LeaveRecoveryIfPast();
        replica.Reproposals.FillPlanned();
        replica.Requests.ProposeWaiting();
    }

    public IEnumerable<SignedMessage> CheckpointsLackedBy(Status status, long upTo)
    {
        if (status.Stable < replica.StableCheckpoint)
            yield return outbox.Sign(new Stable(replica.Id, 0, Proof));
        foreach (var vote in _checkpoints.VotesOf(replica.Self, status.Stable, upTo))
            yield return vote;
    }

    // State transfer.

    public void RepeatTransfer(bool isStalled)
    {
        // We were stalled below a stable checkpoint for a whole interval, so stop waiting for its slots.
        if (_ahead is not null && isStalled)
            BeginTransfer();
        _transfer.Tick();
        AskForState();
    }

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
            outbox.SendTo(replica.Group.Replicas[source], outbox.Sign(new FetchByDigest(replica.Id, parts)));
    }

    // A part is verified by its digest, so the signature is not checked.
    public void OnStatePart(SignedMessage signed, Bytes part, int sender)
    {
        if (!_transfer.TryAdd(part, sender))
            outbox.Reject(signed, RejectReason.Unrequested);
        else if (_transfer.Result is { } state)
            Install(state);
        else
            AskForState();
    }

    private void Install(Bytes content)
    {
        var proof = _transfer.Target!;
        _transfer.End();
        if (!replica.Execution.State.TryRestore(content))
            throw new InvalidOperationException(string.Create(
                CultureInfo.InvariantCulture,
                $"the state that a quorum has at sequence number {proof.Sequence} is not a snapshot of this store"));
        var state = StateTree.Of(content);
        _checkpoints.Restart(proof.Sequence, state);
        replica.Log.Rewind(proof.Sequence);
        replica.Requests.Pending.DropExecuted(replica.LastTimestampOf);
        outbox.Emit(new ReplicaOutput.StateInstalled(proof.Sequence));
        Stabilize(proof, state);
        replica.Execution.ExecuteReady();
        replica.Fetcher.FetchIfBehind();
    }
}
