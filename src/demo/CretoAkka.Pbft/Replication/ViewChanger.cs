using CretoAkka.Pbft.Durability;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.ViewChanges;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Holds the current view, and runs the view change. A replica leaves its view only when f + 1 replicas ask for that,
/// because it can never vote in that view again, and the others would go on without it. It enters the next view with a
/// NEW-VIEW that rests on a quorum of VIEW-CHANGEs.
/// </summary>
internal sealed class ViewChanger(Replica replica, Outbox outbox)
{
    private readonly ViewChangeBook _changes = new(replica.Group, replica.Self);
    private readonly ViewRequests _requests = new(replica.Group);
    private readonly NewViewCandidate?[] _candidates = new NewViewCandidate?[replica.Group.Size];
    private SignedMessage? _newView;
    private IReadOnlyList<SignedMessage> _opened = [];

    public long View { get; private set; }

    public bool InView { get; private set; } = true;

    public bool HasComplained => _requests.ViewOf(replica.Self) > View;

    public bool HasQuorumFor(long view) => _changes.HasQuorumFor(view);

    public SignedMessage? LastViewChangeOf(int sender) => _changes.Of(sender);

    public SignedMessage? FindViewChange(Digest digest) =>
        _opened.FirstOrDefault(change => change.ComputeDigest() == digest) ?? _changes.Find(digest);

    // A peer that has not entered our view gets the NEW-VIEW if there is one, and otherwise our VIEW-CHANGE.
    public IEnumerable<SignedMessage> ViewLackedBy(Status status)
    {
        if (status.View > View || (status.View == View && status.InView))
            return [];
        if (InView)
            return _newView is null ? [] : [_newView];
        if (replica.Mode != ReplicaMode.Voting || _changes.Of(replica.Self) is not { } own)
            return [];
        // The peer also gets our reasons to leave, because a faulty replica may have complained only to us.
        var reasons = _requests.Beyond(status.View)
            .Where(request => status.View < View && request.Signer != replica.Id && request.Signer != status.Sender);
        return [own, .. reasons.Take(replica.Group.MaxFaulty)];
    }

    // Leaving a view.

    public void Complain()
    {
        var complaint = outbox.Sign(new Complaint(replica.Id, View + 1));
        _requests.Add(replica.Self, View + 1, complaint);
        outbox.Broadcast(complaint);
        JoinOrOpen();
    }

    public void OnComplaint(SignedMessage signed, Complaint complaint, int sender)
    {
        if (complaint.View <= View)
            outbox.Reject(signed, RejectReason.StaleView);
        else if (complaint.View <= _requests.ViewOf(sender))
            outbox.Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else
        {
            _requests.Add(sender, complaint.View, signed);
            JoinOrOpen();
        }
    }

    private void MoveTo(long view)
    {
        LeaveFor(view);
        replica.Monitor.DoubleTimeout();
        var change = outbox.Sign(new ViewChange(
            replica.Id, view, replica.Checkpoints.Proof,
            [.. replica.Log.InOrder.Select(slot => slot.Prepared).OfType<PreparedProof>()]));
        _changes.Add(replica.Self, change);
        outbox.Persist(RecordCodec.View(null, [change]));
        outbox.Emit(new ReplicaOutput.ViewChangeStarted(view));
        outbox.Broadcast(change);
        JoinOrOpen();
    }

    // Goes on with a view change that this replica began before it restarted.
    public void ResumeChange(SignedMessage own)
    {
        LeaveFor(((ViewChange)own.Message).View);
        _changes.Add(replica.Self, own);
    }

    private void LeaveFor(long view)
    {
        View = view;
        InView = false;
        replica.Monitor.StopTimer();
    }

    public void OnViewChange(SignedMessage signed, ViewChange change, int sender)
    {
        var digest = signed.ComputeDigest();
        var awaiting = _candidates.OfType<NewViewCandidate>().FirstOrDefault(c => c.Awaits(sender, change, digest));
        var earlier = _changes.Of(sender);
        var known = earlier?.Message is ViewChange other ? other.View : -1;
        var isOld = change.View < Math.Max(View, known) || (change.View == View && InView);
        // Conflicting VIEW-CHANGEs for one view prove equivocation, however late the second one arrives.
        if (awaiting is null && isOld && change.View != known)
            outbox.Reject(signed, RejectReason.StaleView);
        else if (awaiting is null && signed.Equals(earlier))
            outbox.Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else
            Take(signed, change, sender, awaiting);
    }

    private void Take(SignedMessage signed, ViewChange change, int sender, NewViewCandidate? awaiting)
    {
        var earlier = _changes.Of(sender);
        var contradicts = earlier?.Message is ViewChange other && other.View == change.View && !signed.Equals(earlier);
        if (contradicts)
            outbox.RejectEquivocation(signed, earlier!);
        if (!ViewChangeRules.IsProven(
                change, replica.Group, replica.Marks, replica.Verifier, number => replica.Log.Find(number)?.Prepared))
        {
            outbox.Reject(signed, RejectReason.InvalidCertificate, authenticated: true);
            if (awaiting is not null)
                Drop(awaiting);
            return;
        }

        if (!contradicts)
            _changes.Add(sender, signed);
        _requests.Add(sender, change.View, signed);
        replica.Checkpoints.Learn(change.Stable);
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
        _candidates[replica.Group.IndexOf(candidate.Signed.Signer)] = null;
        outbox.Reject(candidate.Signed, RejectReason.InvalidNewView, authenticated: true);
    }

