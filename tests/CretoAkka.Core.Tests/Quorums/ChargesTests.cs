using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

[Trait("Rule", "quarantine")]
public class ChargesTests
{
    [Fact]
    public void A_peer_that_is_charged_repeatedly_counts_once()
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
    public void ExceedFaults_is_true_if_the_charged_weight_exceeds_f()
    {
        var members = BudgetOf.Members(4);
        var tolerated = Charges.None.Add("n1").Add("stranger");

        Assert.False(tolerated.ExceedFaults(members));
        Assert.True(tolerated.Add("n2").ExceedFaults(members));
    }
}
