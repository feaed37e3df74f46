using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>The rate limit of an open circuit. Each message fills a batch, and a burst is four batches.</summary>
[Trait("Rule", "rate-limit")]
public sealed class RateLimitTests : LinkWorld
{
    private const int Batch = 20 * Kilobyte;

    public RateLimitTests()
        : base(windowBytes: 1024 * Kilobyte) => Open();

    [Fact]
    public void Each_outage_begins_with_four_batches()
    {
        Command(CircuitInput.ForceOpen());
        Send(Many(4, "first "), Batch);
        Command(CircuitInput.Reset());
        Command(CircuitInput.ForceOpen());
        Send(Many(5), Batch);

        Assert.Equal(Many(4), Sent.Skip(4));
    }

    [Fact]
    public void A_probe_that_fails_earns_no_new_batches()
    {
        Trip();
        Send(Many(4), Batch);
        Command(CircuitInput.Answer(Circuit.Generation, TimeSpan.Zero));
        Command(LostProbe());
        Send("waits", Batch);

        Assert.Equal(Many(4), Sent);
    }

    [Fact]
    public void Retransmissions_keep_the_rate_limit()
    {
        Trip();
        Send(Many(4), Batch);
        Lose("1");
        Acknowledge();

        Assert.Equal(Many(4), Sent);
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 8)]
    public void A_peer_that_shows_signs_of_life_keeps_the_short_interval_between_batches(bool isHeard, int expected)
    {
        Command(CircuitInput.ForceOpen());
        SendEach(Many(4), Batch);
        for (var i = 0; i < 4; i++)
        {
            if (isHeard)
                Link.OnPeerActivity(Now);
            Send($"small {i}");
            Pass(T);
        }

        Assert.Equal(expected, Frames.Count(frame => frame.Messages.Length > 0));
    }

    [Theory]
    [InlineData(MessageClass.Critical)]
    [InlineData(MessageClass.Normal)]
    [InlineData(MessageClass.Bulk)]
    public void A_circuit_that_is_forced_open_asks_with_a_marker_what_became_of_a_message_in_flight(MessageClass of)
    {
        Send("a", of: of);
        Command(CircuitInput.ForceOpen());

        Assert.Equal([0, 2], Frames.Select(frame => frame.Marker));
    }
}
