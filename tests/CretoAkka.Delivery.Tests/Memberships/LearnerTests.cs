using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Delivery.Tests.Memberships;

/// <summary>The node a declares the voters b, c and d.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class LearnerTests : TwoNodes
{
    private const string Crash = "creto.quorum.fault-model = crash\n";

    private static readonly PeerId[] Voters = ["b", "c", "d"];

    [Fact]
    public void A_node_warns_each_time_that_it_becomes_a_learner()
    {
        Start(Crash, "a");
        PeerId[][] log = [Voters, [.. Voters, "e"], [.. Voters, "a"], Voters];

        var warnings = log.Select((members, epoch) =>
        {
            A.Circuits.SetMembership(epoch, members);
            Network.Settle();
            return A.Warnings.Count(warning => warning.Contains("learner", StringComparison.Ordinal));
        });

        Assert.Equal([1, 1, 1, 2], warnings.ToList());
        Assert.Equal(4, A.EventsOf<MembershipChanged>().Count);
    }

    [Fact]
    public void A_learner_counts_only_the_voters_through_an_outage_and_its_end()
    {
        Start(Crash, "abcd");
        A.Circuits.SetMembership(1, Voters);
        Assert.Equal((3, 1), (A.Circuits.GetQuorum().Reached, A.Circuits.GetQuorum().Limit));

        Network.Freeze("b");
        Pass(5);
        Assert.Equal((CircuitState.Open, true), (State, A.Circuits.GetQuorum().IsQuorumReached));
        Network.Freeze("c");
        Pass(5);
        Assert.Equal((CircuitState.Closed, false), (A.Circuits.GetState("c"), A.Circuits.GetQuorum().IsQuorumReached));

        Network.Freeze("b", false);
        Network.Freeze("c", false);
        Network.PassUntil(() => A.Circuits.GetQuorum().Reached == 3, Seconds(15));
    }

    [Fact]
    public void A_learner_waits_for_no_turn_even_beside_a_single_voter()
    {
        Start(Crash, "a");

        A.Circuits.SetMembership(1, ["b"]);

        Assert.Equal(TimeSpan.Zero, A.Circuits.GetQuorum().Membership!.TurnOf("b"));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Only_a_voter_reports_a_failed_primary_and_gets_advice(bool isLearner, int advice)
    {
        StartGroup(isLearner);
        foreach (var node in Network.Nodes.Values)
            node.Circuits.SetPrimary("b", 1);

        B.Kill();
        Pass(5);

        Assert.Equal(advice, A.EventsOf<PrimarySuspected>().Count);
        // Node c needs the report of node a for its quorum.
        Assert.Equal(advice, Network.Nodes["c"].EventsOf<PrimarySuspected>().Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Only_a_voter_takes_a_detour(bool isLearner)
    {
        StartGroup(isLearner, "creto.session.detours = on");

        Cut();
        Send(7, 1);
        Pass(5);
        Assert.Equal(isLearner ? [] : [7], Numbers);

        Cut(false);
        Drain();
        Assert.Equal([7], Numbers);
    }

    // The others still treat node a as a voter, as they would until its removal reaches their logs.
    private void StartGroup(bool isLearner, string hocon = "")
    {
        Start(Crash + "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }\n" + hocon, "abcd");
        if (isLearner)
            A.Circuits.SetMembership(2, Voters);
    }
}
