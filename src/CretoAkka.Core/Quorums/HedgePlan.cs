using CretoAkka.Core.Latency;

namespace CretoAkka.Core.Quorums;

/// <summary>Decides which members get a request, and when. Not thread-safe.</summary>
/// <remarks>
/// The fastest members are asked until the expected replies would have the needed weight in each set. No reply is
/// expected from a member that is late or has no forecast. So without forecasts, all members are asked at once.
/// </remarks>
internal sealed class HedgePlan(QuorumTally tally, AnswerForecast[] forecasts)
{
    // The members in the order of their forecasts, and equal ones by their numbers.
    private readonly int[] _ranking =
        [.. Enumerable.Range(0, forecasts.Length).OrderBy(m => forecasts[m].Expected ?? TimeSpan.MaxValue)];

    private readonly bool[] _isAsked = new bool[forecasts.Length];
    private readonly bool[] _isExpected = new bool[forecasts.Length];
    private bool _hasBegun;

    /// <summary>When the expected replies are late. Null if nobody else could be asked then.</summary>
    public TimeSpan? LateAt { get; private set; }

    public bool WasAsked(int member) => _isAsked[member];

    /// <summary>
    /// Returns the members to ask now. Call it at first, after each reply, and at <see cref="LateAt"/>.
    /// </summary>
    public IReadOnlyList<int> Next(TimeSpan now)
    {
        if (now >= LateAt)
        {
            Array.Clear(_isExpected);
            LateAt = null;
        }
        List<int>? next = null;
        Span<Int128> missing = stackalloc Int128[tally.Sets.Count];
        for (var set = 0; set < missing.Length; set++)
            missing[set] = tally.Sets[set].Needed - tally.Agreed(set) - ExpectedWeight(set);
        var wantsSpare = !_hasBegun;
        var canHedge = false;
        foreach (var member in _ranking)
        {
            var forecast = forecasts[member];
            if (_isAsked[member] || !tally.IsOpen(member))
                continue;
            var isNeeded = IsNeeded(member, missing);
            if (!isNeeded && !(wantsSpare && forecast.IsStale))
            {
                canHedge = true;
                continue;
            }
            _isAsked[member] = true;
            (next ??= []).Add(member);
            if (!isNeeded)
                wantsSpare = false; // One spare request lets a member win its rank back. Nobody waits for it.
            else if (forecast.Expected is not null)
            {
                _isExpected[member] = true;
                for (var set = 0; set < missing.Length; set++)
                    missing[set] -= tally.Sets[set].Weights[member];
                LateAt = Times.Max(LateAt ?? now, now + forecast.LateAfter);
            }
        }
        _hasBegun = true;
        LateAt = canHedge ? LateAt : null;
        return next ?? (IReadOnlyList<int>)[];
    }

    private bool IsNeeded(int member, ReadOnlySpan<Int128> missing)
    {
        for (var set = 0; set < missing.Length; set++)
        {
            if (missing[set] > 0 && tally.Sets[set].Weights[member] > 0)
                return true;
        }
        return false;
    }

    private Int128 ExpectedWeight(int set)
    {
        var sum = Int128.Zero;
        foreach (var member in _ranking)
            sum += _isExpected[member] && tally.IsOpen(member) ? tally.Sets[set].Weights[member] : 0;
        return sum;
    }
}
