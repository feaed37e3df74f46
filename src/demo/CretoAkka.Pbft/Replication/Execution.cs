using CretoAkka.Pbft.Checkpoints;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;

namespace CretoAkka.Pbft.Replication;

/// <summary>Executes committed slots in order and without gaps, and each client timestamp only once.</summary>
internal sealed class Execution(Replica replica, Outbox outbox, IStateMachine store)
{
    public ReplicatedState State { get; } = new(store);

    public void ExecuteReady()
    {
        var before = replica.Executed;
        while (replica.Log.TakeNext() is { } slot)
            Execute(slot);
        if (replica.Executed > before)
            replica.Requests.ProposeWaiting();
    }

    private void Execute(CommittedSlot slot)
    {
        outbox.Emit(new ReplicaOutput.BatchExecuted(slot.Sequence, slot.Digest, slot.Batch.Requests.Count));
        State.Ordered(slot.Digest);
        foreach (var request in slot.Batch.Requests)
            Execute(slot.Sequence, (Request)request.Message);
        if (slot.Batch.Requests.Count > 0)
            replica.Monitor.NoteProgressIn(slot.View);
        if (replica.Marks.IsCheckpoint(slot.Sequence))
            replica.Checkpoints.TakeCheckpoint(slot.Sequence);
    }

    private void Execute(long sequence, Request request)
    {
        replica.Requests.Pending.Executed(request.Sender, request.Timestamp);
        var isNew = State.TryExecute(request, out var result);
        outbox.Emit(new ReplicaOutput.Executed(
            sequence, request.Sender, request.Timestamp, request.Operation, result, Applied: isNew));
        if (isNew)
            ReplyTo(request, result);
    }

    public void ReplyTo(Request request, Bytes result) => outbox.Emit(new ReplicaOutput.ReplyTo(
        request.Sender, outbox.Sign(new Reply(replica.Id, replica.View, request.Sender, request.Timestamp, result))));
}
