using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

/// <summary>The bytes that a node counts for each peer.</summary>
public sealed class BytesTests : TwoNodes
{
    [Theory]
    [InlineData(100, 500)]
    [InlineData(1_000_000, 3)]
    public void Both_ends_count_each_frame_once_and_only_for_its_peer(int bytes, int messages)
    {
        Start(nodes: "abc");

        for (var i = 0; i < messages; i++)
            A.Circuits.Send("b", Block(bytes));
        Drain();

        var (sender, receiver) = (A.Circuits.FindPeer("b")!, B.Circuits.FindPeer("a")!);
        Assert.InRange(sender.SentBytes, messages * bytes, messages * (bytes + 30));
        Assert.Equal(sender.SentBytes, receiver.ReceivedBytes);
        Assert.Equal((0, 0, 0), (sender.ReceivedBytes, receiver.SentBytes, A.Circuits.FindPeer("c")!.SentBytes));
    }

    [Fact]
    public void A_message_that_is_lost_counts_again_at_its_sender_only()
    {
        Start();
        Cut();
        A.Circuits.Send("b", Block(1000));
        Pass(0.1);

        Cut(false);
        Drain();

        Assert.InRange(A.Circuits.FindPeer("b")!.SentBytes, 2000, 4200);
        Assert.InRange(B.Circuits.FindPeer("a")!.ReceivedBytes, 1000, 1030);
    }
}
