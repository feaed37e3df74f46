using CretoAkka.Core.Circuits;
using CretoAkka.Gates.CallRules;

namespace CretoAkka.Tests.Gates;

[Trait("Rule", "timeouts")]
public sealed class OverdueCallsTests
{
    private readonly OverdueCalls _calls = new();

    [Theory]
    [InlineData(null, 0, true)]
    [InlineData(0.0, 0, true)]
    [InlineData(1.0, 1, true)]
    [InlineData(1.0, 0.5, false)]
    public void A_call_counts_unless_the_peer_has_answered_after_its_start(double? answer, double start, bool counts)
    {
        if (answer is { } at)
            Array.ForEach([TimeSpan.Zero, TimeSpan.FromMilliseconds(at)], _calls.OnAnswer);

        Assert.Equal(counts, _calls.Add(1, TimeSpan.FromMilliseconds(start), threshold: 1, TimeSpan.Zero));
    }

    [Theory]
    [InlineData(1, 3, true)]
    [InlineData(3, 1, true)]
    [InlineData(3, 2.5, false)]
    public void Calls_must_have_begun_far_enough_apart_in_either_order(double first, double second, bool opens)
    {
        _calls.Add(1, Seconds(first), threshold: 2, minSpan: Seconds(1));

        Assert.Equal(opens, _calls.Add(1, Seconds(second), threshold: 2, minSpan: Seconds(1)));
    }

    // The isolation budget may keep the circuit closed, and so in its generation.
    [Fact]
    public void Every_third_call_reaches_a_threshold_of_three() => Assert.Equal(
        [false, false, true, false, false, true],
        Enumerable.Range(1, 6).Select(second => _calls.Add(1, Seconds(second), threshold: 3, TimeSpan.Zero)));

    [Theory]
    [InlineData(0.999, 4)]
    [InlineData(1, 0)]
    public void A_probe_that_waits_as_long_as_a_missed_call_is_a_sign_of_a_hang(double waited, double secondsWithout)
    {
        _calls.OnMiss(allowed: Seconds(1), now: Seconds(6));

        var calm = _calls.OnNeutralProbe(Circuit.Create(new CircuitPolicy()), Seconds(waited), now: Seconds(10));

        Assert.Equal(Seconds(secondsWithout), calm);
    }
}
