using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>The situations that docs/how-it-works.md describes, with default settings.</summary>
public sealed class HowItWorksTests : ThreeMembers
{
    [Fact]
    public void A_message_leaves_at_once_and_is_kept_until_its_acknowledgement_counts_as_a_success()
    {
        Start();
        Pass(0.5);
        var successes = A.Circuits.GetStats("b").Successes;

        A.Circuits.GetActor("b").Tell(1);
        Pass(0.006);
        Assert.Equal((1, 1), (Assert.Single(Numbers), Stats.Ledger.Pending));

        Pass(0.03);
        Assert.Equal((0, successes + 1), (Stats.Ledger.Pending, A.Circuits.GetStats("b").Successes));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public void A_hang_opens_the_circuit_within_a_second_or_two_if_the_link_is_idle(bool isBusy, int seconds)
    {
        Start();

        B.IsPaused = true;
        Pass(seconds, () => Send(0, isBusy ? 1 : 0));

        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void During_a_hang_Asks_and_calls_are_refused_and_Tells_only_arrive_later()
    {
        Start();
        B.IsPaused = true;
        Send(0, 10);
        Pass(5);

        var ask = A.Circuits.GetActor("b").Ask<int>(-1);
        Send(10, 5000);
        Assert.IsType<CircuitOpenException>(ask.Exception?.InnerException);
        Assert.False(A.Circuits.TryAcquire("b", out _));

        B.IsPaused = false;
        Pass(2);
        Assert.Equal(TransitionCause.PeerAnswered, Assert.Single(A.EventsOf<CircuitHalfOpened>()).Cause);
        Assert.Equal(TransitionCause.ProbesSucceeded, Assert.Single(A.EventsOf<CircuitClosed>()).Cause);
        Assert.Equal(Enumerable.Range(0, 5010), Numbers);
    }

    [Fact]
    public void A_member_that_hangs_beyond_the_budget_is_suspected_and_gets_its_messages_when_it_is_back()
    {
        Start(Members, "abc");
        C.IsPaused = true;
        Pass(5);
        B.IsPaused = true;
        Send(0, 3000);
        Pass(5);
        Assert.Equal(["b"], A.Circuits.GetQuorum().Suspected);
        Assert.Equal((CircuitState.Closed, 3000), (State, Stats.Ledger.Pending));
        Assert.NotEqual(CircuitState.Closed, A.Circuits.GetState("c"));

        B.IsPaused = false;
        Pass(10);

        Assert.Empty(A.Circuits.GetQuorum().Suspected);
        Assert.Equal(Enumerable.Range(0, 3000), Numbers);
    }

    [Fact]
    public void After_the_grace_period_the_newest_1000_messages_of_the_queue_are_left()
    {
        Start();
        CutUntilOpen();
        Send(0, 3000, Bulk);
        Pass(121);

        Cut(false);
        Drain();

        Assert.Equal(Enumerable.Range(2000, 1000), Numbers);
    }

    [Theory]
    [InlineData("a", "b")]
    [InlineData("b", "a")]
    public void After_a_cut_in_either_direction_each_message_has_arrived_once_and_in_order(string from, string to)
    {
        Start();
        var sent = 0;
        Network.Wire(from, to).IsCut = true;
        Pass(10, () => Send(sent++, 1));
        Assert.Equal(CircuitState.Open, State);

        Network.Wire(from, to).IsCut = false;
        Drain();

        Assert.Equal(Enumerable.Range(0, sent), Numbers);
    }

    [Fact]
    public void A_new_process_gets_the_unacknowledged_and_the_waiting_messages_but_no_acknowledged_one()
    {
        Start();
        Send(0, 1);
        Drain();
        Network.Wire("b", "a").IsCut = true;
        Send(1, 1);
        Pass(0.05);
        Assert.Equal([0, 1], Numbers);
        Network.Wire("b", "a").IsCut = false;
        B.Kill();
        Pass(0.25);
        Assert.Equal(CircuitState.Open, State);
        Send(2, 1);

        Network.Start("b");
        Pass(3);

        Assert.Equal([1, 2], Numbers);
        Assert.Single(A.EventsOf<PeerRecovered>());
    }

    [Fact]
    public void A_restart_that_opens_no_circuit_publishes_no_PeerRecovered()
    {
        Start();

        B.Kill();
        Network.Start("b");
        Send(0, 1);
        Pass(5);

        Assert.Equal([0], Numbers);
        Assert.Empty(A.EventsOf<PeerRecovered>());
    }
}
