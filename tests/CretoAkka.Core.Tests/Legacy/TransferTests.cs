using CretoAkka.Core.Circuits;
using CretoAkka.Core.Links;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>A bulk message that is too large for one frame is sent in parts, but has a single outcome.</summary>
[Trait("Decision", "D15")]
public sealed class TransferTests : UnorderedLinkWorld
{
    private const int Most = 16 * 1024;
    private const int Large = (2 * Most) + 1;
    private static readonly MessageLabel Bulk = new() { Class = MessageClass.Bulk };

    public TransferTests()
    {
        JoinsParts = true;
        Send("first");
        Welcome();
        Acknowledge(highest: 1);
        Frames.Clear();
    }

    private IEnumerable<LinkFrame<string>> Parts => Frames.Where(frame => frame.Part is not null);

    [Fact]
    public void Each_part_is_sent_after_the_previous_part_is_acknowledged_and_the_last_part_completes_the_message()
    {
        Send("state", Large, Bulk);
        Assert.Equal([new MessagePart(2, 0, 3)], Parts.Select(frame => frame.Part));
        Acknowledge(highest: 2);
        Acknowledge(highest: 3);
        Assert.Equal((1L, 1L), (Ledger.InFlight, Ledger.Pending));
        Assert.DoesNotContain("state", Ends.Keys);

        Acknowledge(highest: 4);
        Assert.Equal(PendingOutcome.Delivered, Ends["state"]);
        Assert.Equal([0, 1, 2], Parts.Select(frame => frame.Part!.Index));
        Assert.All(Parts, frame => Assert.Equal((true, 1, 0L), (frame.IsBulk, frame.Messages.Length, frame.Marker)));
        Assert.Equal(0, Link.Outstanding);

        Send("vote");
        Assert.Equal(0, Frames[^1].Abandoned);
    }

    [Fact]
    public void A_message_of_exactly_two_parts_has_no_third()
    {
        Send("state", 2 * Most, Bulk);
        Assert.Equal([new MessagePart(2, 0, 2)], Parts.Select(frame => frame.Part));
    }

    [Fact]
    public void Votes_are_sent_between_parts_and_other_bulk_messages_wait_for_the_last_part()
    {
        Send("state", Large, Bulk);
        Send("next", 10, Bulk);
        Send("vote");
        Send(["a", "b"]);
        Acknowledge(highest: 2);
        Assert.Equal(["state", "vote", "a", "b", "state"], Sent);

        Acknowledge(highest: 6);
        Acknowledge(highest: 7);
        Assert.Equal(["state", "next"], Sent.TakeLast(2));
        Assert.Null(Frames[^1].Part);
    }

    [Fact]
    public void A_vote_queued_when_a_part_is_acknowledged_is_sent_before_the_next_part()
    {
        Send("state", Large, Bulk);
        Link.Take(new(Link.Nonce, Process, 0, 2, [], []), isProven: false, Now);
        Send("vote");
        Assert.Equal(["state", "vote", "state"], Sent);
    }

    [Theory]
    [InlineData(false, Large, MessageClass.Bulk)]
    [InlineData(true, Most, MessageClass.Bulk)]
    [InlineData(true, Large, MessageClass.Normal)]
    public void Only_a_large_bulk_message_to_a_peer_that_can_reassemble_it_is_split(
        bool joins, int bytes, MessageClass of)
    {
        JoinsParts = joins;
        Send("whole", bytes, of);
        Assert.Null(Assert.Single(Frames, frame => frame.Messages.Length > 0).Part);
        Acknowledge(highest: 2);
        Assert.Equal(PendingOutcome.Delivered, Ends["whole"]);
    }

