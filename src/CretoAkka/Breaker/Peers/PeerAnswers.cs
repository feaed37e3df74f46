using CretoAkka.Core.Latency;

namespace CretoAkka.Peers;

/// <summary>The <see cref="AnswerTimes"/> of one peer, for each type of request. Thread-safe.</summary>
/// <remarks>They only rank peers. No timeout and no circuit depends on them.</remarks>
internal sealed class PeerAnswers
{
    // A peer that nobody asks any more could never improve on an old time.
    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly Dictionary<Type, AnswerTimes> _types = [];

    /// <summary>Returns the current time of the fastest type of request that was sent recently.</summary>
    public TimeSpan? Fastest(TimeSpan now)
    {
        lock (_lock)
            return _types.Values.Where(one => now - one.AskedAt < ValidFor).Min(one => (TimeSpan?)one.Current(now));
    }

    public AnswerForecast Forecast(Type request, TimeSpan now)
    {
        lock (_lock)
            return Of(request).Forecast(now);
    }

    public AnswerLoad Load(Type request, TimeSpan now)
    {
        lock (_lock)
            return Of(request).Load(now);
    }

    public Asked OnAsked(Type request, TimeSpan now)
    {
        lock (_lock)
            return Of(request).OnAsked(now);
    }

    public void OnJudged(Type request, bool counts)
    {
        lock (_lock)
            Of(request).OnJudged(counts);
    }

    public void OnEnded(Type request, bool isAnswered, Asked asked, TimeSpan now)
    {
        lock (_lock)
        {
            if (isAnswered)
                Of(request).OnAnswered(asked, now);
            else
                Of(request).OnUnanswered(now);
        }
    }

    private AnswerTimes Of(Type request) =>
        _types.TryGetValue(request, out var times) ? times : _types[request] = new();
}
