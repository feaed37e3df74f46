using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.StandIns;

[Trait("Rule", "stand-ins")]
public sealed class RelayPathTests : TwoNodes
{
    [Fact]
    public void A_relay_to_the_reference_of_a_path_is_refused_unless_the_path_is_the_targets()
    {
        Start();
        B.System.ActorOf(Act.Echo, "votes");
        var receipts = new RecordingRef(A.System);

        A.Circuits.GetActor("b", "/user/votes").Tell(new Relay("b", 1) { Receipt = true }, receipts);
        A.Circuits.GetActor("b", B.Replica.Path.ToStringWithoutAddress()).Tell(new Relay("b", 2));
        Pass(1);

        Assert.Equal([2], Numbers);
        Assert.Single(A.EventsOf<MessageRefused>());
        Assert.IsType<Rejected>(Assert.Single(receipts.Messages));
    }
}
