using System.Diagnostics.CodeAnalysis;

namespace CretoAkka.Core.Links.Outbound;

/// <summary>
/// Tracks the unanswered pings. The latest timed-out pings are kept too, because a late answer still opens a session
/// and gives a latency sample.
/// </summary>
internal sealed class PendingPings<TPermit>
{
    private const int MaxKept = 32;

    private readonly SortedDictionary<long, Ping<TPermit>> _pings = [];

    /// <summary>The earliest deadline of a ping, or null if no ping has a deadline.</summary>
    public TimeSpan? NextDeadline { get; private set; }

    /// <summary>The number of the latest ping.</summary>
    public long Last { get; private set; }

    /// <summary>Adds a ping that is sent now.</summary>
    /// <returns>The number of the ping.</returns>
    public long Add(in Ping<TPermit> ping)
    {
        _pings[++Last] = ping;
        while (_pings.Count > MaxKept && _pings.First() is { Value.Deadline: null } oldest)
            _pings.Remove(oldest.Key);
        Recount();
        return Last;
    }

    /// <summary>Returns whether a ping was sent and is not answered yet.</summary>
    public TimeSpan? SentAt(long number) => _pings.TryGetValue(number, out var ping) ? ping.SentAt : null;

    /// <summary>Removes an answered ping. Returns false if the ping is unknown or was already removed.</summary>
    public bool TryRemove(long number, [MaybeNullWhen(false)] out Ping<TPermit> ping)
    {
        var isKnown = _pings.Remove(number, out ping);
        Recount();
        return isKnown;
    }

    /// <summary>Returns the pings whose deadline has passed. Each ping is returned only once.</summary>
    public IReadOnlyList<Ping<TPermit>> Expire(TimeSpan now) =>
        NextDeadline <= now ? EndDueBy(now) : Array.Empty<Ping<TPermit>>();

    /// <summary>
    /// Clears the deadlines and permits of all pings, so that none of them can count as a success or failure.
    /// </summary>
    /// <returns>The pings that still had a deadline.</returns>
    public IReadOnlyList<Ping<TPermit>> EndAll() => NextDeadline is null
        ? Array.Empty<Ping<TPermit>>()
        : EndWhere(static ping => ping.Deadline is not null);

    /// <summary>Removes all pings.</summary>
    public void Clear()
    {
        _pings.Clear();
        NextDeadline = null;
    }

    // This is a separate method because the lambda captures `now`. Inside Expire, which runs after every input, the
    // closure would be allocated on every call.
    private List<Ping<TPermit>> EndDueBy(TimeSpan now) => EndWhere(ping => ping.Deadline <= now);

    private List<Ping<TPermit>> EndWhere(Func<Ping<TPermit>, bool> isOver)
    {
        var ended = new List<Ping<TPermit>>();
        foreach (var (number, ping) in _pings.Where(p => isOver(p.Value)).ToList())
        {
            ended.Add(ping);
            _pings[number] = ping with { Deadline = null, IsProbe = false, Permit = default };
        }
        Recount();
        return ended;
    }

    private void Recount()
    {
        NextDeadline = null;
        foreach (var ping in _pings.Values)
            NextDeadline = NextDeadline < ping.Deadline ? NextDeadline : ping.Deadline ?? NextDeadline;
    }
}

/// <summary>A ping that is not answered yet.</summary>
/// <param name="SentAt">When the ping was sent.</param>
/// <param name="Deadline">When the ping times out. Null once the ping has timed out or was cancelled.</param>
/// <param name="Generation">The circuit's generation when the ping was sent.</param>
/// <param name="IsProbe">
/// Whether the circuit granted a permit for the ping. Only such a ping counts as a failure if it goes unanswered.
/// </param>
/// <param name="Permit">The permit, which is passed back to the circuit with the ping's outcome.</param>
internal readonly record struct Ping<TPermit>(
    TimeSpan SentAt, TimeSpan? Deadline, long Generation, bool IsProbe, TPermit? Permit);
