using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>Four members: n0 is this node, n1 the primary of view 1. One may lie, so two others must report.</summary>
[Trait("Rule", "advice")]
public class PrimaryAdviceTests
{
    private static readonly PrimaryAdvice Suspecting =
        PrimaryAdvice.None.Under(BudgetOf.Members(4)).Begin("n1", 1).Suspect(true);

    private static readonly PrimaryReport Report = new("n1", 1, Seconds(3));

    private static readonly PrimaryAdvice Standing = Suspecting.Take("n2", Report).Take("n3", Report);

    [Fact]
    public void The_advice_is_given_once_this_node_and_more_than_f_members_suspect_the_primary()
    {
        Assert.False(Suspecting.Take("n2", Report).Stands(Seconds(1)));
        Assert.True(Standing.Stands(Seconds(1)));
        Assert.False(Standing.Suspect(false).Stands(Seconds(1)));
    }

    [Fact]
    public void Reports_from_the_primary_from_non_members_and_from_this_node_do_not_count()
    {
        var one = Suspecting.Take("n2", Report);
        Assert.False(one.Take("n1", Report).Stands(Seconds(1)));
        Assert.False(one.Take("n4", Report).Stands(Seconds(1)));
        Assert.False(one.Take("n0", Report).Stands(Seconds(1)));
        Assert.Equal(["n2"], one.Take("n4", Report).Take("n0", Report).Reports.Keys);
    }

    [Fact]
    public void A_report_of_another_primary_or_view_does_not_count()
    {
        var one = Suspecting.Take("n2", Report);
        Assert.False(one.Take("n3", Report with { Primary = "n2" }).Stands(Seconds(1)));
        Assert.False(one.Take("n3", Report with { View = 2 }).Stands(Seconds(1)));
        Assert.False(one.Take("n3", Report with { View = 0 }).Stands(Seconds(1)));
    }

    [Fact]
    public void A_report_expires_unless_it_is_repeated()
    {
        Assert.True(Standing.Stands(Seconds(2.9)));
        Assert.False(Standing.Stands(Seconds(3)));
        var repeated = Report with { Until = Seconds(6) };
        Assert.False(Standing.Take("n2", repeated).Stands(Seconds(3)));
        Assert.True(Standing.Take("n2", repeated).Take("n3", repeated).Stands(Seconds(3)));
    }

    [Fact]
    public void A_withdrawn_report_does_not_count()
    {
        Assert.False(Standing.Take("n3", null).Stands(Seconds(1)));
        Assert.True(Standing.Take("n1", null).Stands(Seconds(1)));
        Assert.True(Standing.Take("n4", null).Stands(Seconds(1)));
    }

    [Fact]
    public void A_new_view_starts_without_advice_even_under_the_same_primary()
    {
        var next = Standing.Begin("n1", 2);
        Assert.False(next.IsSuspectedHere);
        Assert.False(next.Suspect(true).Stands(Seconds(1)));
    }

    [Fact]
    public void The_current_view_and_earlier_views_cannot_begin_again()
    {
        Assert.Same(Standing, Standing.Begin("n1", 1));
        Assert.Same(Standing, Standing.Begin("n2", 1));
        Assert.Same(Standing, Standing.Begin("n2", 0));
        Assert.Equal("n2", PrimaryAdvice.None.Begin("n2", -7).Primary);
    }

    [Fact]
    public void Reports_of_former_members_are_dropped()
    {
        var later = Standing.Under(BudgetOf.Members(3, epoch: 2));
        Assert.Equal(["n2"], later.Reports.Keys);
        Assert.Same(later, later.Under(later.Membership!));
    }

    [Fact]
    public void Without_members_the_advice_is_never_given()
    {
        var alone = PrimaryAdvice.None.Begin("n1", 1).Suspect(true);
        Assert.Same(alone, alone.Take("n2", Report));
        Assert.False(alone.Stands(Seconds(1)));
    }

    [Fact]
    public void A_repeated_input_returns_the_same_advice()
    {
        Assert.Same(Standing, Standing.Suspect(true));
        Assert.Same(Standing, Standing.Take("n2", Report));
    }

    [Theory]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void With_crash_faults_the_advice_is_given_once_a_quorum_suspects_the_primary(int members, int needed)
    {
        var advice = PrimaryAdvice.None.Under(BudgetOf.Members(members, model: FaultModel.Crash)).Begin("n1", 1)
            .Suspect(true);
        for (var reports = 0; reports < members - 2; reports++)
        {
            Assert.Equal(reports >= needed, advice.Stands(Seconds(1)));
            advice = advice.Take($"n{reports + 2}", Report);
        }
        Assert.Equal(members - 2 >= needed, advice.Stands(Seconds(1)));
    }
}
