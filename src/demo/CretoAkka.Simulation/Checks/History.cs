using CretoAkka.Simulation.Engine;

namespace CretoAkka.Simulation.Checks;

/// <summary>A read or write, as observed by its client.</summary>
/// <param name="Key">The register.</param>
/// <param name="IsWrite">True for a write, false for a read.</param>
/// <param name="Value">The value written or read, or null if the register had no value.</param>
/// <param name="Invoked">The invocation time.</param>
/// <param name="Answered">The response time, or null if the operation is pending.</param>
internal sealed record Operation(string Key, bool IsWrite, string? Value, TimeSpan Invoked, TimeSpan? Answered);

/// <summary>The operations that the clients observed, independent of any replica state.</summary>
internal sealed class History
{
    private readonly List<Operation> _operations = [];

    public int Count => _operations.Count;

    /// <summary>Adds a completed or unanswered operation.</summary>
    public void Add(Operation operation) => _operations.Add(operation);

    /// <summary>
    /// Checks each register separately, because linearizability is a local property (Herlihy and Wing 1990).
    /// </summary>
    /// <param name="unanswered">Pending operations. They may still complete, so they are not stored.</param>
    public void Check(params IEnumerable<Operation> unanswered)
    {
        foreach (var register in _operations.Concat(unanswered).GroupBy(o => o.Key, StringComparer.Ordinal))
        {
            ViolationException.Unless(
                Linearizability.Holds([.. register]), "I3",
                $"no order of its {register.Count()} operations explains what was read of {register.Key}");
        }
    }
}
