using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "timeouts")]
public sealed class FixedTimeoutTests : CallingNode
{
    private const string Setting = "creto.circuit-breaker.call-timeout";

    [Theory]
    [InlineData(false, 25, 30)]
    [InlineData(true, 0, 2)]
    public void Only_a_health_check_ends_the_open_period_of_a_fixed_timeout_early(bool hasCheck, int least, int most)
    {
        Start("creto.circuit-breaker.call-timeout = 2s", nodes: "a");
        Answer(20);
        for (var i = 0; i < 5; i++)
            Assert.IsType<CircuitTimeoutException>(Call(Never));
        if (hasCheck)
            A.Circuits.SetHealthCheck("b", _ => Task.FromResult(true));
        var backAt = Network.Now;

        while (Call(0.005) is CircuitOpenException)
            Pass(0.1);

        Assert.InRange(Network.Now - backAt, Seconds(least), Seconds(most + 0.2));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2000)]
    [InlineData(45_000)]
    public void First_calls_later_calls_kinds_and_probes_all_get_the_call_timeout(int milliseconds)
    {
        var seconds = milliseconds / 1000.0;
        Start($"{Setting} = {milliseconds}ms", nodes: "a");
        Assert.Empty(A.Warnings);
        AssertHangEndsAfter(seconds, Setting);
        Answer(20, seconds: 0.0005);
        AssertHangEndsAfter(seconds, Setting, new() { Kind = "snapshot" });
        for (var i = 0; i < 4; i++)
            AssertHangEndsAfter(seconds, Setting);

        Pass(29);
        Assert.IsType<CircuitOpenException>(Call(Never)); // As with CallOptions.Timeout, there is no early probe.
        Pass(1);
        AssertHangEndsAfter(seconds, Setting);
    }

    [Fact]
    [SuppressMessage("Reliability", "CA2012", Justification = "The test inspects the calls without awaiting them.")]
    public void Probes_may_take_nearly_an_hour_if_the_call_timeout_allows_it()
    {
        Start($"{Setting} = 1h", nodes: "a");
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure("b");
        Pass(30);

        ValueTask<int>[] probes = [Begin(3590), Begin(3590)];
        Pass(3591);

        Assert.All(probes, probe => Assert.True(probe.IsCompletedSuccessfully));
        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void A_permit_fails_at_the_call_timeout()
    {
        Start($"{Setting} = 2s", nodes: "a");
        Assert.True(A.Circuits.TryAcquire("b", out _));

        Pass(1.9);
        Assert.Equal(0, A.Circuits.GetStats("b").Timeouts);
        Pass(0.2);
        Assert.Equal(1, A.Circuits.GetStats("b").Timeouts);
    }

    [Fact]
    public void A_call_keeps_a_timeout_of_its_own()
    {
        Start($"{Setting} = 2s", nodes: "a");

        AssertHangEndsAfter(7, "CallOptions.Timeout", new CallOptions { Timeout = Seconds(7) });
    }

    [Fact]
    public void The_statistics_show_the_call_timeout_of_one_peer_until_it_is_turned_off()
    {
        Start("creto.circuit-breaker.peers.b.call-timeout = 2s", nodes: "a");
        Answer(20);
        Answer(20, peer: "c");
        TimeSpan[] shown =
        [
            A.Circuits.GetTimeout("b"), A.Circuits.GetLatencyStats("b").Timeout,
            A.Circuits.GetLatencyStats("b", "snapshot").Timeout,
            A.Circuits.GetPeers().Single(report => report.Peer == "b").NextCallTimeout,
        ];
        Assert.All(shown, timeout => Assert.Equal(Seconds(2), timeout));
        Assert.Equal(Ms(100), A.Circuits.GetTimeout("c"));

        A.Circuits.UpdateSettings("b", A.Circuits.GetSettings("b") with { CallTimeout = null });

        Assert.Equal(Ms(100), A.Circuits.GetTimeout("b"));
        AssertHangEndsAfter(10, "request-timeout");
    }

    [Theory]
    [InlineData("2s", null, Setting)]
    [InlineData("2s", 9.0, Setting)]
    [InlineData("off", 10.0, "request-timeout")]
    public void A_timeout_names_the_setting_that_applied_when_the_call_began(string before, double? after, string named)
    {
        Start($"{Setting} = {before}", nodes: "a");
        var call = Begin(Never);

        A.Circuits.UpdateSettings(
            "b", A.Circuits.GetSettings("b") with { CallTimeout = after is { } seconds ? Seconds(seconds) : null });
        Pass(11);

        var timeout = Assert.IsType<CircuitTimeoutException>(call.AsTask().Exception?.InnerException);
        Assert.Contains(named, timeout.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1ms")]
    [InlineData("1h")]
    public void Sessions_and_Asks_do_not_use_the_call_timeout(string timeout)
    {
        Start($"{Setting} = {timeout}", roundTrip: 0.1);
        var ask = A.Circuits.GetActor("b").Ask<string>("question");
        Pass(2);
        B.Received.Senders[0].Tell("answer", ActorRefs.NoSender);
        Network.PassUntil(() => ask.IsCompletedSuccessfully, Seconds(1));
        Assert.Equal(0, A.Circuits.GetStats("b").Failures);

        CutUntilOpen();
    }
}
