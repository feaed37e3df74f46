namespace CretoAkka.Core.Latency;

/// <summary>How long a peer's actors take to answer one kind of request. Not thread-safe.</summary>
internal sealed class AnswerTimes
{
    /// <summary>After this time without a request, the earlier answers say little about the next one.</summary>
    public static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(1);

    // A median of five ignores two outliers, and follows a change after three answers.
    private const int Samples = 5;

    // Waiting requests lengthen the forecast, which spreads the load. Without a limit, a burst would spill over even to
    // very distant peers.
    private const int MaxLoad = 8;

    // A peer may also work on its requests side by side. So a longer delay is expected only of a peer whose answers
    // take more than twice as long as when it is idle.
    private static readonly TimeSpan MaxPresumedDelay = TimeSpan.FromMilliseconds(100);

    // The slack rises 19 times as fast as it falls, so it settles where one answer in 20 is late. Without its upper
    // limit, frequent stalls would themselves become the time to wait.
    private const double SlackRise = 1.208;
    private const double SlackFall = 0.99;
    private const int MaxSlackFactor = 4;
    private static readonly TimeSpan MinSlack = TimeSpan.FromMilliseconds(2);

    private readonly TimeSpan[] _samples = new TimeSpan[Samples];
    private long _count;
    private int _outstanding;
    private long _asked;
    private TimeSpan _whenIdle;
    private TimeSpan _slack;
    private Asked _newestAnswered;
    private TimeSpan _waitingSince;
    private TimeSpan _waited; // The longest wait without an answer, since the last answer.

    /// <summary>The median of the latest answer times. Null before the first answer.</summary>
    public TimeSpan? Typical { get; private set; }

    /// <summary>When the latest request was sent. Null before the first.</summary>
    public TimeSpan? AskedAt { get; private set; }

    /// <summary>Whether the latest reply was of no use. Nothing is expected of such a peer.</summary>
    public bool IsFailing { get; set; }

    // A request that a later one has overtaken is probably lost, and says nothing about the next one.
    private long Waiting => Math.Min(_outstanding, _asked - _newestAnswered.Number);

    /// <summary>
    /// Returns the typical time, or how long requests have waited since the last answer if that is more.
    /// </summary>
    public TimeSpan Current(TimeSpan now) =>
        Times.Max(Typical ?? TimeSpan.Zero, Waiting > 0 ? Times.Max(_waited, now - _waitingSince) : _waited);

    /// <summary>Returns what to expect of a request that is sent now.</summary>
    public AnswerForecast Forecast(TimeSpan now)
    {
        var isStale = !(now - AskedAt < StaleAfter);
        if (IsFailing || Typical is not { } typical)
            return new(null, TimeSpan.Zero, isStale);
        var current = Current(now);
        var loaded = current * Math.Min(1 + Waiting, MaxLoad);
        var expected = current > 2 * _whenIdle ? loaded : Times.Min(loaded, current + MaxPresumedDelay);
        return new(expected, typical + _slack, isStale);
    }

    /// <summary>Begins a request. <see cref="OnAnswered"/> or <see cref="OnUnanswered"/> must follow.</summary>
    public Asked OnAsked(TimeSpan now)
    {
        var isIdle = Waiting == 0;
        if (isIdle)
            _waitingSince = now;
        AskedAt = now;
        _outstanding++;
        return new(now, ++_asked, isIdle);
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
        if (Waiting > 0)
            _waited = Times.Max(_waited, now - _waitingSince);
        _outstanding--;
    }

    private void Record(Asked asked, TimeSpan now)
    {
        if (asked.At - _newestAnswered.At >= StaleAfter)
            _count = 0;
        if (asked.Number > _newestAnswered.Number)
            _newestAnswered = asked;
        var took = now - asked.At;
        if (asked.WasIdle)
            _whenIdle = took;
        _samples[_count++ % Samples] = took;
        Span<TimeSpan> sorted = stackalloc TimeSpan[(int)Math.Min(_count, Samples)];
        _samples.AsSpan(0, sorted.Length).CopyTo(sorted);
        sorted.Sort();
        var median = sorted[sorted.Length / 2];
        var slack = Typical is null ? median / 4 : _slack * (took > Typical + _slack ? SlackRise : SlackFall);
        (Typical, _slack) = (median, Times.Max(MinSlack, Times.Min(slack, median * MaxSlackFactor)));
    }
}

/// <summary>A request that awaits its answer.</summary>
/// <param name="At">When it was sent.</param>
/// <param name="Number">Its number among the requests of its kind, from 1.</param>
/// <param name="WasIdle">Whether no other request was waiting then.</param>
internal readonly record struct Asked(TimeSpan At, long Number, bool WasIdle);

/// <summary>What to expect of a request to one peer. The default value expects nothing.</summary>
/// <param name="Expected">The time by which the peer is ranked. Null if it is unknown.</param>
/// <param name="LateAfter">The time after which the answer is late.</param>
/// <param name="IsStale">Whether the peer has not been asked for a while, and may have become faster.</param>
internal readonly record struct AnswerForecast(TimeSpan? Expected, TimeSpan LateAfter, bool IsStale);
