namespace CretoAkka.Gates;

/// <summary>
/// Identifies the circuit generation that admitted a call. The caller passes it back with the call's outcome, so that
/// the gate can recognize a stale outcome.
/// </summary>
/// <param name="Generation">The circuit's generation at admission.</param>
/// <param name="Counter">The counter that takes a success without a lock. Null for a probe.</param>
/// <param name="HasPermit">False for a long call or a health check that passes a circuit that is cut off.</param>
internal readonly record struct Admission(long Generation, GenerationCounter? Counter, bool HasPermit = true);
