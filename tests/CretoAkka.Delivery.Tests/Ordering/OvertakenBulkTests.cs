using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Ordering;

/// <summary>An exception to the delivery guarantee that occurs only on a link that reorders frames.</summary>
[Trait("Rule", "resending")]
public sealed class OvertakenBulkTests : TwoNodes
{
    private VirtualWire Wire => Network.Wire("a", "b");

    [Theory]
    [InlineData(true, true, 2)]
    [InlineData(true, false, 1)]
    [InlineData(false, true, 1)]
    public void Bulk_for_a_missing_target_can_arrive_twice_if_it_is_overtaken_and_makes_way_for_a_reply(
        bool isOvertaken, bool replies, int copies)
    {
        Start();
        _ = B.Circuits.GetActor("a").Ask<string>("question", Timeout.InfiniteTimeSpan);
        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("b") + "-late");
        Pass(1);
        Send(0, 1, Critical);
        Send(1, 1);
        Wire.Latency = Seconds(isOvertaken ? 3 : 0.005);
        Send(2, 1, Bulk);
        Wire.Latency = Seconds(0.005);
        Pass(2.2);

        // The next acknowledgement makes the bulk message give way, and the frame that says so is lost.
        Network.Wire("b", "a").IsFrozen = true;
        Pass(0.4);
        if (replies)
            A.Received.Senders[0].Tell("answer");
        Cut();
        Network.Wire("b", "a").IsFrozen = false;
        Pass(0.1);
        B.System.ActorOf(Forwarder.To(B.Received), "replica-late");
        Pass(1);
        Cut(false);
        Drain();

        Assert.Equal([0, 1, .. Enumerable.Repeat(2, copies)], Numbers.Order());
    }
}
