using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>Checks, before the link advances, whether all queued messages could be sent at once.</summary>
[Trait("Rule", "queues")]
public sealed class HasRoomTests : LinkWorld
{
    public HasRoomTests()
        : base(windowMessages: 8, windowBytes: Kilobyte) => Open();

    [Theory]
    [InlineData(4, 4, 128, true)]
    [InlineData(4, 4, 129, false)]
    [InlineData(4, 5, 1, false)]
    [InlineData(0, 1, 16 * Kilobyte, true)]
    [InlineData(0, 1, (16 * Kilobyte) + 1, false)]
    [InlineData(1, 1, Kilobyte, false)]
    public void There_is_room_if_the_messages_fit_into_the_window_or_a_single_one_into_a_chunk(
        int inFlight, int waiting, int bytes, bool hasRoom)
    {
        Send(Many(inFlight, "sent "), bytes);
        foreach (var message in Many(waiting))
            Enqueue(message, bytes, default);

        Assert.Equal(hasRoom, Link.HasRoomForAll);
    }

    [Fact]
    public void There_is_no_room_while_lost_messages_wait_to_be_sent_again()
    {
        Send("a", of: MessageClass.Critical);
        Lose();
        Pass(T / 5);
        Link.OnAck(PeersAck(), isProven: false, Now);

        Assert.False(Link.HasRoomForAll);
    }

    [Fact]
    public void There_is_no_room_while_the_peer_defers_messages()
    {
        Peer.Target.Exists = false;
        Send("a");
        Acknowledge();

        Assert.False(Link.HasRoomForAll);
    }

    [Fact]
    public void There_is_no_room_while_a_message_is_held_back_for_a_full_mailbox()
    {
        Send("keyed", 10, new MessageLabel { Key = "vote" });
        Take(PeersAck() with { Mailbox = MailboxState.Full });
        Assert.True(Link.HasRoomForAll);

        Send("held", 10, new MessageLabel { Key = "vote", Version = 1 });
        Assert.False(Link.HasRoomForAll);
    }

    [Fact]
    public void There_is_no_room_without_a_connection()
    {
        IsUp = false;

        Assert.False(Link.HasRoomForAll);
    }
}
