using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class GracePeriodTests : TwoNodes
{
    private const string TenSeconds = "creto.circuit-breaker.fallback.grace-period = 10s";

    [Fact]
    public void A_killed_peer_gets_its_whole_backlog_after_its_restart()
    {
        Start();
        B.Kill();
        Send(0, 5000);
        Pass(35);

        Network.Start("b");
        Drain();

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 40)]
    [InlineData(true, 0)]
    [InlineData(true, 40)]
    public void A_healthy_session_delivers_a_burst_however_long_the_peers_work_has_failed(bool reports, int seconds)
    {
        Start(TenSeconds, roundTrip: 0.04);
        FailFor(seconds, reports);

        Send(0, 5000);
        Drain();

        Assert.Equal(Enumerable.Range(0, 5000), Numbers);
    }

    [Fact]
    public void The_grace_period_ends_if_the_session_falls_silent_too()
    {
        Start(TenSeconds);
        FailFor(seconds: 15);
        B.IsPaused = true;
        Send(0, 5000);
        Assert.Equal(0, Stats.Ledger.Overflowed);

        Pass(11);

        Assert.Equal(1000, Stats.Queued);
    }

    [Theory]
    [InlineData("grace-period = 0s")]
    [InlineData("drain-rate = 100")]
    public void The_answers_of_a_session_give_no_grace_that_the_settings_deny(string setting)
    {
        Start($"creto.circuit-breaker.fallback.{setting}");
        FailFor(seconds: 4);

        Send(0, 5000);

        Assert.InRange(Stats.Queued, 0, 1000);
    }

    private void FailFor(int seconds, bool reports = false)
    {
        Pass(seconds + 0.1, () =>
        {
            if (reports)
                A.Circuits.RecordFailure("b");
            else
                _ = A.Circuits.TryExecuteAsync("b", _ => Task.FromException<int>(new IOException())).AsTask();
        });
        Assert.NotEqual(CircuitState.Closed, State);
    }
}
