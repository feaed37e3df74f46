using CretoAkka.Core.Links.Inbound;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A node begins to stop while the chunks of a message are arriving.</summary>
public sealed class IntakeTests : LinkWorld
{
    [Theory]
    [InlineData(nameof(Intake.Replies), nameof(ReplyKind.None), false)]
    [InlineData(nameof(Intake.Replies), nameof(ReplyKind.ToActor), true)]
    [InlineData(nameof(Intake.RepliesToAsks), nameof(ReplyKind.ToActor), false)]
    [InlineData(nameof(Intake.RepliesToAsks), nameof(ReplyKind.ToAsk), true)]
    public void The_rest_of_a_message_is_accepted_only_if_a_whole_one_would_be(
        string intake, string reply, bool arrives)
    {
        Open();
        Send("large", 100 * Kilobyte, new MessageLabel { Reply = Enum.Parse<ReplyKind>(reply) });
        Arrive(frames: 1);
        Assert.True(Peer.Link.IsJoining);

        Peer.Intake = Enum.Parse<Intake>(intake);
        Exchange(T);

        Assert.Equal((arrives, arrives), (Peer.Delivered.Contains("large"), Ends.ContainsKey("large")));
    }
}
