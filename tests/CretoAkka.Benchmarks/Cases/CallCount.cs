using System.Collections.Concurrent;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Counts the calls that a benchmark makes, to compare them with the circuits' statistics. Thread-safe.
/// </summary>
internal sealed class CallCount(PeerCircuits circuits)
{
    private readonly ConcurrentDictionary<PeerId, (long Successes, long Failures)> _made = new();

    /// <summary>Records calls to a peer.</summary>
    public void Add(PeerId peer, long successes, long failures = 0) => _made.AddOrUpdate(
        peer, (successes, failures), (_, made) => (made.Successes + successes, made.Failures + failures));

    /// <summary>Describes the first circuit whose statistics differ from the recorded calls, or returns null.</summary>
    /// <param name="mayPause">
    /// Whether the process may have paused. Calls that ran during a pause count as neutral.
    /// </param>
    public string? Difference(bool mayPause = true)
    {
        foreach (var (peer, made) in _made)
        {
            var stats = circuits.GetStats(peer);
            var (successes, failures) = (made.Successes - stats.Successes, made.Failures - stats.Failures);
            var voided = mayPause ? stats.Neutral : 0;
            if (successes < 0 || failures < 0 || successes + failures != voided)
                return FormattableString.Invariant(
                    $"{peer}: made {made} successful and failed calls, but counted {stats}");
        }
        return null;
    }
}
