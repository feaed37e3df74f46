using CretoAkka.Core.Mailboxes;

namespace CretoAkka.Core.Tests.Mailboxes;

[Trait("Rule", "mailboxes")]
public sealed class MailboxShareTests
{
    [Theory]
    [InlineData(false, 5, 500)]
    [InlineData(true, 3, 300)]
    public void A_peers_messages_leave_behind_those_of_others_unless_they_may_be_served_first(
        bool isServedFirst, int messages, long bytes)
    {
        var share = new MailboxShare(isServedFirst);
        share.Update(new(Taken: 0, Waiting: 12), (2, 200), TimeSpan.Zero);
        share.Update(new(Taken: 0, Waiting: 15), (3, 300), TimeSpan.Zero);

        share.Update(new(Taken: 2, Waiting: 13), default, TimeSpan.Zero);

        Assert.Equal((messages, bytes), (share.Messages, share.Bytes));
    }
}
