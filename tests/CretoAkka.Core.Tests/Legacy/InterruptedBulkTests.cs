using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>A bulk message that is lost or expires in flight does not disturb later messages.</summary>
[Trait("Decision", "D15")]
public sealed class InterruptedBulkTests : UnorderedLinkWorld
{
    public InterruptedBulkTests()
    {
        JoinsParts = true;
        Advance();
        Welcome();
    }

    [Fact]
    public void A_bulk_message_is_not_sent_as_a_part_of_an_expired_one()
    {
        Send("large", 30_000, new MessageLabel { Class = MessageClass.Bulk, ExpiresAt = 5 * T });
        Trip();
        Pass(6 * T);
        Send("small", 1000, MessageClass.Bulk);
        Recover();
        Pass(T / 10);

        Assert.Equal(PendingOutcome.Expired, Ends["large"]);
        Assert.Null(Assert.Single(Frames, frame => frame.Messages is [{ Item: "small" }]).Part);
    }

    [Fact]
    public void A_lost_bulk_message_is_sent_again_while_the_circuit_is_forced_open()
    {
        Send("bulk", 1000, MessageClass.Bulk);
        Command(CircuitInput.ForceOpen(null));
        Send("vote");
        Acknowledge(highest: 2, missing: new NumberRange(1, 1));
        Pass(T);

        Assert.Equal(2, Frames.Count(frame => frame is { IsBulk: true, Messages: [{ Item: "bulk" }] }));
    }

    [Fact]
    public void A_lost_bulk_message_is_sent_again_while_other_messages_wait()
    {
        Send("bulk", 1000, MessageClass.Bulk);
        Send(Enumerable.Range(0, 900).Select(i => $"{i}"), bytes: 1000);
        Pass(T / 5);
        Acknowledge(Highest, missing: new NumberRange(1, 1));

        Assert.NotEqual(0, Ledger.Queued);
        Assert.Equal(2, Sent.Count(message => message == "bulk"));
    }
}
