using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Queues;

[Trait("Rule", "queues")]
public class OutboundSupersedeTests : OutboundQueueFixture
{
    [Fact]
    public void A_newer_version_takes_the_position_of_the_older()
    {
        AddVersion("old", 1);
        Add("b");
        Assert.Equal(Superseded("old"), Ends(() => AddVersion("new", 2)));
        Assert.Equal(["new", "b"], TakeAll());
    }

    [Fact]
    public void A_lost_newer_version_returns_to_the_position_that_it_took()
    {
        AddVersion("old", 1);
        Add("b");
        AddVersion("new", 2);
        var lost = Take();
        Assert.Empty(Ends(() => Queue.Requeue([lost], Start)));
        Assert.Equal(["new", "b"], TakeAll());
    }

    [Fact]
    public void Of_two_equal_versions_the_later_one_stays()
    {
        AddVersion("first", 2);

        Assert.Equal(Superseded("first"), Ends(() => AddVersion("second", 2)));
        Assert.Equal(["second"], TakeAll());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Of_two_equal_versions_that_were_sent_only_the_later_one_is_sent_again(bool hasLaterArrived)
    {
        AddVersion("first", 2);
        var first = Take();
        AddVersion("second", 2);
        var second = Take();
        if (hasLaterArrived)
            Deliver(second);

        Assert.Equal(Superseded("first"), Ends(() => Queue.Requeue([first, second], Start)));
        Assert.Equal(hasLaterArrived ? [] : ["second"], TakeAll());
    }

    [Fact]
    public void An_older_version_ends_at_once_while_a_newer_one_waits()
    {
        AddVersion("new", 2);
        var result = AddVersion("late", 1);
        Assert.Equal(0, result.Position);
        Assert.Equal((PendingState.Ended, PendingOutcome.Superseded), (result.Message!.State, result.Message.Outcome));
        Assert.Equal(["new"], TakeAll());
    }

    [Fact]
    public void A_message_in_flight_is_not_recalled()
    {
        AddVersion("old", 1);
        var old = Take();
        Assert.Empty(Ends(() => AddVersion("new", 2)));
        Assert.Equal(PendingState.InFlight, old.State);
        Deliver(old);
    }

    [Fact]
    public void A_lost_message_is_superseded_by_a_newer_version_that_waits()
    {
        AddVersion("old", 1);
        var old = Take();
        AddVersion("new", 2);
        Assert.Equal(Superseded("old"), Ends(() => Queue.Requeue([old], Start)));
    }

    [Fact]
    public void A_lost_message_is_superseded_by_a_newer_version_in_flight()
    {
        AddVersion("old", 1);
        var old = Take();
        AddVersion("new", 2);
        Take();
        Assert.Equal(Superseded("old"), Ends(() => Queue.Requeue([old], Start)));
    }

    [Fact]
    public void A_lost_message_is_superseded_by_a_newer_version_delivered_meanwhile()
    {
        AddVersion("old", 1);
        var old = Take();
        AddVersion("new", 2);
        Deliver(Take());
        Assert.Equal(Superseded("old"), Ends(() => Queue.Requeue([old], Start)));
    }

    [Fact]
    public void A_lost_message_returns_if_the_newer_version_is_lost_for_good()
    {
        AddVersion("old", 1);
        var old = Take();
        AddVersion("new", 2);
        Queue.End(Take(), PendingOutcome.Exhausted);
        Assert.Empty(Ends(() => Queue.Requeue([old], Start)));
        Assert.Equal(["old"], TakeAll());
    }

    [Fact]
    public void An_older_version_does_not_follow_a_newer_one_in_flight()
    {
        AddVersion("new", 2);
        Take();
        Assert.Equal(Superseded("old"), Ends(() => AddVersion("old", 1)));
    }

    [Fact]
    public void A_version_in_flight_may_be_queued_again_and_then_supersedes_its_lost_copy()
    {
        AddVersion("vote", 2);
        var first = Take();
        Assert.Equal(1, AddVersion("vote again", 2).Position);
        Assert.Equal(Superseded("vote"), Ends(() => Queue.Requeue([first], Start)));
        Assert.Equal(["vote again"], TakeAll());
    }

    [Fact]
    public void Only_the_newest_version_of_each_key_is_requeued()
    {
        AddVersion("one", 1);
        var one = Take();
        AddVersion("two", 2);
        var two = Take();
        AddVersion("three", 3);
        var three = Take();
        Assert.Equal(Superseded("one", "two"), Ends(() => Queue.Requeue([one, two, three], Start)));
        Assert.Equal(["three"], TakeAll());
    }

    [Fact]
    public void A_late_delivery_of_an_older_version_does_not_lower_the_delivered_version()
    {
        AddVersion("one", 1);
        var one = Take();
        AddVersion("two", 2);
        var two = Take();
        AddVersion("three", 3);
        var three = Take();
        Deliver(three);
        Deliver(one);
        Assert.Equal(Superseded("two"), Ends(() => Queue.Requeue([two], Start)));
    }

    [Fact]
    public void A_key_is_forgotten_once_none_of_its_messages_is_pending()
    {
        AddVersion("new", 2);
        Deliver(Take());
        Assert.Empty(Ends(() => AddVersion("started again", 1)));
    }

    [Fact]
    public void Keys_of_different_classes_are_independent()
    {
        AddVersion("vote", 1);
        Add("vital", new MessageLabel { Class = MessageClass.Critical, Key = "key", Version = 2 });
        Assert.Equal(["vital", "vote"], TakeAll());
    }

    [Fact]
    public void A_watermark_ends_the_waiting_messages_at_or_below_it_lowest_first()
    {
        AddInstance("c", 3);
        AddInstance("b", 2);
        AddInstance("a", 1);
        AddInstance("other", 1, "view");
        Assert.Equal(Superseded("a", "b"), Ends(() => Queue.AdvanceWatermark("slot", 2)));
        Assert.Equal(["c", "other"], TakeAll());
    }

    [Fact]
    public void A_watermark_applies_to_every_class()
    {
        foreach (var of in Enum.GetValues<MessageClass>())
            Add(of.ToString(), new MessageLabel { Class = of, Lane = "slot", Instance = 1 });
        Assert.Equal(3, Ends(() => Queue.AdvanceWatermark("slot", 1)).Length);
    }

    [Fact]
    public void A_watermark_ends_a_lost_message_but_none_that_comes_later()
    {
        AddInstance("sent", 5);
        var sent = Take();
        Assert.Empty(Ends(() => Queue.AdvanceWatermark("slot", 5)));

        Assert.Empty(Ends(() => AddInstance("later", 5)));
        Assert.Equal(Superseded("sent"), Ends(() => Queue.Requeue([sent, Take()], Start)));
        Assert.Equal(["later"], TakeAll());
    }

    [Fact]
    public void A_lane_beyond_the_limit_is_ignored_and_counted()
    {
        AddInstance("a", 1, "slot");
        AddInstance("b", 1, "view");
        AddInstance("c", 1, "third");
        Assert.Empty(Ends(() => Queue.AdvanceWatermark("third", 9)));
        Assert.Equal(2, Queue.RefusedLanes);
        Assert.Equal(["b"], Ends(() => Queue.AdvanceWatermark("view", 1)).Select(e => e.Item));
    }
}
