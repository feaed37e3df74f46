using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Targets;

/// <summary>With <c>ack = processed</c>, a delivery that is never confirmed does not block the link forever.</summary>
[Trait("Rule", "confirmations")]
[Trait("Category", "CpuBound")]
public sealed class ConfirmationTests : TwoNodes
{
    private int _handled;

    public ConfirmationTests() => Start("creto.session.ack = processed");

    [Fact]
    [Trait("Category", "Long")]
    public void One_unconfirmed_delivery_among_others_opens_nothing_and_is_reported_on_both_nodes()
    {
        var sent = 0;
        Pass(35, () =>
        {
            A.Circuits.Send("b", sent++);
            Confirm(number => number != 0);
        });
        Pass(1, () => Confirm(_ => true));

        Assert.Empty(A.EventsOf<CircuitOpened>());
        Assert.Equal((1, sent - 1), (Stats.Ledger.Exhausted, Stats.Ledger.Delivered));
        Assert.Contains("did not confirm it", Assert.Single(A.Warnings), StringComparison.Ordinal);
        Assert.Contains("did not confirm", Assert.Single(B.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_confirmed_bulk_message_overtakes_an_unconfirmed_delivery()
    {
        Send(0, 1);
        Send(1, 1, Bulk);
        Pass(5, () => Confirm(number => number == 1));

        Assert.Empty(A.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void A_few_unconfirmed_deliveries_that_nothing_follows_end_together()
    {
        Send(0, 5);
        Pass(35);

        Assert.Equal((5, CircuitState.Closed), (Stats.Ledger.Exhausted, State));
    }

    [Fact]
    public void A_late_confirmation_of_an_overtaken_delivery_still_counts()
    {
        Send(0, 2);
        Pass(10, () => Confirm(number => number == 1));
        Assert.Equal((1, 1), (Stats.Ledger.Delivered, Stats.Outstanding));

        _handled = 0;
        Pass(1, () => Confirm(number => number == 0));
        Assert.Equal((2, 2), (Stats.Ledger.Delivered, B.Received.Messages.Count));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2500)] // more than a window
    [Trait("Category", "Long")]
    public void The_circuit_closes_again_after_the_target_has_ignored_all_that_it_got(int ignored)
    {
        Send(0, ignored);
        Pass(3);
        Assert.NotEqual(CircuitState.Closed, State);
        _handled = B.Received.Messages.Count;
        Pass(62, () => Confirm(_ => true));

        Assert.Equal((CircuitState.Closed, 0), (State, Stats.Ledger.Pending));
        Assert.Equal(ignored, B.Received.Messages.Count);
    }

    [Fact]
    public void A_target_that_is_stuck_stays_cut_off_and_its_mailbox_hardly_grows()
    {
        Send(0, 2500);
        Pass(3);
        var before = B.Received.Messages.Count;
        Pass(120);

        Assert.Empty(A.EventsOf<CircuitClosed>());
        Assert.InRange(B.Received.Messages.Count - before, 0, 200);
    }

    private void Confirm(Func<int, bool> isConfirmed)
    {
        var deliveries = B.Received.Messages;
        foreach (var delivery in deliveries.Skip(_handled).Cast<Circuits.CircuitProtocol.Delivery>())
        {
            if (isConfirmed((int)delivery.Payload))
                B.Circuits.Supervisor.Tell(new Processed(delivery.Peer, delivery.Number), ActorRefs.NoSender);
        }
        _handled = deliveries.Count;
    }
}
