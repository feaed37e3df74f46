namespace CretoAkka.Delivery.Tests.Floods;

[Trait("Rule", "mailboxes")]
public sealed class FloodLogTests : BusyTarget
{
    private IEnumerable<string> Lines =>
        T.Warnings.Where(line => line.Contains("/user/replica", StringComparison.Ordinal));

    [Theory]
    [InlineData(Default)]
    [InlineData(TextsFirst)]
    [InlineData(Fair)]
    public void The_log_names_the_flooding_peer_once_and_not_its_busy_victim(string mailbox)
    {
        Start(mailbox, milliseconds: 5);

        Pass(10, () =>
        {
            Network.Nodes["a"].Circuits.Send("t", new byte[1000]);
            Network.Nodes["a"].Circuits.Send("t", new byte[1000]);
            Network.Nodes["a"].Circuits.Send("t", new byte[1000]);
            Network.Nodes["b"].Circuits.Send("t", new byte[1000]);
        });

        var line = Assert.Single(Lines);
        Assert.Contains("messages from a wait for /user/replica", line, StringComparison.Ordinal);
        Assert.Equal(mailbox == Default, line.Contains(Fair, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Default, "from b wait", "whether fewer messages of another peer take the actor's time")]
    [InlineData(Fair, "from a wait", "why that peer sends more than the actor can handle")]
    public void Only_the_fair_mailbox_can_tell_a_few_costly_messages_from_many_cheap_ones(
        string mailbox, string named, string advice)
    {
        Start(mailbox, milliseconds: 20);

        Pass(20, () =>
        {
            Network.Nodes["a"].Circuits.Send("t", new byte[1000]);
            for (var i = 0; i < 3; i++)
                Network.Nodes["b"].Circuits.Send("t", "vote");
        });

        Assert.All([named, advice], part => Assert.Contains(part, Assert.Single(Lines), StringComparison.Ordinal));
    }

    [Fact]
    public void A_peer_that_outruns_a_slow_actor_with_a_few_large_messages_is_named()
    {
        Start(Default, milliseconds: 500);
        var step = 0;

        Pass(10, () =>
        {
            if (step++ % 20 == 0)
                Network.Nodes["a"].Circuits.Send("t", new byte[50_000]);
        });

        Assert.Single(Lines);
    }

    [Theory]
    [InlineData(Default, 10)]
    [InlineData(Fair, 10)]
    [InlineData(Default, 900)]
    public void A_sender_that_awaits_SendAsync_is_not_named_for_its_heartbeats(string mailbox, int stepsApart)
    {
        Start(mailbox, milliseconds: 100);
        var (a, last, step) = (Network.Nodes["a"].Circuits, Task.CompletedTask, 0);

        Pass(20, () =>
        {
            for (var i = 0; i < 100 && last.IsCompleted; i++)
                last = a.SendAsync("t", i).AsTask();
            if (++step % stepsApart == 0)
                a.Send("t", "heartbeat");
        });

        Assert.False(last.IsCompleted);
        Assert.Empty(Lines);
    }

    [Fact]
    public void One_burst_for_a_slow_actor_is_no_flood()
    {
        Start(Default, milliseconds: 100);

        Send("a", 5000);
        Pass(15);

        Assert.Empty(Lines);
    }
}
