namespace CretoAkka.Core.Detours;

/// <summary>
/// Ranks the paths to one member: first the carriers that have never failed, then the direct link, and then the other
/// carriers, with the latest failure last. Not thread-safe.
/// </summary>
internal sealed class FailedCarriers
{
    private const long NeverFailed = -1;
    private const long DirectLink = 0;

    // Far more than a group has members. Members change, so the number of names needs a limit.
    private const int MaxCount = 1000;

    private readonly Dictionary<string, long> _ranks = new(StringComparer.Ordinal);
    private long _failures;

    public void Add(string carrier)
    {
        if (_ranks.Count == MaxCount)
            _ranks.Remove(_ranks.MinBy(static pair => pair.Value).Key);
        _ranks[carrier] = ++_failures;
    }

    /// <summary>Returns whether a path ranks before another. Null stands for the direct link.</summary>
    public bool Prefers(string? carrier, string? other) => RankOf(carrier) < RankOf(other);

    /// <summary>Sorts carriers by rank. Those that have never failed keep their order.</summary>
    public IEnumerable<string> Sort(IEnumerable<string> carriers) => carriers.OrderBy(RankOf);

    private long RankOf(string? carrier) =>
        carrier is null ? DirectLink : _ranks.GetValueOrDefault(carrier, NeverFailed);
}
