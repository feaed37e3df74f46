using Akka.Actor;
using CretoAkka.Configuration;
using Xunit.Abstractions;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>The effect of detours and election advice on the ActorRaft sample.</summary>
[Trait("Decision", "D23")]
[Trait("Decision", "D26")]
public class ElectionTests(ITestOutputHelper output)
{
    protected virtual int Runs => 3;

    private IEnumerable<int> Seeds => Enumerable.Range(1, Runs);

    [Fact]
    public void Advice_cuts_the_pause_after_a_killed_leader_to_a_third() =>
        Assert.InRange(PauseRatio(raft => raft.Kill(raft.Leader)), 0, 1 / 3.0);

    [Fact]
    public void Advice_shortens_the_pause_after_a_hung_leader_by_at_least_a_fifth() =>
        Assert.InRange(PauseRatio(raft => raft.Network.Nodes[raft.Leader].IsPaused = true), 0, 0.8);

    [Fact]
    public void A_leader_that_pauses_for_600_ms_causes_no_election() =>
        Assert.Empty(SeedsWithElection(raft => raft.Pause(raft.Leader, 600)));

    [Fact]
    public void A_reset_connection_causes_no_election() =>
        Assert.Empty(SeedsWithElection(raft => raft.Reset(raft.Leader, raft.AnyBut(raft.Leader))));

    [Fact]
    public void A_cut_link_causes_no_election() => Assert.Empty(SeedsWithElection(CutFollower));

    [Fact]
    public void With_default_timings_a_cut_link_causes_an_election_only_without_detours()
    {
        Assert.Empty(SeedsWithElection(CutFollower, _ => Detours("on")));
        Assert.Equal(Seeds, SeedsWithElection(CutFollower, _ => Detours("off")));

        static CretoConfiguration Detours(string value) =>
            CretoConfiguration.Reference.WithText(
                $"creto {{ session.detours = {value}, quorum.fault-model = crash }}", "test");
    }

    [Fact]
    public void A_member_that_has_thrown_an_exception_never_votes_again()
    {
        using var raft = new VirtualRaft(seed: 1);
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
        using var raft = new VirtualRaft(seed);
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
        using var raft = new VirtualRaft(seed: 1, size: 1);
        var member = raft.Network.Nodes[raft.Leader];
        var client = new RecordingRef(member.System);

        member.Replica.Tell(new Write("alone"), client);
        raft.Network.Settle();

        Assert.Equal("alone", Assert.IsType<Committed>(Assert.Single(client.Messages)).Value);
    }

    [Fact]
    public void Random_faults_never_elect_two_leaders_in_a_term_or_lose_a_committed_entry() => Assert.All(Seeds, seed =>
    {
        using var raft = new VirtualRaft(seed, size: seed % 2 == 0 ? 5 : 3);
        for (var fault = 0; fault < 8; fault++)
            InjectFault(raft);
        foreach (var (first, second) in raft.Living.SelectMany(first => raft.Living.Select(second => (first, second))))
            raft.Cut(first, second, isCut: false);

        raft.PassUntilCommit();
        var commits = raft.Commits.ToList();
        raft.PassUntil(
            () => raft.Living.All(node => raft.LogOf(node).CommitIndex >= commits.Max(commit => commit.Index)));

        Assert.Distinct(raft.Leaders.Select(leader => leader.Term));
        foreach (var log in raft.Living.Select(raft.LogOf))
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
        using var raft = new VirtualRaft(seed);
        var follower = raft.AnyBut(raft.Leader);
        var wires = raft.Names.Select(node => raft.Network.Wire(follower, node)).ToList();
        wires.ForEach(wire => setFault(wire, true));
        raft.Network.Nodes[follower].Replica.Tell(new Write("late"), ActorRefs.NoSender);
        raft.Pass(5000);
        wires.ForEach(wire => setFault(wire, false));
        raft.Pass(5000);
        var log = raft.LogOf(raft.Leader);
        return log.Entries.Take(log.CommitIndex).Any(entry => entry.Value == "late");
    }

    private static void CutFollower(VirtualRaft raft)
    {
        var follower = raft.AnyBut(raft.Leader);
        raft.Network.Wire(raft.Leader, follower).IsCut = true;
        raft.Network.Wire(follower, raft.Leader).IsCut = raft.Random.Next(2) == 0;
    }

    private List<int> SeedsWithElection(Action<VirtualRaft> fault, Func<string, CretoConfiguration>? settings = null) =>
        Seeds.ToList().FindAll(seed =>
        {
            using var raft = new VirtualRaft(seed, settings: settings);
            fault(raft);
            raft.Pass(4000);
            return raft.Elections > 0;
        });

    // The median pause with advice, divided by the median pause without advice.
    private double PauseRatio(Action<VirtualRaft> fault) =>
        MedianPause(fault, isAdvised: true) / MedianPause(fault, isAdvised: false);

    private double MedianPause(Action<VirtualRaft> fault, bool isAdvised)
    {
        var pauses = Seeds.Select(seed =>
        {
            using var raft = new VirtualRaft(seed, isAdvised);
            fault(raft);
            return raft.PassUntilCommit().TotalMilliseconds;
        }).Order().ToList();
        output.WriteLine(
            $"{(isAdvised ? "With" : "Without")} advice: median {pauses[Runs / 2]} ms, of {string.Join(' ', pauses)}");
        return pauses[Runs / 2];
    }
}

/// <summary>The same tests with fifty seeds.</summary>
[Trait("Category", "Long")]
public sealed class LongElectionTests(ITestOutputHelper output) : ElectionTests(output)
{
    protected override int Runs => 50;
}
