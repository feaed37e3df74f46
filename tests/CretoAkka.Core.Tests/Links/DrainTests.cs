using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// Under constant load, a link pauses until its data has arrived, to measure the round trip. The last measurement is
/// due for renewal.
/// </summary>
[Trait("Rule", "queues")]
public sealed class DrainTests : LinkWorld
{
    public DrainTests()
        : base(session: SessionPolicy.Default with { WindowMaxBytes = 129 * Kilobyte, KeepAlive = 10 * T })
    {
        ApplySettings(Policy with { MinTimeout = 20 * T, MaxTimeout = 20 * T });
        Open();
        Pass(1.5 * T);
    }

    [Fact]
    public void A_full_window_is_not_refilled_until_it_is_empty_and_then_a_marker_leaves_first()
    {
        Fill(MessageClass.Normal);
        AcknowledgeFrames(3);
        Assert.Empty(Frames);

        AcknowledgeFrames(1);
        Assert.Equal(
            [(0, 2), (32, 0), (32, 0), (8, 0L)], Frames.Select(frame => (frame.Messages.Length, frame.Marker)));
    }

    [Fact]
    public void A_window_of_fixed_size_needs_no_measurement()
    {
        ApplySettings(Policy with { WindowMaxBytes = Policy.WindowBytes });
        Fill(MessageClass.Normal);
        AcknowledgeFrames(1);

        Assert.Equal(32, Sent.Count());
    }

    [Fact]
    public void A_pause_ends_after_a_second_even_if_the_link_has_not_drained()
    {
        Fill(MessageClass.Normal);
        AcknowledgeFrames(1);
        StandStill(T);
        Advance();

        Assert.Equal(32, Sent.Count());
    }

    [Fact]
    public void A_pause_ends_when_the_circuit_opens()
    {
        Fill(MessageClass.Normal);
        AcknowledgeFrames(1);
        Command(CircuitInput.ForceOpen());

        Assert.Equal(32, Sent.Count());
    }

    [Fact]
    public void A_higher_class_is_never_paused()
    {
        Send("earlier", 10 * Kilobyte, MessageClass.Critical);
        Fill(MessageClass.Normal);
        Send("urgent", of: MessageClass.Critical);

        Assert.Equal(["urgent"], Sent);
    }

    [Theory]
    [InlineData(4 * Kilobyte, false)]
    [InlineData((4 * Kilobyte) + 1, true)]
    public void The_pause_also_waits_for_a_lower_class_that_has_more_than_4_KiB_in_transit(int bytes, bool waits)
    {
        Send("bulk", bytes, MessageClass.Bulk);
        Lose();
        Fill(MessageClass.Normal);
        Acknowledge();

        Assert.Equal(waits, Frames.Count == 0);
    }

    [Fact]
    public void Messages_that_wait_only_for_the_drain_rate_cause_no_pause()
    {
        foreach (var message in Many(100))
            Enqueue(message, 10, default);
        BeginPace();
        Advance();
        Pass(T / 50);

        Assert.InRange(Sent.Count(), 10, 20);
        Assert.All(Frames, frame => Assert.Equal(0, frame.Marker));
    }

    private void Fill(MessageClass of)
    {
        Send(Many(200), Kilobyte, of);
        Frames.Clear();
    }
}
