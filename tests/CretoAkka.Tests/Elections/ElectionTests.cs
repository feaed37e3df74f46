using ActorRaft;
using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Quorums;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>The sample ActorRaft on circuits, with the settings of its README.</summary>
[Trait("Rule", "advice")]
[Trait("Rule", "detours")]
[Trait("Category", "CpuBound")]
[Trait("Category", "Long")]
public class ElectionTests
{
    protected virtual int Runs => 3;

    private IEnumerable<int> Seeds => Enumerable.Range(1, Runs);

    [Fact]
    public void The_sample_has_the_settings_of_the_guide()
    {
        var guide = CretoConfiguration.Reference.WithText(VirtualRaft.GuideHocon, "the guide");

        var sample = RaftCircuits.Settings("node-1")
            .WithText("creto.quorum.members { node-1 = 1, node-2 = 1, node-3 = 1 }", "its call of SetMembership");

        Assert.Equivalent(guide.ToSettings(), sample.ToSettings(), strict: true);
    }

    [Fact]
    public void Calls_that_fail_to_each_leader_cause_no_election() =>
        Assert.Empty(SeedsWithElection(raft => raft.OnStep = () => TimeOutCallsToLeader(raft)));

    [Fact]
    public void Advice_that_came_from_failed_calls_replaces_the_leader_once_it_hangs() => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(new(seed) { ElectionTimeout = Seconds(5) });
        raft.OnStep = () => TimeOutCallsToLeader(raft);
        raft.Pass(2000);

        raft.Network.Nodes[raft.Leader].IsPaused = true;

