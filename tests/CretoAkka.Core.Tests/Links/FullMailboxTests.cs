using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>A link to a target whose mailbox holds a whole window of messages.</summary>
[Trait("Rule", "mailboxes")]
public sealed class FullMailboxTests : LinkWorld
{
    private static readonly MessageLabel Keyed = new() { Key = "vote" };

    public FullMailboxTests()
    {
        Open();
        Peer.Target.IsPaused = true;
        Send(Many(127), Kilobyte);
        Exchange(T / 10);
        Send("128", Kilobyte); // Each frame makes the peer read the mailbox.
        Exchange(T / 10);
        Frames.Clear();
    }

    [Fact]
    public void A_message_with_a_key_waits_until_the_mailbox_has_room()
    {
        Send("keyed", 10, Keyed);
        Exchange(T);
        Assert.Empty(Sent);

        Peer.Process(128, Now);
        Exchange(T / 10);
        Assert.Equal(["keyed"], Sent);
    }

    [Fact]
    public void A_message_that_is_held_back_for_a_slow_target_leaves_before_it_is_too_old()
    {
        Send("reserved", 10, new MessageLabel { IsReserved = true });

        for (var i = 0; i < 60 && !Sent.Any(); i++)
        {
            Exchange(5 * T);
            Peer.Process(1, Now);
        }

        Assert.Equal(["reserved"], Sent);
        Assert.InRange(Now, 225 * T, 235 * T);
    }

    [Fact]
    public void A_fresh_version_at_the_head_does_not_hide_the_age_of_the_messages_behind_it()
    {
        Send("version 0", 10, Keyed);
        Send("reserved", 10, new MessageLabel { IsReserved = true });

        for (var i = 1; i < 50; i++)
        {
            Send($"version {i}", 10, Keyed with { Version = i });
            Exchange(5 * T);
            Peer.Process(1, Now);
        }

        Assert.Contains("reserved", Sent);
    }

    [Fact]
    public void A_long_hold_releases_no_message_that_is_kept_fresh()
    {
        for (var i = 0; i < 60; i++)
        {
            Send($"version {i}", 10, Keyed with { Version = i });
            Exchange(5 * T);
            Peer.Process(1, Now);
        }

        Assert.Empty(Sent);
    }

    [Fact]
    public void An_old_message_takes_only_the_earlier_messages_along()
    {
        Send("earlier", 10, Keyed);
        Send("old", 10, new MessageLabel { IsReserved = true });

        for (var i = 1; i < 50; i++)
        {
            if (i == 40)
            {
                Send("earlier, refreshed", 10, Keyed with { Version = 1 });
                Send("later", 10, new MessageLabel { IsReserved = true });
            }
            Exchange(5 * T);
            Peer.Process(1, Now);
        }

        Assert.Equal(["earlier, refreshed", "old"], Sent);
    }

    [Fact]
    public void A_pause_of_the_hold_does_not_hide_the_age_of_a_message()
    {
        var queue = new OutboundQueue<string>(QueuePolicy.Default) { IsHolding = true };
        queue.Enqueue("version 0", 10, Keyed, TimeSpan.Zero);
        queue.Enqueue("old", 10, new MessageLabel { IsReserved = true }, TimeSpan.Zero);
        queue.Enqueue("version 1", 10, Keyed with { Version = 1 }, 200 * T);
        queue.IsHolding = false;
        queue.ReleaseLongHeld(200 * T);
        queue.IsHolding = true;

        queue.ReleaseLongHeld(240 * T);

        Assert.False(queue.HoldOf(MessageClass.Normal).Holds(queue.HeadOf(MessageClass.Normal)!));
    }

    [Fact]
    public void An_old_message_releases_only_its_own_class()
    {
        Send("bulk", 10, new MessageLabel { IsReserved = true, Class = MessageClass.Bulk });

        for (var i = 0; i < 50; i++)
        {
            if (i == 40)
                Send("normal", 10, new MessageLabel { IsReserved = true });
            Exchange(5 * T);
            Peer.Process(1, Now);
        }

        Assert.Equal(["bulk"], Sent);
    }

    [Fact]
    public void Any_other_message_leaves_at_once_and_takes_the_earlier_ones_along()
    {
        Send("keyed", 10, Keyed);
        Send("plain");

        Assert.Equal(["keyed", "plain"], Sent);
    }

    [Theory]
    [InlineData(CircuitMode.Off)]
    [InlineData(CircuitMode.ObserveOnly)]
    public void No_message_is_held_back_while_the_circuit_only_watches(CircuitMode mode)
    {
        Command(CircuitInput.SetMode(mode));
        Send("keyed", 10, Keyed);

        Assert.Equal(["keyed"], Sent);
    }

    [Fact]
    public void A_circuit_that_is_forced_open_learns_by_markers_that_the_mailbox_has_room()
    {
        Command(CircuitInput.ForceOpen());
        Send("keyed", 10, Keyed);
        Exchange(T);
        Assert.Empty(Sent);
        Assert.NotEmpty(Frames);

        Peer.Process(128, Now);
        Exchange(T / 2);
        Assert.Equal(["keyed"], Sent);
    }

    [Fact]
    public void An_acknowledgement_that_was_overtaken_does_not_make_the_mailbox_full_again()
    {
        var old = PeersAck();
        Peer.Process(128, Now);
        Exchange(2 * T);
        Take(old);
        Send("keyed", 10, Keyed);

        Assert.Equal(["keyed"], Sent);
    }

    [Fact]
    public void Markers_fail_as_stuck_and_pings_count_for_nothing_while_the_target_is_stuck()
    {
        while (Circuit.State != CircuitState.Open)
            Exchange(T / 10);
        Assert.Contains("stuck after", Trace(), StringComparison.Ordinal);
        while (Circuit.State != CircuitState.HalfOpen)
            Exchange(T / 10);
        Trace();
        Link.OnWelcome(Hellos[^2].Ping, Process, fits: true, Now); // Peer activity caused a ping after the probe.

        Assert.Contains("heard after", Trace(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_that_goes_on_again_is_pinged_at_once()
    {
        while (Circuit.State != CircuitState.Open)
            Exchange(T / 10);
        Link.OnPeerActivity(Now); // Uses up the early ping for a sign of life.
        Advance();
        var pings = Hellos.Count;
        Acknowledge();
        Assert.Equal(pings, Hellos.Count);

        Peer.Process(1, Now);
        Peer.Link.Advance(Peer.TargetTimeout, Now);
        Acknowledge();
        Assert.Equal(pings + 1, Hellos.Count);
    }
}
