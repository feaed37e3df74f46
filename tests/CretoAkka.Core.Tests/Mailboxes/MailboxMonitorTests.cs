using CretoAkka.Core.Mailboxes;
using CretoAkka.Core.Sessions;
using static CretoAkka.Core.Sessions.MailboxState;

namespace CretoAkka.Core.Tests.Mailboxes;

/// <summary>
/// A window of 1000 bytes or 100 messages, and a target that is stuck after 8 seconds. Times are in milliseconds.
/// </summary>
[Trait("Rule", "mailboxes")]
public sealed class MailboxMonitorTests
{
    private static readonly SessionPolicy Policy =
        SessionPolicy.Default with { WindowBytes = 1000, WindowMessages = 100 };

    private MailboxMonitor _monitor = new(Policy, TimeSpan.FromSeconds(8));
    private int _taken;
    private int _waiting;

    [Theory]
    [InlineData(1000, 50, true)]
    [InlineData(999, 50, false)]
    [InlineData(1000, 49, false)]
    public void A_mailbox_is_full_once_a_window_of_messages_has_waited_for_50_ms(int bytes, int waited, bool isFull)
    {
        Add(1, bytes, at: 1000);

        Assert.Equal(isFull ? Full : Normal, Read(at: 1000 + waited));
    }

    [Theory]
    [InlineData(99, false)]
    [InlineData(100, true)]
    public void Small_messages_count_for_their_share_of_the_window(int messages, bool isFull)
    {
        Add(messages, bytes: 1, at: 0);

        Assert.Equal(isFull ? Full : Normal, Read(at: 50));
    }

    [Fact]
    public void A_mailbox_stays_full_until_half_of_the_limit_is_gone()
    {
        foreach (var bytes in new[] { 489, 11, 500 })
            Add(1, bytes, at: 0);

        Assert.Equal([Full, Full, Normal], new[] { Read(at: 50), Read(at: 70, takes: 1), Read(at: 90, takes: 1) });
    }

    [Theory]
    [InlineData(499, false)]
    [InlineData(500, false)]
    [InlineData(999, false)]
    [InlineData(1000, true)]
    public void Messages_that_the_target_took_in_the_last_second_raise_the_limit(int at, bool isFull)
    {
        Add(1, 3000, at: 0);
        Read(at: 0, takes: 1);
        Add(1, 2999, at: 0);

        Assert.Equal(isFull ? Full : Normal, Read(at));
    }

    [Fact]
    public void The_work_of_both_halves_of_the_last_second_adds_up_and_then_lapses()
    {
        Add(1, 2000, at: 0);
        Read(at: 0, takes: 1);
        Add(1, 2000, at: 500);
        Read(at: 500, takes: 1);
        Add(1, 3999, at: 500);

        Assert.Equal([Normal, Full], new[] { Read(at: 999), Read(at: 1000) });
    }

    [Fact]
    public void A_frame_waits_until_the_target_has_also_taken_the_messages_of_others_before_it()
    {
        _waiting = 5;
        Add(1, 1000, at: 0);
        _waiting += 5;

        Assert.Equal([Full, Normal], new[] { Read(at: 50, takes: 5), Read(at: 70, takes: 1) });
    }

    [Fact]
    public void Messages_of_others_do_not_make_the_mailbox_full_or_count_as_a_wait_of_the_peer()
    {
        _waiting = 100_000;
        Assert.Equal([Normal, Normal], new[] { Read(at: 0), Read(at: 100) });

        Assert.Equal(Normal, Add(1, 1000, at: 200));
    }

    [Fact]
    public void An_empty_mailbox_is_not_full_even_if_its_messages_were_never_counted_as_taken()
    {
        Add(1, 1000, at: 0);
        _waiting = 0;

        Assert.Equal(Normal, Read(at: 50));
    }

