namespace CretoAkka.Core.Detours;

/// <summary>
/// Numbers the pings that test paths. The number in an answer shows which path the ping took, so no carrier can claim
/// the answer of another path. The numbers are negative, unlike those of the link's own pings. Not thread-safe.
/// </summary>
internal sealed class PathPings
{
    private const int MaxKept = 64;

    private readonly Dictionary<long, PathPing> _unanswered = [];
    private long _last;

    /// <summary>Returns whether a number belongs to a ping of this kind, answered or not.</summary>
    public static bool Includes(long number) => number < 0;

    /// <summary>Records a ping, and returns its number.</summary>
    public long Add(string? carrier, TimeSpan now)
    {
        _unanswered[--_last] = new(carrier, now);
        _unanswered.Remove(_last + MaxKept);
        return _last;
    }

    public bool Knows(long number) => _unanswered.ContainsKey(number);

    public bool IsDirect(long number) => _unanswered.TryGetValue(number, out var ping) && ping.Carrier is null;

    public bool TryRemove(long number, out PathPing ping) => _unanswered.Remove(number, out ping);
}

/// <summary>A ping that tests a path.</summary>
/// <param name="Carrier">The carrier that was given the ping, or null for the direct link.</param>
/// <param name="SentAt">When the ping was sent.</param>
internal readonly record struct PathPing(string? Carrier, TimeSpan SentAt);
