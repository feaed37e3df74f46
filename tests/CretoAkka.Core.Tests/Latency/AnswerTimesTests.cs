using CretoAkka.Core.Latency;
using CsCheck;

namespace CretoAkka.Core.Tests.Latency;

public sealed class AnswerTimesTests
{
    private readonly AnswerTimes _times = new();
    private TimeSpan _now;

    [Fact]
    public void The_typical_time_is_the_median_of_the_latest_five_answers() =>
        Gen.Int[0, 900].Array[1, 30].Seeded().Sample(answers =>
        {
            var test = new AnswerTimesTests();
            Array.ForEach(answers, test.Answer);

            var latest = answers.TakeLast(5).Order().ToList();
            Assert.Equal(Ms(latest[latest.Count / 2]), test._times.Typical);
        }, iter: RandomRuns.Of(1_000));

    [Fact]
    public void Nothing_is_expected_before_the_first_answer() =>
        Assert.Equal(new(null, TimeSpan.Zero, IsStale: true), _times.Forecast(_now));

    [Fact]
    public void Outstanding_requests_and_silence_lengthen_the_forecast_until_the_next_answer()
    {
        Answer(10);
        _times.OnAsked(_now);
        Assert.Equal(Ms(20), _times.Forecast(_now).Expected);

        _times.OnUnanswered(_now += Ms(500));
        _now += Ms(300);
        Assert.Equal(Ms(500), _times.Forecast(_now).Expected);

        Answer(10);
        Assert.Equal(Ms(10), _times.Forecast(_now).Expected);
    }

    [Fact]
    public void A_lost_request_says_nothing_against_a_peer_that_has_answered_a_later_one()
    {
        Answer(10);
        _times.OnAsked(_now);
        _now += Ms(100);
        Answer(10);

        Assert.Equal(Ms(10), _times.Forecast(_now += Ms(500)).Expected);
        _times.OnUnanswered(_now);
        Assert.Equal(Ms(10), _times.Forecast(_now).Expected);
    }

    [Fact]
    public void Requests_wait_from_the_first_one_after_the_latest_answer()
    {
        _times.OnAsked(_now);
        Answer(10);
        _times.OnAsked(_now += Ms(300));
        _times.OnAsked(_now += Ms(50));

        Assert.Equal(Ms(70), _times.Current(_now + Ms(20)));
    }

    [Theory]
    [InlineData(10, 10, 3, 40)]
    [InlineData(10, 10, 100, 177)] // A tenth more for each request of a burst, from the fourth on.
    [InlineData(800, 800, 0, 800)]
    [InlineData(400, 800, 3, 900)]
    [InlineData(399, 800, 3, 3200)]
    public void Load_adds_more_than_100_ms_only_if_it_has_slowed_the_peer_down(
        int whenIdle, int typical, int waiting, int expected)
    {
        var burst = Enumerable.Range(0, 4).Select(_ => _times.OnAsked(_now)).ToList();
        _times.OnAnswered(burst[0], _now + Ms(whenIdle));
        _now += Ms(typical);
        burst[1..].ForEach(asked => _times.OnAnswered(asked, _now));

        for (var i = 0; i < waiting; i++)
            _times.OnAsked(_now);

        Assert.Equal(Ms(expected), _times.Forecast(_now).Expected);
    }

    [Fact]
    public void An_answer_that_was_overtaken_does_not_bring_lost_requests_back()
    {
        var (first, _, third) = (_times.OnAsked(_now), _times.OnAsked(_now), _times.OnAsked(_now));

        _times.OnAnswered(third, _now += Ms(10));
        _times.OnAnswered(first, _now);

        Assert.Equal(Ms(10), _times.Forecast(_now + Ms(500)).Expected);
    }

    [Fact]
    public void A_request_that_is_cancelled_early_says_nothing_against_the_peer()
    {
        Answer(10);
        _times.OnAsked(_now);
        _times.OnUnanswered(_now + Ms(2));

        Assert.Equal(Ms(10), _times.Current(_now + Ms(5000)));
    }

    [Fact]
    public void After_a_pause_the_forecast_is_stale_and_one_answer_replaces_it()
    {
        Array.ForEach([800, 800, 800], Answer);
        _now += AnswerTimes.StaleAfter;
        Assert.True(_times.Forecast(_now).IsStale);

        Answer(5);

        Assert.Equal(Ms(5), _times.Typical);
        Assert.False(_times.Forecast(_now).IsStale);
    }

    [Fact]
    public void After_the_first_answer_the_patience_is_a_quarter_longer()
    {
        Answer(100);

        Assert.Equal(Ms(125), _times.Forecast(_now).LateAfter);
    }

    [Fact]
    public void The_patience_settles_where_about_one_answer_in_twenty_is_late()
    {
        var (random, late) = (new Random(1), 0);
        for (var i = 0; i < 2000; i++)
        {
            var took = random.Next(20, 60);
            late += Ms(took) > _times.Forecast(_now).LateAfter ? 1 : 0;
            Answer(took);
        }

        Assert.InRange(late, 80, 130);
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private void Answer(int milliseconds) => _times.OnAnswered(_times.OnAsked(_now), _now += Ms(milliseconds));
}
