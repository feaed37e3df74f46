using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using Xunit.Abstractions;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

[Trait("Rule", "timeouts")]
public sealed class SlowAnswerTests(ITestOutputHelper output) : CallingNode
{
    [Fact]
    [Trait("Category", "Long")]
    [Trait("Category", "CpuBound")]
    public void A_call_that_was_cut_off_by_mistake_lengthens_the_timeout_until_an_hour_has_passed()
    {
        Start(Shortens, "a");
        Answer(200);
        for (var hour = 0; hour < 2; hour++)
        {
            AssertHangEndsAfter(0.1, "min-timeout");
            Answer(200);
            AssertHangEndsAfter(1, "an earlier call");
            Answer(200);
            Pass(29 * 60);
            Assert.Equal(Seconds(4), A.Circuits.GetTimeout("b"));
            Pass(31 * 60);
            Answer(1); // The first call after an idle time gets the base timeout.
        }
    }

    [Fact]
    public void A_slow_answer_lengthens_neither_the_timeout_of_another_kind_nor_that_of_the_session()
    {
        var read = new CallOptions { Kind = "read" };
        Start(Shortens);
        Answer(1, seconds: 3);
        Answer(20);
        Answer(20, options: read);
        Pass(60);

        Assert.Equal(Seconds(10), A.Circuits.GetTimeout("b"));
        AssertHangEndsAfter(0.1, "min-timeout", read);
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(2.1));
    }

    [Fact]
    public void Calls_that_hang_earn_an_early_probe_although_their_timeout_was_lengthened()
    {
        Start(Shortens, "a");
        Answer(200);
        for (var outage = 0; outage < 2; outage++)
        {
            for (var mistake = 0; mistake < 3; mistake++)
            {
                Call(Never);
                Answer(200);
            }
            for (var i = 0; i < 5; i++)
                AssertHangEndsAfter(10, "base-timeout");
            Assert.Equal(CircuitState.Open, State);

            Pass(1);

            Answer(200);
        }
    }

    [Fact]
    public void A_call_with_its_own_timeout_teaches_nothing()
    {
        Start(Shortens, "a");
        Answer(200);
        Answer(1, seconds: 2, new() { Timeout = Seconds(3) });
        Answer(200);

        AssertHangEndsAfter(0.1, "min-timeout");
    }

    // The figures are in the benchmarks' README.
    [Theory]
    [Trait("Category", "Long")]
    [InlineData("", 0, 0)]
    [InlineData("adaptive-timeout.shortens-calls = on", 1, 10)]
    [InlineData("adaptive-timeout.enabled = off, request-timeout = 100ms", 100, 1000)]
    [InlineData("adaptive-timeout.enabled = off", 0, 0)]
    public async Task In_an_hour_a_healthy_peer_fails_few_calls_unless_a_fixed_timeout_is_short(
        string settings, int min, int max)
    {
        Start($"creto.circuit-breaker {{ {settings} }}", "a");
        var random = new Random(1);
        List<Task<int>> misses = [], pauses = [];
        for (var tenth = 0; tenth < 36_000; tenth++)
        {
            var miss = Begin(random.Next(100) == 0 ? 0.3 : 0.005, peer: "misses");
            var pause = Begin(0.005 + Math.Max(0, 0.25 - ((tenth + 150) % 300 / 10.0)), peer: "pauses");
            misses.Add(miss.AsTask());
            pauses.Add(pause.AsTask());
            Pass(0.1);
        }
        Pass(1);
        Answer(200);

        await Task.WhenAny(Task.WhenAll([.. misses, .. pauses]));
        int[] failed = [misses.Count(call => call.IsFaulted), pauses.Count(call => call.IsFaulted)];
        var hang = 0;
        for (; State == CircuitState.Closed; hang++, Pass(0.1))
            _ = Begin(Never).AsTask();
        output.WriteLine($"Failed by cache misses: {failed[0]}, by pauses: {failed[1]}. A hang: {hang / 10.0} s");
        Assert.All(failed, count => Assert.InRange(count, min, max));
    }
}
