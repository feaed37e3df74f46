using CretoAkka.Core.Quorums;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>Four members, of which n0 is this node. One may lie, so two others must report the same.</summary>
[Trait("Rule", "advice")]
public class PeerReportsTests
{
    private static readonly TimeSpan Now = Seconds(1);
    private static readonly TimeSpan Until = Seconds(4);

    private readonly PeerReports _none = PeerReports.None.Under(BudgetOf.Members(4));

    [Fact]
    public void A_peer_counts_as_failing_once_more_than_f_members_report_it()
    {
        var one = _none.Take("n2", ["n1"], Until, Now);
        Assert.Empty(one.Failing);
        var two = one.Next.Take("n3", ["n1"], Until, Now);
        Assert.Equal(["n1"], two.Failing);
        Assert.True(two.Next.IsFailing("n1", Now));
        Assert.Empty(two.Next.Take("n3", ["n1"], Until, Now).Failing);
    }

    [Fact]
    public void Reports_from_the_peer_itself_from_non_members_and_from_this_node_do_not_count()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next;
        foreach (var author in (string[])["n1", "n0", "n2", "x"])
            Assert.Empty(reports.Take(author, ["n1"], Until, Now).Failing);
        Assert.Empty(reports.Take("n3", ["x", "n2"], Until, Now).Failing);
    }

    [Fact]
    public void A_report_expires_unless_its_author_repeats_it()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next;
        Assert.Empty(reports.Take("n3", ["n1"], Seconds(9), Until).Failing);
        var repeated = reports.Take("n2", ["n1"], Seconds(6), Seconds(3)).Next;
        Assert.Equal(["n1"], repeated.Take("n3", ["n1"], Seconds(9), Until).Failing);
    }

    [Fact]
    public void Only_its_author_withdraws_a_report()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next;
        foreach (var other in (string[])["n1", "n3", "x"])
            reports = reports.Take(other, [], Until, Now).Next;
        Assert.Equal(["n1"], reports.Take("n3", ["n1"], Until, Now).Failing);
        Assert.Empty(reports.Take("n2", [], Until, Now).Next.Take("n3", ["n1"], Until, Now).Failing);
    }

    [Fact]
    public void A_peer_counts_as_recovered_once_more_than_f_members_have_withdrawn_their_reports()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next.Take("n3", ["n1"], Until, Now).Next;
        var one = reports.Take("n2", [], Until, Now);
        Assert.Empty(one.Back);
        Assert.False(one.Next.IsFailing("n1", Now));
        var two = one.Next.Take("n3", [], Until, Now);
        Assert.Equal(["n1"], two.Back);
        Assert.Empty(two.Next.Take("n3", [], Until, Now).Back);
        Assert.True(two.Next.IsBack("n1", Seconds(3)));
        Assert.False(two.Next.IsBack("n1", Until));
    }

    [Fact]
    public void Each_new_reporter_triggers_a_check_even_if_enough_members_had_already_reported()
    {
        var reports = PeerReports.None.Under(BudgetOf.Members(7));
        foreach (var early in (string[])["n4", "n5", "n6"])
            reports = reports.Take(early, ["n1"], Until, Now).Next;
        var late = reports.Take("n2", ["n1"], Until, Now);
        Assert.Equal(["n1"], late.Failing);
        Assert.Empty(late.Next.Take("n2", ["n1"], Until, Now).Failing);

        reports = late.Next;
        foreach (var early in (string[])["n4", "n5", "n6"])
            reports = reports.Take(early, [], Until, Now).Next;
        Assert.Equal(["n1"], reports.Take("n2", [], Until, Now).Back);
    }

    [Fact]
    public void A_member_that_never_reported_a_peer_or_reports_it_again_does_not_count_it_as_back()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next.Take("n2", [], Until, Now).Next;
        Assert.Empty(reports.Take("n3", [], Until, Now).Back);
        reports = reports.Take("n2", ["n1"], Until, Now).Next.Take("n3", ["n1"], Until, Now).Next;
        Assert.Empty(reports.Take("n3", [], Until, Now).Back);
    }

    [Fact]
    public void An_expired_report_is_not_withdrawn()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next.Take("n3", ["n1"], Until, Now).Next;
        reports = reports.Take("n2", [], Seconds(9), Until).Next;
        Assert.Empty(reports.Take("n3", [], Seconds(9), Until).Back);
    }

    [Fact]
    public void An_expired_report_counts_as_new_when_repeated_and_cannot_be_withdrawn()
    {
        var reports = _none.Take("n2", ["n1"], Until, Now).Next.Take("n3", ["n1"], Seconds(9), Now).Next;

        Assert.Equal(["n1"], reports.Take("n2", ["n1"], Seconds(9), Until).Failing);
        Assert.False(
            reports.Take("n2", [], Seconds(9), Until).Next.Take("n3", [], Seconds(9), Until).Next.IsBack("n1", Until));
    }

    [Fact]
    public void A_withdrawal_outlasts_the_next_report_of_its_author()
    {
        var reports = _none;
        foreach (var author in (string[])["n2", "n3"])
            reports = reports.Take(author, ["n1"], Until, Now).Next.Take(author, [], Until, Now).Next;

        Assert.True(reports.Take("n2", [], Until, Now).Next.IsBack("n1", Now));
    }

    [Fact]
    public void Reports_about_non_members_are_not_kept() =>
        Assert.Empty(_none.Take("n2", ["x"], Until, Now).Next.Take("n3", ["x"], Until, Now).Failing);

    [Fact]
    public void Three_reports_are_enough_among_seven_members()
    {
        var two = PeerReports.None.Under(BudgetOf.Members(7))
            .Take("n2", ["n1"], Until, Now).Next.Take("n3", ["n1"], Until, Now);

        Assert.Empty(two.Failing);
        Assert.Equal(["n1"], two.Next.Take("n4", ["n1"], Until, Now).Failing);
    }

    [Fact]
    public void Without_members_no_report_counts_and_a_new_membership_begins_without_reports()
    {
        Assert.Same(PeerReports.None, PeerReports.None.Take("n2", ["n1"], Until, Now).Next);
        Assert.False(PeerReports.None.IsFailing("n1", Now));
        var reports = _none.Take("n2", ["n1"], Until, Now).Next;
        Assert.Same(reports, reports.Under(reports.Membership!));
        var next = reports.Under(BudgetOf.Members(4, epoch: 2));
        Assert.Empty(next.Take("n3", ["n1"], Until, Now).Failing);
    }
}
