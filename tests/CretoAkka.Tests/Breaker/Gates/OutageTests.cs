using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Gates;

public sealed class OutageTests : CircuitTestKit
{
    private static readonly PeerId Peer = "b";
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private CircuitOutage? Outage => Circuits.GetStats(Peer).Outage;

    [Fact]
    public void An_outage_is_as_long_as_it_lasts_and_counts_the_probes_that_failed()
    {
        Assert.Null(Outage);
        Fail(Peer, 3);
        for (var probe = 0; probe < 2; probe++)
        {
            Pass(TestSettings.OpenTimeout);
            Probe(Outcome.Failure);
        }
        Pass(Second);

        Assert.Equal(
            new CircuitOutage
            {
                Number = 1,
                Length = TestSettings.OpenTimeout * 2 + Second,
                Cause = TransitionCause.ConsecutiveFailures,
                Failure = FailureCause.Reported,
                FailedProbes = 2,
            },
            Outage);
    }

    [Fact]
    public void An_outage_ends_when_the_circuit_closes_and_the_next_has_another_number()
    {
        Fail(Peer, 3);
        Pass(TestSettings.OpenTimeout);
        Probe(Outcome.Success);
        Assert.NotNull(Outage);
        Probe(Outcome.Success);
        Assert.Null(Outage);

        Circuits.ForceOpen(Peer);

        Assert.Equal(
            (2, TimeSpan.Zero, TransitionCause.ForcedOpen, 0),
            (Outage!.Value.Number, Outage.Value.Length, Outage.Value.Cause, Outage.Value.FailedProbes));
    }

    [Fact]
    [Trait("Rule", "isolation-budget")]
    public void A_peer_that_may_not_be_cut_off_is_in_an_outage_since_it_is_suspected()
    {
        Circuits.SetMembership(1, ["test", "a", Peer]); // Three members tolerate no Byzantine fault.
        Fail(Peer, 3);
        Pass(Second);

        Assert.Equal(
            (Second, TransitionCause.ConsecutiveFailures), (Outage!.Value.Length, Outage.Value.Cause));
        for (var i = 0; i < 50; i++)
            Circuits.RecordSuccess(Peer, Second);
        Assert.Null(Outage);
    }

    [Fact]
    [Trait("Rule", "peers")]
    public void An_outage_continues_when_the_peer_is_removed_and_added_again()
    {
        Fail(Peer, 3);
        Pass(Second);
        Circuits.RemovePeer(Peer);
        Pass(Second);
        Circuits.AddPeer(Peer);

        Assert.Equal(
            (1, 2 * Second, TransitionCause.ConsecutiveFailures),
            (Outage!.Value.Number, Outage.Value.Length, Outage.Value.Cause));
    }

    private void Probe(Outcome outcome)
    {
        Assert.True(Circuits.TryAcquire(Peer, out var permit));
        Circuits.Complete(permit, outcome);
    }
}
