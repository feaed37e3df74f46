using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

[Trait("Decision", "D17")]
public class ChargesTests
{
    [Fact]
    public void A_peer_is_charged_once_however_often()
    {
        var charges = Charges.None.Add("n1");

        Assert.Same(charges, charges.Add("n1"));
        Assert.Equal(["n1", "n2"], charges.Add("n2").Peers);
    }

    [Fact]
    public void A_forgiven_peer_is_no_longer_charged_and_others_still_are()
    {
        var charges = Charges.None.Add("n1").Add("n2");

        Assert.Equal(["n2"], charges.Forgive("n1").Peers);
        Assert.Same(charges, charges.Forgive("n3"));
    }

    [Fact]
    public void Faults_are_exceeded_by_more_weight_than_the_protocol_tolerates()
    {
        var members = BudgetOf.Members(4);
        var tolerated = Charges.None.Add("n1").Add("stranger");

        Assert.False(tolerated.ExceedFaults(members));
        Assert.True(tolerated.Add("n2").ExceedFaults(members));
    }
}
