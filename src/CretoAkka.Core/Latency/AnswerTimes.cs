namespace CretoAkka.Core.Latency;

/// <summary>How long a peer's actors take to answer one kind of request. Not thread-safe.</summary>
internal sealed class AnswerTimes
{
    /// <summary>After this time without a request, the earlier answers say little about the next one.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(1);

    // A median of five ignores two outliers, and follows a change after three answers.
    private const int Samples = 5;

    // A peer with more outstanding requests than at its typical answer gets a longer forecast, which spreads the load.
    // Without a limit, a burst would spill over even to very distant peers.
    private const int MaxLoad = 8;

    // The slack rises 19 times as fast as it falls, so it settles where one answer in 20 is late. Without its upper
    // limit, frequent stalls would themselves become the time to wait.
    private const double SlackRise = 1.208;
    private const double SlackFall = 0.99;
    private const int MaxSlackFactor = 4;
    private static readonly TimeSpan MinSlack = TimeSpan.FromMilliseconds(2);

    private readonly (TimeSpan Took, int Ahead)[] _samples = new (TimeSpan, int)[Samples];
    private long _count;
    private int _outstanding;
    private int _typicalAhead;
    private TimeSpan _slack;
    private TimeSpan? _newestAnswered;
    private TimeSpan _waitingSince;
    private TimeSpan _waited; // The longest wait without an answer, since the last answer.

    /// <summary>The median of the latest answer times. Null before the first answer.</summary>
    public TimeSpan? Typical { get; private set; }

    /// <summary>When the latest request was sent. Null before the first.</summary>
    public TimeSpan? AskedAt { get; private set; }

    /// <summary>Whether the latest reply was of no use. Nothing is expected of such a peer.</summary>
    public bool IsFailing { get; set; }

    // A request that a later one has overtaken is probably lost, and says nothing about the next one.
    private bool IsWaiting => _outstanding > 0 && !(AskedAt <= _newestAnswered);

    /// <summary>
    /// Returns the typical time, or how long requests have waited since the last answer if that is more.
    /// </summary>
    public TimeSpan Current(TimeSpan now) =>
        Times.Max(Typical ?? TimeSpan.Zero, IsWaiting ? Times.Max(_waited, now - _waitingSince) : _waited);

    /// <summary>Returns what to expect of a request that is sent now.</summary>
    public AnswerForecast Forecast(TimeSpan now)
    {
        var isStale = !(now - AskedAt < StaleAfter);
        if (IsFailing || Typical is not { } typical)
            return new(null, TimeSpan.Zero, isStale);
        var load = Math.Clamp((1.0 + _outstanding) / (1 + _typicalAhead), 1, MaxLoad);
        return new(Current(now) * load, typical + _slack, isStale);
    }

    /// <summary>Begins a request. <see cref="OnAnswered"/> or <see cref="OnUnanswered"/> must follow.</summary>
    public Asked OnAsked(TimeSpan now)
    {
        if (!IsWaiting)
            _waitingSince = now;
        AskedAt = now;
        return new(now, _outstanding++);
    }

    public void OnAnswered(Asked asked, TimeSpan now)
    {
        _outstanding--;
        (_waitingSince, _waited) = (now, TimeSpan.Zero);
        Record(asked, now);
    }

    /// <summary>Ends a request without an answer. Its wait is the minimum forecast until the next answer.</summary>
    public void OnUnanswered(TimeSpan now)
    {
        if (IsWaiting)
            _waited = Times.Max(_waited, now - _waitingSince);
        _outstanding--;
    }

    private void Record(Asked asked, TimeSpan now)
    {
        if (asked.At - _newestAnswered >= StaleAfter)
            _count = 0;
        _newestAnswered = Times.Max(_newestAnswered ?? asked.At, asked.At);
        var took = now - asked.At;
        _samples[_count++ % Samples] = (took, asked.Ahead);
        Span<(TimeSpan, int)> sorted = stackalloc (TimeSpan, int)[(int)Math.Min(_count, Samples)];
        _samples.AsSpan(0, sorted.Length).CopyTo(sorted);
        sorted.Sort();
        (var median, _typicalAhead) = sorted[sorted.Length / 2];
        var slack = Typical is null ? median / 4 : _slack * (took > Typical + _slack ? SlackRise : SlackFall);
        (Typical, _slack) = (median, Times.Max(MinSlack, Times.Min(slack, median * MaxSlackFactor)));
    }
}

/// <summary>A request that awaits its answer.</summary>
/// <param name="At">When it was sent.</param>
/// <param name="Ahead">How many other requests were outstanding then.</param>
internal readonly record struct Asked(TimeSpan At, int Ahead);

/// <summary>What to expect of a request to one peer. The default value expects nothing.</summary>
/// <param name="Expected">The time by which the peer is ranked. Null if it is unknown.</param>
/// <param name="Patience">The time after which the answer is late.</param>
/// <param name="IsStale">Whether the peer has not been asked for a while, and may have become faster.</param>
internal readonly record struct AnswerForecast(TimeSpan? Expected, TimeSpan Patience, bool IsStale);
