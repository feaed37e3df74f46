using CretoAkka.Core.Circuits;
using CretoAkka.Gates;

namespace CretoAkka.Calls;

/// <summary>A stream that a circuit has admitted. It has no permit and no deadline. Thread-safe.</summary>
internal sealed class ClientStream(CircuitGate gate)
{
    private readonly TimeSpan _startedAt = gate.Now;
    private int _hasOutcome;

    /// <summary>Whether the stream has been counted.</summary>
    public bool HasOutcome => Volatile.Read(ref _hasOutcome) != 0;

    /// <summary>Reports how the stream has begun. Only the first report counts.</summary>
    public void Report(Outcome outcome)
    {
        if (Interlocked.Exchange(ref _hasOutcome, 1) == 0)
            gate.CompleteWithoutPermit(outcome, FailureCause.Exception, _startedAt);
    }
}