    [Fact]
    public void The_count_of_taken_messages_may_wrap_around()
    {
        _taken = int.MaxValue;
        Add(1, 1000, at: 0);
        _waiting += 5;

        Assert.Equal(Normal, Read(at: 50, takes: 1));
    }

    [Fact]
    public void A_target_is_stuck_after_the_timeout_without_progress_and_until_it_takes_a_message()
    {
        Add(2, 10, at: 10_000);

        Assert.All([12_000, 14_000, 16_000, 17_999], at => Assert.Equal(Normal, Read(at)));
        Assert.Equal([Stuck, Normal], new[] { Read(at: 18_000), Read(at: 18_250, takes: 1) });
    }

    [Fact]
    public void A_target_is_stuck_only_after_four_readings_however_long_this_process_paused()
    {
        Add(1, 10, at: 0);

        Assert.Equal(
            [Normal, Normal, Normal, Stuck],
            Enumerable.Range(1, 4).Select(minutes => Read(at: minutes * 60_000)).ToList());
    }

    [Fact]
    public void A_target_whose_mailbox_has_become_empty_is_not_stuck()
    {
        Add(1, 10, at: 0);
        Assert.All([2000, 4000, 6000], at => Assert.Equal(Normal, Read(at)));
        _waiting = 0;

        Assert.Equal(Normal, Read(at: 8000));
    }

    [Fact]
    public void A_full_mailbox_is_read_again_after_20_ms_and_a_stuck_one_after_250_ms()
    {
        Add(1, 1000, at: 0);
        Assert.Null(_monitor.NextReading);
        Read(at: 2000);
        Assert.Equal(TimeSpan.FromMilliseconds(2020), _monitor.NextReading);
        foreach (var at in new[] { 4000, 6000, 8000 })
            Read(at);
        Assert.Equal(TimeSpan.FromMilliseconds(8250), _monitor.NextReading);
    }

    [Fact]
    public void A_mailbox_without_progress_is_read_again_when_its_target_would_be_stuck()
    {
        Add(1, 10, at: 0);
        Read(at: 900);
        Assert.Equal(TimeSpan.FromMilliseconds(2900), _monitor.NextReading);
        foreach (var at in new[] { 2900, 4900, 6900 })
            Read(at);

        Assert.Equal(TimeSpan.FromMilliseconds(8000), _monitor.NextReading);
        Assert.Equal(Stuck, Read(at: 8000));
    }

    [Theory]
    [InlineData(false, 1000, true)]
    [InlineData(true, 1000, false)]
    [InlineData(true, 64 << 20, true)]
    public void A_message_that_may_have_passed_the_backlog_of_others_counts_only_towards_a_high_limit(
        bool mayReorder, int bytes, bool isFull)
    {
        (_monitor, _waiting) = (new(Policy, TimeSpan.FromSeconds(8), mayReorder), 500);
        Add(1, bytes, at: 0);

        Read(at: 10, takes: 1);

        Assert.Equal(isFull ? Full : Normal, Read(at: 1100));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void A_mailbox_that_counts_the_messages_of_the_peer_is_believed(int ofPeer, bool isFull)
    {
        _monitor.Update(new(Taken: 0, Waiting: 500, OfPeer: (0, 1)), (1, 1000), TimeSpan.Zero);

        var reading = new MailboxReading(Taken: ofPeer == 0 ? 1 : 600, Waiting: 499, OfPeer: (1 - ofPeer, ofPeer));
        _monitor.Update(reading, default, TimeSpan.FromSeconds(1));

        Assert.Equal(isFull ? Full : Normal, _monitor.State);
    }

    private MailboxState Add(int messages, int bytes, int at)
    {
        _monitor.Update(new(_taken, _waiting += messages), (messages, bytes), TimeSpan.FromMilliseconds(at));
        return _monitor.State;
    }

    private MailboxState Read(int at, int takes = 0)
    {
        (_taken, _waiting) = (unchecked(_taken + takes) & int.MaxValue, _waiting - takes);
        return Add(0, 0, at);
    }
}
