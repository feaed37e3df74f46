using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Logging;

public sealed class LogThrottleTests : TwoNodes
{
    [Fact]
    public void Many_kinds_of_refusal_are_throttled_and_hide_no_mistake_a_minute_later()
    {
        Start();
        SendToMissingActors(from: 0, count: 100);
        Assert.Equal(33, A.Warnings.Count);

        Pass(60);
        SendToMissingActors(from: 100, count: 3);

        Assert.Equal((36, 36), (A.Warnings.Count, A.EventsOf<MessageRefused>().Count));
    }

    private void SendToMissingActors(int from, int count)
    {
        foreach (var number in Enumerable.Range(from, count))
            A.Circuits.GetActor("b", $"/user/order-{number}").Tell("cancel");
        Pass(1);
    }
}