    [Fact]
    public void A_lost_part_is_resent_with_the_same_sequence_number()
    {
        Send("state", Large, Bulk);
        Acknowledge(highest: 2);
        Pass(T / 2); // A marker leaves, and its acknowledgement shows that the second part is missing.
        Acknowledge(highest: 2);

        Assert.Equal([(2L, 0), (3L, 1), (3L, 1)], Parts.Select(f => (f.Messages[0].Number, f.Part!.Index)));
        Assert.Equal(0, Circuit.FailureRuns.Session);
        Acknowledge(highest: 3);
        Acknowledge(highest: 4);
        Assert.Equal(PendingOutcome.Delivered, Ends["state"]);
    }

    [Fact]
    public void A_part_that_is_lost_repeatedly_ends_the_message_and_the_peer_is_told_to_discard_it()
    {
        Send("state", Large, Bulk);
        Acknowledge(highest: 2);
        for (var i = 0; i <= QueuePolicy.Default.MaxRetries; i++)
        {
            Pass(T / 2);
            Acknowledge(highest: 2);
        }
        Assert.Equal(PendingOutcome.Exhausted, Ends["state"]);
        Send("vote");
        Assert.Equal(2, Frames[^1].Abandoned);

        Send("more", Large, Bulk);
        Assert.Equal((0L, 5L), (Frames[^1].Abandoned, Frames[^1].Part!.First));
    }

    [Fact]
    public void A_newer_version_ends_the_message_between_its_parts()
    {
        Send("old", Large, Bulk with { Key = "state", Version = 1 });
        Send("new", 10, Bulk with { Key = "state", Version = 2 });
        Acknowledge(highest: 2);

        Assert.Equal(PendingOutcome.Superseded, Ends["old"]);
        Assert.Equal(("new", 2L), (Sent.Last(), Frames[^1].Abandoned));
    }

    [Fact]
    public void A_message_that_expires_between_its_parts_ends_even_while_the_circuit_is_open()
    {
        Send("state", Large, Bulk with { ExpiresAt = Now + (3 * T) });
        Pass(2 * T);
        Acknowledge(highest: 2);
        Assert.Equal((CircuitState.Open, 1L), (Circuit.State, Ledger.InFlight));

        Pass(2 * T);
        Assert.Equal(PendingOutcome.Expired, Ends["state"]);
        Assert.Equal(0, Ledger.Pending);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restarted_peer_gets_the_message_again_from_its_first_part(bool betweenParts)
    {
        Send("state", Large, Bulk);
        if (betweenParts)
        {
            Send(Enumerable.Range(0, 20).Select(i => $"{i}"), 8 * 1024);
            Acknowledge(highest: 2);
        }
        Acknowledge(highest: 0, process: Process + 1);
        Assert.Equal(Ledger.Pending, Ledger.Queued);

        Frames.Clear();
        Welcome(Process + 1);
        while (Ledger.Pending > 0)
            Acknowledge(highest: Frames.SelectMany(frame => frame.Messages).Max(m => m.Number), process: Process + 1);
        Assert.Equal([0, 1, 2], Parts.Select(frame => frame.Part!.Index));
        Assert.Equal(PendingOutcome.Delivered, Ends["state"]);
        Assert.True(Ledger.Balances);
    }

    [Fact]
    public void A_part_that_the_peer_refuses_ends_the_message()
    {
        Send("state", Large, Bulk);
        Acknowledge(highest: 2);
        Link.Take(new(Link.Nonce, Process, 0, 3, [], [new(3, 3)]), isProven: false, Now);
        Advance();

        Assert.Equal((PendingOutcome.Exhausted, 2), (Ends["state"], Parts.Count()));
    }

    [Fact]
    public void A_part_does_not_share_its_frame_with_a_vote_that_was_lost()
    {
        Send("state", Large, Bulk);
        Send("vote");
        Pass(T / 2);
        Acknowledge(highest: 3, missing: new NumberRange(3, 3));

        Assert.Equal(["state", "vote", "vote", "state"], Sent);
        Assert.All(Parts, frame => Assert.Single(frame.Messages));
    }
}
