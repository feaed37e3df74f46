using CretoAkka.Pbft.Messages;

namespace CretoAkka.Pbft.Store;

/// <summary>
/// The replicated state machine. It must be deterministic: the same operations in the same order give the same results,
/// digest and snapshot on every machine. It must therefore not depend on a clock, a culture or randomness. Calls are
/// never concurrent.
/// </summary>
public interface IStateMachine
{
    /// <summary>
    /// Executes one operation. Clients can send arbitrary bytes, so this must accept any input without throwing. The
    /// result has at most <see cref="MessageLimits.Result"/> bytes.
    /// </summary>
    Bytes Apply(ReadOnlySpan<byte> operation);

    /// <summary>A digest of the whole state. Equal states have equal digests.</summary>
    Digest Digest();

    /// <summary>The whole state. Equal states have equal snapshots, byte by byte.</summary>
    Bytes Snapshot();

    /// <summary>Replaces the state with a snapshot.</summary>
    /// <returns>False if the snapshot is invalid, in which case the state is unchanged. Never throws.</returns>
    bool TryRestore(Bytes snapshot);
}
