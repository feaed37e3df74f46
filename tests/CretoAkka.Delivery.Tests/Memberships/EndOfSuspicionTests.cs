using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Memberships;

[Trait("Rule", "isolation-budget")]
public sealed class EndOfSuspicionTests : ThreeMembers
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(1, false)]
    public void An_operator_who_lets_a_peer_back_in_causes_one_event_whether_it_was_suspected_or_cut_off(
        int maxOpen, bool resets)
    {
        Start($"{Members}\ncreto.quorum.max-open = {maxOpen}", "a");
        Fail("b");

        _ = resets ? A.Circuits.Reset("b") : A.Circuits.ForceClose("b");
        A.Circuits.Reset("b");
        Pass(1, () => A.Circuits.RecordSuccess("b"));

        Assert.Single(A.EventsOf<PeerRecovered>());
    }
}
