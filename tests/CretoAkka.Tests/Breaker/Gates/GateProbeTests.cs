using CretoAkka.Calls;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

/// <summary>A gate whose circuit has just become half-open, and admits two probes.</summary>
[Trait("Rule", "probes")]
public sealed class GateProbeTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly GateWorld _world = new();

    public GateProbeTests()
    {
        _world.Fail("n1");
        _world.Time.Advance(TestSettings.OpenTimeout);
    }

    private CircuitGate Gate => _world["n1"];

    [Fact]
    public void A_neutral_outcome_returns_its_permit_and_is_no_success()
    {
        _world.Call("n1", Outcome.Neutral);
        Gate.Outcomes.CompleteProbe(_world.Admit("n1"), Outcome.Neutral, default);
        _world.Time.Advance(Second);

        Assert.Equal(
            (0, 0, Second), (Gate.Circuit.ProbesSucceeded, Gate.Circuit.ProbesInFlight, Gate.Stats().TimeInState));
    }

    [Fact]
    public void A_refusal_does_not_name_the_deadline_of_a_probe_from_before_a_restart()
    {
        _world.Admit("n1", Second);
        Gate.Renew();
        _world.Admit("n1", 2 * Second);
        _world.Admit("n1", 3 * Second);

        Assert.Equal(2 * Second, RetryAfter());
    }

    [Fact]
    public void If_pings_hold_all_permits_a_refusal_names_the_end_of_the_half_open_period()
    {
        _world.Call("n1", Outcome.Neutral);
        Assert.True(Gate.TryAdmitProbe(Gate.Now, Second, out _) && Gate.TryAdmitProbe(Gate.Now, Second, out _));

        // Calls opened the circuit, so it waits one period for calls, and then a second period for pings.
        Assert.Equal(2 * TestSettings.OpenTimeout, RetryAfter());
    }

    private TimeSpan? RetryAfter() => Gate.Rejection(Gate.Admit(Gate.Now, Second, out _)!, Gate.Now).RetryAfter;
}
