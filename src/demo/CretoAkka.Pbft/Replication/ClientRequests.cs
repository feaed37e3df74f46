using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Requests;

namespace CretoAkka.Pbft.Replication;

/// <summary>
/// Holds the requests of clients until they are executed. The primary gives them sequence numbers, and a backup relays
/// them to the primary.
/// </summary>
internal sealed class ClientRequests(Replica replica, Outbox outbox)
{
    private long _lastAssigned;

    public PendingRequests Pending { get; } = new(replica.Settings.MaxPendingRequests);

    private bool MayPropose => replica.IsPrimary && replica.InView && replica.Mode == ReplicaMode.Voting;

    public void OnRequest(SignedMessage signed, Request request)
    {
        var executed = replica.LastTimestampOf(request.Sender);
        if (request.Timestamp < executed)
            outbox.Reject(signed, RejectReason.StaleRequest);
        else if (request.Timestamp == executed)
            Repeat(signed, request);
        else if (!replica.IsPrimary && replica.InView && Pending.Holds(signed))
            outbox.SendTo(replica.Primary, signed);
        else if (WhyDeclined(request) is { } reason)
            outbox.Reject(signed, reason);
        else if (!signed.IsValid(replica.Verifier))
            outbox.Reject(signed, RejectReason.BadSignature);
        else
            TakeOn(signed, request);
    }

    private void Repeat(SignedMessage signed, Request request)
    {
        if (signed.IsValid(replica.Verifier))
            replica.Execution.ReplyTo(request, replica.Execution.State.Clients.LastResult(request.Sender));
        else
            outbox.Reject(signed, RejectReason.BadSignature);
    }

    private RejectReason? WhyDeclined(Request request) =>
        replica.IsPrimary && replica.Mode != ReplicaMode.Voting ? RejectReason.NotVoting
        : Pending.Knows(request.Sender, request.Timestamp) ? RejectReason.InProgress
        : Pending.IsFullFor(request.Sender) ? RejectReason.Overloaded
        : null;

    private void TakeOn(SignedMessage signed, Request request)
    {
        Pending.Add(signed, request);
        if (replica.IsPrimary)
            ProposeWaiting();
        else if (replica.InView)
            outbox.SendTo(replica.Primary, signed);
    }

    // At the limit of in-flight proposals, requests wait and are then proposed as one batch.
    public void ProposeWaiting()
    {
        while (MayPropose && _lastAssigned < replica.Log.Last
            && _lastAssigned - replica.Executed < replica.Settings.MaxInFlight
            && Pending.TryTakeBatch(replica.Settings.MaxBatch, out var batch))
            replica.Propose(batch, ++_lastAssigned);
    }

    public void Know(SignedMessage signed, Request request)
    {
        if (request.Timestamp <= replica.LastTimestampOf(request.Sender))
            return;
        Pending.Add(signed, request);
        Pending.Assigned(request.Sender, request.Timestamp);
    }

    // Relays only as many requests as fit in one answer. Clients resend the rest to all replicas.
    public void RelayPending()
    {
        var budget = new AnswerBudget(replica.Settings);
        if (!replica.IsPrimary)
            foreach (var request in Pending.All.TakeWhile(budget.TryTake))
                outbox.SendTo(replica.Primary, request);
    }

    // Sets the last assigned sequence number. A new view may lower it.
    public void ContinueAfter(long sequence) => _lastAssigned = sequence;

    // Makes sure that no sequence number up to this one is assigned again.
    public void SkipPast(long sequence) => _lastAssigned = Math.Max(_lastAssigned, sequence);
}