    // A replica that is far behind may join several views in turn.
    private void JoinOrOpen()
    {
        if (replica.Mode != ReplicaMode.Voting)
            return;
        if (_requests.ViewToJoin(View) is { } view)
            MoveTo(view);
        else if (!InView && replica.IsPrimary && _changes.QuorumFor(View) is { } quorum)
            OpenView(quorum);
    }

    // Resends our COMPLAINT until we leave the view, and our VIEW-CHANGE until the next view starts. A replica that
    // missed them may need them.
    public void RepeatViewChange()
    {
        if (replica.Mode != ReplicaMode.Voting)
            return;
        if (!InView && _changes.Of(replica.Self) is { Message: ViewChange { View: var view } } own && view == View)
            outbox.Broadcast(own);
        if (HasComplained)
            outbox.Broadcast(_requests.Of(replica.Self)!);
    }

    // Entering a view.

    private void OpenView(IReadOnlyList<SignedMessage> quorum)
    {
        var message = outbox.Sign(new NewView(
            replica.Id, View,
            [.. quorum.Select(change => new NewViewVote(
                (byte)replica.Group.IndexOf(change.Signer), change.ComputeDigest()))]));
        Enter(message, quorum);
    }

    public void OnNewView(SignedMessage signed, NewView message, int sender)
    {
        var earlier = message.View == View && InView ? _newView : _candidates[sender]?.Signed;
        var other = earlier?.Message is NewView said && said.View == message.View ? earlier : null;
        if (message.View < View || (message.View == View && InView && other is null)
            || _candidates[sender]?.Message.View > message.View)
            outbox.Reject(signed, RejectReason.StaleView);
        else if (message.Sender != replica.Group.PrimaryOf(message.View))
            outbox.Reject(signed, RejectReason.WrongRole);
        else if (signed.Equals(other))
            outbox.Reject(signed, RejectReason.Duplicate);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else if (other is not null)
        {
            outbox.RejectEquivocation(signed, other);
            _candidates[sender] = null; // The others may have entered the view by this one, and will send it again.
        }
        else if (!ViewChangeRules.HasQuorum(message, replica.Group))
            outbox.Reject(signed, RejectReason.InvalidNewView, authenticated: true);
        else
            Consider(new(signed), sender);
    }

    // Keep one candidate per sender, so that a faulty NEW-VIEW with unobtainable VIEW-CHANGEs cannot block others.
    private void Consider(NewViewCandidate candidate, int sender)
    {
        _candidates[sender] = candidate;
        foreach (var digest in candidate.Missing.ToList())
            if (_changes.Find(digest) is { } change && candidate.Awaits(
                replica.Group.IndexOf(change.Signer), (ViewChange)change.Message, digest))
                candidate.Add(digest, change);
        if (!candidate.IsComplete)
            outbox.SendTo(candidate.Signed.Signer, FetchFor(candidate));
        OpenIfComplete(candidate);
    }

    // The primary has not answered, but every replica in its view has these VIEW-CHANGEs too.
    public void FetchMissingViewChanges()
    {
        foreach (var candidate in _candidates.OfType<NewViewCandidate>())
            outbox.Broadcast(FetchFor(candidate));
    }

    private SignedMessage FetchFor(NewViewCandidate candidate) =>
        outbox.Sign(new FetchByDigest(replica.Id, [.. candidate.Missing]));

    private void OpenIfComplete(NewViewCandidate candidate)
    {
        if (!candidate.IsComplete)
            return;
        _candidates[replica.Group.IndexOf(candidate.Signed.Signer)] = null;
        if (candidate.Message.View > View || (candidate.Message.View == View && !InView))
            Enter(candidate.Signed, candidate.Found);
    }

    private void Enter(SignedMessage newView, IReadOnlyList<SignedMessage> changes)
    {
        outbox.Persist(RecordCodec.View(newView, changes));
        AdoptView(newView, changes);
        if (replica.IsPrimary)
            outbox.Broadcast(newView);
        outbox.Emit(new ReplicaOutput.ViewEntered(View, replica.Primary));
        replica.Checkpoints.Learn(replica.Reproposals.Plan.Stable);
        replica.Reproposals.FillPlanned();
        replica.Requests.ProposeWaiting();
        replica.Requests.RelayPending();
        // We dropped this view's messages until we entered it. A STATUS makes the peers resend them.
        replica.Retransmission.AllowResendUpTo(replica.Reproposals.Plan.Last);
        outbox.Broadcast(outbox.Sign(replica.Retransmission.OwnStatus()));
    }

    public void AdoptView(SignedMessage newView, IReadOnlyList<SignedMessage> changes)
    {
        var view = ((NewView)newView.Message).View;
        View = view;
        InView = true;
        _newView = newView;
        _opened = changes;
        replica.Monitor.StopTimer();
        replica.Reproposals.UsePlan(NewViewPlan.Of(changes.Select(change => (ViewChange)change.Message)));
        replica.Log.EnterView(view, replica.Reproposals.Plan);
        replica.Requests.Pending.UnassignAll();
        replica.Requests.ContinueAfter(Math.Max(replica.Reproposals.Plan.Last, replica.StableCheckpoint));
        for (var i = 0; i < _candidates.Length; i++)
            if (_candidates[i]?.Message.View <= view)
                _candidates[i] = null;
    }
}
