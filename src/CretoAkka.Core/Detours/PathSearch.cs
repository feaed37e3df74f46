namespace CretoAkka.Core.Detours;

/// <summary>
/// One search for a path to a member. Each round pings the member directly and through a few carriers. When all
/// carriers have had their turn, the rounds slow down. Not thread-safe.
/// </summary>
/// <param name="paths">The paths to the member.</param>
/// <param name="failed">The carriers that have failed before.</param>
/// <param name="timeout">How long a round waits for its answers.</param>
/// <param name="silence">How long the path in use must stay silent after another has answered.</param>
/// <param name="startedAt">When the search began.</param>
internal sealed class PathSearch(
    IDetourPaths paths, FailedCarriers failed, TimeSpan timeout, TimeSpan silence, TimeSpan startedAt)
{
    private const int CarriersPerRound = 3;
    private const int MaxDoublings = 3;

    // A later wake-up means that this process was paused, so that the answer of the path in use may be waiting.
    private static readonly TimeSpan MaxWakeUpDelay = TimeSpan.FromMilliseconds(250);

    private readonly HashSet<string> _tried = new(StringComparer.Ordinal);
    private List<string> _round = [];
    private TimeSpan _roundEnds;
    private TimeSpan _nextRound;
    private TimeSpan _nextDirectPing;
    private TimeSpan _silentFrom;
    private int _passes;
    private bool _hasSuggestion;

    public TimeSpan StartedAt => startedAt;

    /// <summary>
    /// Whether the carrier loses or holds up frames. Its answers then do not end the search until all have had a turn.
    /// </summary>
    public bool IsForLoss { get; set; }

    /// <summary>The best path on which the member has answered. Null if it has not answered.</summary>
    public FoundPath? Best { get; private set; }

    public TimeSpan NextDue => Best is { } best ? Times.Min(SwitchAt(best), _nextDirectPing) : _nextRound;

    public void OnAnswer(string? carrier, TimeSpan now)
    {
        if (Best is null)
        {
            _silentFrom = Times.Max(_silentFrom, now);
            _nextDirectPing = now + timeout;
        }
        if (Best is not { } best || failed.Prefers(carrier, best.Carrier))
            Best = new(carrier);
    }

    /// <summary>Tries a carrier out of turn, at most once in each round.</summary>
    public void Suggest(string carrier, TimeSpan now)
    {
        if (_hasSuggestion || Best is not null || now < _roundEnds || !paths.CanCarry(carrier))
            return;
        _hasSuggestion = true;
        paths.Ping(carrier, now);
    }

    /// <summary>Sends the pings that are due. Returns the path to use, once the search has chosen one.</summary>
    /// <param name="silentFrom">The time before which the path in use does not count as silent.</param>
    /// <param name="now">The current monotonic time.</param>
    public FoundPath? Advance(TimeSpan silentFrom, TimeSpan now)
    {
        _silentFrom = Times.Max(_silentFrom, silentFrom);
        if (Best is not { } best)
        {
            if (now >= _nextRound)
                BeginRound(now);
            return null;
        }
        if (now - SwitchAt(best) > MaxWakeUpDelay)
            _silentFrom = now;
        if (now >= SwitchAt(best))
            return best;
        if (now >= _nextDirectPing) // During a long wait, the direct link may have healed since the round's ping.
        {
            _nextDirectPing = now + timeout;
            paths.Ping(null, now);
        }
        return null;
    }

    // A carrier that has failed may answer pings faster than one that works, so the others get the whole round.
    private TimeSpan SwitchAt(FoundPath best) =>
        best.Carrier is not null && _round.Exists(other => failed.Prefers(other, best.Carrier))
            ? Times.Max(_silentFrom + silence, _roundEnds)
            : _silentFrom + silence;

    private void BeginRound(TimeSpan now)
    {
        IsForLoss &= _passes == 0;
        var untried = failed.Sort(paths.Carriers()).Where(carrier => !_tried.Contains(carrier)).ToList();
        _round = [.. untried.Take(CarriersPerRound)];
        _hasSuggestion = false;
        _nextRound = _roundEnds = now + timeout;
        _tried.UnionWith(_round);
        if (untried.Count <= CarriersPerRound)
        {
            _tried.Clear();
            _nextRound = now + (timeout * (1 << _passes));
            _passes = Math.Min(_passes + 1, MaxDoublings);
        }
        paths.Ping(null, now);
        foreach (var carrier in _round)
            paths.Ping(carrier, now);
    }
}

/// <summary>A path on which the member has answered.</summary>
/// <param name="Carrier">The carrier, or null for the direct link.</param>
internal readonly record struct FoundPath(string? Carrier);
