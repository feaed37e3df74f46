using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Checks;

/// <summary>
/// Records everything that correct replicas execute. Ends the run if two replicas disagree at a sequence number, a
/// replica executes out of order, or a request takes effect twice.
/// </summary>
internal sealed class AgreementLedger
{
    private readonly Dictionary<long, (Digest Batch, List<ReplicaOutput.Executed> Requests)> _order = [];
    private readonly Dictionary<(string Client, long Timestamp), long> _applied = [];
    private readonly Dictionary<long, Digest> _states = [];

    /// <summary>Requests that took effect.</summary>
    public long Commits => _applied.Count;

    /// <summary>The highest sequence number that any correct replica has executed.</summary>
    public long Last => _order.Count;

    /// <summary>Views that correct replicas entered.</summary>
    public long ViewChanges { get; set; }

    /// <summary>Checkpoints that became stable.</summary>
    public long Checkpoints => _states.Count;

    /// <summary>The number of completed state transfers.</summary>
    public long Transfers { get; set; }

    /// <summary>
    /// Checks that a correct replica executed the next sequence number, with the same batch as the other replicas.
    /// </summary>
    public void BatchExecuted(string replica, long before, ReplicaOutput.BatchExecuted what)
    {
        ViolationException.Unless(
            what.Sequence == before + 1, "I2", $"{replica} executed {what.Sequence} after {before}");
        if (_order.TryAdd(what.Sequence, (what.Batch, [])))
            return;
        var first = _order[what.Sequence].Batch;
        ViolationException.Unless(
            first == what.Batch, "I1",
            $"{replica} executed {what.Batch} at sequence number {what.Sequence}, where another executed {first}");
    }

    /// <summary>Records and checks one request of the batch that a correct replica executed last.</summary>
    /// <param name="replica">The name of the replica.</param>
    /// <param name="index">The zero-based index of the request in the batch.</param>
    /// <param name="what">The replica's report of the execution.</param>
    public void Executed(string replica, int index, ReplicaOutput.Executed what)
    {
        var requests = _order[what.Sequence].Requests;
        if (index < requests.Count)
        {
            var first = requests[index];
            ViolationException.Unless(first.Equals(what), "I1", $"{replica} executed {what}, another {first}");
            return;
        }
        requests.Add(what);
        if (!what.Applied)
            return;
        ViolationException.Unless(
            _applied.TryAdd((what.Client, what.Timestamp), what.Sequence), "I3",
            $"request {what.Timestamp} of {what.Client} took effect twice, at sequence number {what.Sequence} again");
    }

    /// <summary>Checks that correct replicas have the same state digest at a stable checkpoint.</summary>
    public void CheckpointStable(string replica, ReplicaOutput.CheckpointStable what)
    {
        if (_states.TryAdd(what.Sequence, what.State))
            return;
        var first = _states[what.Sequence];
        ViolationException.Unless(
            first == what.State, "I1",
            $"{replica} has state {what.State} after sequence number {what.Sequence}, where another has {first}");
    }
}
