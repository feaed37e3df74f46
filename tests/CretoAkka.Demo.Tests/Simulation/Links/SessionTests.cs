using CretoAkka.Core.Queues;
using CretoAkka.Pbft.Messages;
using CretoAkka.Simulation.Links;

namespace CretoAkka.Simulation.Tests.Links;

/// <summary>The simulated sessions behave as those of wire version 4 do.</summary>
public sealed class SessionTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);

    private readonly LinkPair _pair = new();

    [Fact]
    public void A_frame_after_a_gap_is_discarded_and_sent_again()
    {
        var (first, second) = (_pair.Send(), _pair.Send());

        _pair.Receive([.. second, .. first]);
        Assert.Equal([1], _pair.Delivered);

        _pair.RunFor(Soon);
        Assert.Equal([1, 2], _pair.Delivered);
    }

    [Fact]
    public void A_gap_in_one_class_does_not_delay_another_class()
    {
        _pair.Send();

        _pair.Receive(_pair.Send(of: MessageClass.Critical));

        Assert.Equal([2], _pair.Delivered);
    }

    [Fact]
    public void A_large_message_is_delivered_only_with_its_last_chunk()
    {
        var chunks = _pair.Send(MessageLimits.Chunk);
        Assert.Equal(2, chunks.Length);

        _pair.Receive(chunks[0], chunks[0]);
        Assert.Empty(_pair.Delivered);

        _pair.Receive(chunks[1], chunks[1]);
        Assert.Equal([1], _pair.Delivered);
    }

    [Fact]
    public void A_delayed_hello_of_another_session_does_not_end_the_active_session()
    {
        _pair.Receive(new LinkMessage.Hello(Nonce: 7, Incarnation: 1, Ping: 1));

        _pair.Receive(_pair.Send());

        Assert.Equal([1], _pair.Delivered);
    }
}
