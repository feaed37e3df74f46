using Akka.TestKit.Xunit2;
using CretoAkka.Channels;
using Microsoft.Extensions.Time.Testing;

namespace CretoAkka.Tests.Channels;

[Trait("Rule", "orderly-stop")]
public sealed class WakeUpTests : TestKit
{
    private readonly FakeTimeProvider _time = new();
    private int _wakeUps;

    [Theory]
    [InlineData(20, 30)]
    [InlineData(30, 20)]
    public void The_timer_fires_at_the_earlier_of_two_times(int first, int second)
    {
        using var timer = Create(_ => _wakeUps++);
        timer.Set(Ms(first), Ms(0));
        timer.Set(Ms(second), Ms(0));

        _time.Advance(Ms(19));
        Assert.Equal(0, _wakeUps);
        _time.Advance(Ms(1));
        Assert.Equal(1, _wakeUps);
    }

    [Fact]
    public void A_timer_that_has_fired_early_fires_again()
    {
        using var timer = Create(_ => _wakeUps++);
        timer.Set(Ms(20), Ms(0));
        _time.Advance(Ms(20));

        timer.Reset();
        timer.Set(Ms(20), now: Ms(19.5));

        Assert.Equal(1, _wakeUps);
        _time.Advance(Ms(1));
        Assert.Equal(2, _wakeUps);
    }

    [Fact]
    public void An_exception_of_the_transport_does_not_reach_the_timers_thread()
    {
        using var timer = Create(static _ => throw new IOException());
        timer.Set(Ms(20), Ms(0));

        Assert.Null(Record.Exception(() => _time.Advance(Ms(20))));
    }

    private WakeUp Create(Action<object> wake) => new(Sys, _time, new RecordingRef(Sys, wake), "due");
}
