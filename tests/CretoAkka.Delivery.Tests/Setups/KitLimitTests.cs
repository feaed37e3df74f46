using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

public sealed class KitLimitTests : TwoNodes
{
    [Fact]
    public void A_paused_node_still_handles_local_messages()
    {
        Start();
        B.IsPaused = true;

        Send(0, 1);
        B.Replica.Tell(1);
        Pass(1);
        Assert.Equal([1], Numbers);

        B.IsPaused = false;
        Drain();
        Assert.Equal([1, 0], Numbers);
    }
}