        Assert.InRange(raft.PassUntilCommit(), TimeSpan.Zero, Seconds(3));
    });

    [Fact]
    public void A_quarantined_leader_that_still_answers_is_replaced_before_any_timeout() => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(new(seed) { ElectionTimeout = Seconds(5) });
        var leader = raft.Leader;

        foreach (var name in raft.Followers)
            raft.Network.Nodes[name].Circuits.ReportEvidence(leader, EvidenceKind.Equivocation);

        Assert.InRange(raft.PassUntilCommit(), TimeSpan.Zero, Seconds(2));
        Assert.NotEqual(leader, raft.Leader);
    });

    [Fact]
    public void A_follower_that_alone_ignores_its_leader_follows_it_again_after_an_election_timeout()
    {
        using var raft = new VirtualRaft(new(Seed: 1));
        var follower = raft.Followers[0];

        raft.AnswerOf(follower, new StandAfter(TimeSpan.Zero, raft.Term, IgnoresLeader: true));
        raft.Pass(900);
        Assert.InRange(raft.LogOf(follower)!.CommitIndex, 0, raft.Commits[^10].Index);

        raft.Pass(1500);
        Assert.InRange(raft.LogOf(follower)!.CommitIndex, raft.Commits[^10].Index, int.MaxValue);
        Assert.Equal(0, raft.Elections);
    }

    [Fact]
    public void A_follower_that_ignores_its_leader_hears_the_leader_of_a_later_term()
    {
        using var raft = new VirtualRaft(new(Seed: 1));
        var follower = raft.Followers[0];

        raft.AnswerOf(follower, new StandAfter(Seconds(1), raft.Term, IgnoresLeader: true));

        Assert.Null(raft.AnswerOf(follower, new Append(raft.Term, 0, 0, [], 0)));
        Assert.IsType<AppendReply>(raft.AnswerOf(follower, new Append(raft.Term + 1, 0, 0, [], 0)));
    }

    [Fact]
    public void A_reset_connection_causes_no_election() =>
        Assert.Empty(SeedsWithElection(raft => raft.Reset(raft.Leader, raft.AnyBut(raft.Leader))));

    [Fact]
    public void A_cut_link_causes_no_election() => Assert.Empty(SeedsWithElection(CutFollower));

    [Theory]
    [InlineData("off", false)]
    [InlineData("on", true)]
    public void A_cut_link_costs_no_commit_and_only_a_detour_keeps_its_follower_current(
        string detours, bool isCurrent) =>
        Assert.All(Seeds, seed =>
        {
            using var raft = new VirtualRaft(new(seed) { Hocon = $"creto.session.detours = {detours}" });
            var (follower, before) = (raft.AnyBut(raft.Leader), raft.Writes.Count);

            raft.Cut(raft.Leader, follower);
            raft.Pass(4000);

            Assert.All(raft.Writes[before..^5], write => Assert.True(write.Took < Ms(100)));
            Assert.Equal(isCurrent, raft.LogOf(follower)!.CommitIndex > raft.Commits[^10].Index);
        });

    [Theory]
    [InlineData(RaftKind.Plain)]
    [InlineData(RaftKind.Guide)]
    internal void A_leader_that_reaches_one_of_four_followers_steps_down(RaftKind kind) => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(new(seed) { Size = 5, Kind = kind });
        var leader = raft.Leader;

        raft.Stall([leader], raft.Followers[1..], 1200);

        Assert.Equal(new NoLeader(), raft.AnswerOf(leader, new Write("refused")));
    });

    [Theory]
    [InlineData(RaftKind.Plain)]
    [InlineData(RaftKind.Guide)]
    internal void A_hung_follower_gets_a_bounded_number_of_entries_and_then_catches_up(RaftKind kind)
    {
        using var raft = new VirtualRaft(new(Seed: 1) { Kind = kind, WriteBytes = 20_000, MegabitsPerSecond = 100 });
        var follower = raft.Followers[0];
        var link = raft.Links[(raft.Leader, follower)];
        var before = link.Bytes;

        raft.Burst(2000);
        raft.Pause(follower, 5000);

        Assert.InRange(link.Bytes - before, 0, 1_000_000);
        raft.Pass(10_000);
        Assert.InRange(raft.LogOf(follower)!.CommitIndex, raft.Commits[^10].Index, int.MaxValue);
        Assert.InRange(raft.Writes[^5].Took!.Value, TimeSpan.Zero, Ms(100));
    }

    [Fact]
    public void A_member_that_has_thrown_an_exception_never_votes_again()
    {
        using var raft = new VirtualRaft(new(Seed: 1));
        var member = raft.Network.Nodes[raft.AnyBut(raft.Leader)];
        var candidate = new RecordingRef(member.System);

        member.Replica.Tell(new Append(raft.Term, After: -1, AfterTerm: 0, [], CommitIndex: 0), ActorRefs.NoSender);
        member.Replica.Tell(new RequestVote(raft.Term + 1, LastIndex: int.MaxValue, raft.Term), candidate);
        raft.Pass(1000);

        Assert.NotEmpty(member.Errors);
        Assert.Empty(candidate.Messages);
        raft.PassUntilCommit();
    }

    [Fact]
    public void A_forwarded_write_that_meets_a_long_cut_is_never_committed() =>
        Assert.DoesNotContain(Seeds, seed => CommitsLate(seed, (wire, isFaulty) => wire.IsCut = isFaulty));

    [Fact]
    public void A_forwarded_write_that_the_network_holds_can_still_commit_late() =>
        Assert.Contains(Seeds, seed => CommitsLate(seed, (wire, isFaulty) => wire.IsFrozen = isFaulty));

    [Fact]
    public void The_next_follower_keeps_its_turn_when_it_refuses_a_stale_candidate() => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(new(seed));
        var firstInTurn = Array.FindAll(raft.Names, name => name != raft.Leader)[raft.Term % 2];
        raft.Cut(raft.Leader, firstInTurn);
        raft.Pass(50);
        raft.Cut(raft.Leader, firstInTurn, isCut: false);

        raft.Kill(raft.Leader);

        Assert.InRange(raft.PassUntilCommit().TotalMilliseconds, 0, 600);
        Assert.NotEqual(firstInTurn, raft.Leader);
    });

    [Fact]
    public void A_group_of_one_commits_a_write_at_once()
    {
        using var raft = new VirtualRaft(new(Seed: 1) { Size = 1 });

        Assert.Equal("alone", Assert.IsType<Committed>(raft.AnswerOf(raft.Leader, new Write("alone"))).Value);
    }

    [Fact]
    public void Random_faults_never_elect_two_leaders_in_a_term_or_lose_a_committed_entry() => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(new(seed) { Size = seed % 2 == 0 ? 5 : 3 });
        for (var fault = 0; fault < 8; fault++)
            InjectFault(raft);
        foreach (var (first, second) in raft.Living.SelectMany(first => raft.Living.Select(second => (first, second))))
            raft.Cut(first, second, isCut: false);

        raft.PassUntilCommit();
        var commits = raft.Commits.ToList();
        raft.PassUntil(
            () => raft.Living.All(node => raft.LogOf(node)!.CommitIndex >= commits.Max(commit => commit.Index)));

        Assert.Distinct(raft.Leaders.Select(leader => leader.Term));
        foreach (var log in raft.Living.Select(node => raft.LogOf(node)!))
            Assert.Equal(
                commits.Select(commit => commit.Value), commits.Select(commit => log.Entries[commit.Index - 1].Value));
        Assert.All(raft.Network.Nodes.Values, node => Assert.Empty(node.Errors));
    });

    // Cut links are never restored, so later faults happen in a partitioned network.
    private static void InjectFault(VirtualRaft raft)
    {
        var victim = raft.Living.Contains(raft.Leader) && raft.Random.Next(3) > 0
            ? raft.Leader
            : raft.AnyBut(raft.Leader);
        switch (raft.Random.Next(5))
        {
            case 0 when raft.Living.Length - 1 > raft.Names.Length / 2:
                raft.Kill(victim);
                break;
            case 1:
                raft.Reset(victim, raft.AnyBut(victim));
                break;
            case 2:
                raft.Cut(victim, raft.AnyBut(victim));
                break;
            case var other:
                raft.Pause(victim, other == 3 ? 600 : 3000);
                break;
        }
        raft.Pass(raft.Random.Next(1000));
    }

    // A follower forwards a write just as its outgoing links fail for 5 s.
    private static bool CommitsLate(int seed, Action<VirtualWire, bool> setFault)
    {
        using var raft = new VirtualRaft(new(seed));
        var follower = raft.AnyBut(raft.Leader);
        var wires = raft.Names.Select(node => raft.Network.Wire(follower, node)).ToList();
        wires.ForEach(wire => setFault(wire, true));
        raft.Network.Nodes[follower].Replica.Tell(new Write("late"), ActorRefs.NoSender);
        raft.Pass(5000);
        wires.ForEach(wire => setFault(wire, false));
        raft.Pass(5000);
        var log = raft.LogOf(raft.Leader)!;
        return log.Entries.Take(log.CommitIndex).Any(entry => entry.Value == "late");
    }

    private static void CutFollower(VirtualRaft raft)
    {
        var follower = raft.AnyBut(raft.Leader);
        raft.Network.Wire(raft.Leader, follower).IsCut = true;
        raft.Network.Wire(follower, raft.Leader).IsCut = raft.Random.Next(2) == 0;
    }

    private static void TimeOutCallsToLeader(VirtualRaft raft)
    {
        var (never, options) = (new TaskCompletionSource<int>().Task, new CallOptions { Timeout = Ms(200) });
        foreach (var circuits in raft.Followers.Select(name => raft.Network.Nodes[name].Circuits))
            _ = circuits.TryExecuteAsync(raft.Leader, _ => never, options: options).AsTask();
    }

    private List<int> SeedsWithElection(Action<VirtualRaft> fault) => Seeds.ToList().FindAll(seed =>
    {
        using var raft = new VirtualRaft(new(seed));
        fault(raft);
        raft.Pass(4000);
        return raft.Elections > 0;
    });
}

/// <summary>The same tests with fifty seeds.</summary>
/// <remarks>A subclass with a trait of its own inherits none.</remarks>
[Trait("Rule", "advice")]
[Trait("Rule", "detours")]
[Trait("Category", "CpuBound")]
[Trait("Category", "Release")]
public sealed class LongElectionTests : ElectionTests
{
    protected override int Runs => 50;
}
