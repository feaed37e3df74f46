using Akka.Actor;
using CretoAkka.Quorums;
using Recipes;

namespace CretoAkka.Tests.Proposers;

/// <summary>The two advisors of the recipe on node a, whose peer d is dead. The protocol's f is 1.</summary>
[Trait("Rule", "advice")]
public sealed class AdvisorTests : IDisposable
{
    private const long Height = 999;

    private readonly ValidatorGroup _group = new(Skipping.Advice);
    private readonly RecordingRef _replica;

    public AdvisorTests()
    {
        _replica = new(A.System);
        _group.Network.Nodes["d"].Kill();
    }

    private VirtualNode A => _group.Network.Nodes["a"];

    public void Dispose() => _group.Dispose();

    [Theory]
    [InlineData(0, 0, true, true)]
    [InlineData(0, 0, false, false)]
    [InlineData(1, 0, true, false)]
    [InlineData(0, 1, true, false)]
    public void Advice_is_followed_only_in_its_own_view_in_the_first_f_rounds_and_with_a_quorum(
        int round, int viewsAgo, bool hasQuorum, bool skips)
    {
        if (!hasQuorum)
            _group.Network.Nodes["c"].Kill();
        _group.Run(5);
        var started = new RoundStarted(Height, round, "d");
        var advisor = A.System.ActorOf(Props.Create(() => new ProposerAdvisor(A.Circuits, _replica, 1)));

        advisor.Tell(started);
        _group.Network.Settle();
        var before = _replica.Messages.Count; // The circuits may have given their own advice for this view.
        advisor.Tell(new QuorumProtocol.PrimarySuspected("d", started.View - viewsAgo));
        _group.Network.Settle();

        Assert.Equal(skips, _replica.Messages.Skip(before).Contains(new SkipProposer(started)));
    }

    [Theory]
    [InlineData("d", 0, true)]
    [InlineData("d", 1, false)]
    [InlineData("b", 0, false)]
    public void Only_a_late_voter_is_skipped_in_the_first_f_rounds_whatever_old_or_foreign_votes_come(
        string proposer, int round, bool skips)
    {
        var advisor = A.System.ActorOf(Props.Create(() => new LateVoterAdvisor(ValidatorGroup.Names, _replica, 1)));
        advisor.Tell(new Voted("b", Height - 1));
        advisor.Tell(new Voted("b", 1));
        advisor.Tell(new Decided(Height - 1));
        advisor.Tell(new Voted("former member", 1));
        _group.Run(0.6);

        advisor.Tell(new RoundStarted(Height, round, proposer));
        _group.Network.Settle();

        Assert.Equal(skips ? 1 : 0, _replica.Messages.Count);
    }
}
