namespace CretoAkka.Delivery.Tests.Floods;

/// <summary>A full mailbox holds back a sender for that sender's own backlog, and not for that of another.</summary>
[Trait("Rule", "mailboxes")]
public sealed class HeldBackTests : BusyTarget
{
    [Theory]
    [InlineData(TextsFirst)]
    [InlineData(Fair)]
    public void Votes_with_keys_that_pass_the_backlog_of_another_peer_are_not_held_back(string mailbox)
    {
        Start(mailbox, milliseconds: 10);
        Send("a", 600);
        Pass(0.5);
        var (padding, sent) = (new string('x', 1000), 0);

        Pass(4, () => Network.Nodes["b"].Circuits.Send("t", $"{sent}{padding}", new() { SupersedeKey = $"{sent++}" }));

        Assert.InRange(Texts.Count(), sent - 5, sent);
    }

    [Theory]
    [InlineData(Default)]
    [InlineData(TextsFirst)]
    [InlineData(Fair)]
    public void A_sender_that_awaits_SendAsync_is_slowed_down_by_its_own_backlog_and_finishes(string mailbox)
    {
        Start(mailbox, milliseconds: 10);
        var (a, chunk) = (Network.Nodes["a"].Circuits, new byte[10_000]);
        var (last, sent, mostAhead) = (Task.CompletedTask, 0, 0L);

        Network.PassUntil(() => Handled.Count == 600, Seconds(8), () =>
        {
            for (var i = 0; i < 5 && last.IsCompleted && sent < 600; i++, sent++)
                last = a.SendAsync("t", chunk).AsTask();
            mostAhead = Math.Max(mostAhead, a.GetMessages("t").Ledger.Delivered - Handled.Count);
        });

        Assert.InRange(mostAhead, 10, 200);
    }
}
