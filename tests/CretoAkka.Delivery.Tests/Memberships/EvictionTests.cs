using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Memberships;

[Trait("Rule", "isolation-budget")]
public sealed class EvictionTests : ThreeMembers
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_dead_member_stays_cut_off_while_another_pauses_again_and_again(bool isKilled)
    {
        Start(Members, "abc");
        C.IsPaused = true;
        if (isKilled)
            C.Kill();

        for (var pause = 0; pause < 3; pause++)
        {
            Pass(40);
            B.IsPaused = true;
            Pass(4);
            Assert.Equal(["b"], A.Circuits.GetQuorum().Suspected);
            B.IsPaused = false;
        }

        Assert.Empty(A.EventsOf<CircuitClosed>());
        Assert.Equal(CommandReply.Done, A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation));
    }

    [Fact]
    public void An_unanswered_ping_keeps_a_member_cut_off_before_any_probe_has_failed()
    {
        Start(Members + "\ncreto.circuit-breaker.peers.c.timeout = 5m", "abc");
        Fail("c");
        C.IsPaused = true;
        Pass(40);

        Fail("b", 30);

        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void A_failed_health_check_keeps_a_member_cut_off()
    {
        Start(Members, "a");
        A.Circuits.SetHealthCheck("c", _ => throw new IOException());
        Pass(100);

        Fail("b", 30);

        Assert.Equal(CircuitState.Closed, State);
    }

    [Fact]
    public void A_failed_probe_keeps_a_member_cut_off_until_it_has_been_half_open_and_untried_for_the_timeout()
    {
        Start(Members, "a");
        Fail("c");
        Pass(31);
        Fail("c", 1);
        Pass(59);
        Fail("b", 30);
        Assert.Equal(CircuitState.Closed, State);

        Pass(2);
        Fail("b");

        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void A_member_that_nothing_has_tried_gives_way_to_a_worse_one()
    {
        Start(Members, "a");
        Fail("c");
        Pass(31);

        Fail("b", 30);

        Assert.Equal(CircuitState.Open, State);
    }
}
