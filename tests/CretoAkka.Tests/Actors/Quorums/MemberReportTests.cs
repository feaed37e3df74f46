using CretoAkka.Core.Circuits;
using CretoAkka.Metrics;
using CretoAkka.Quorums;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Quorums;

/// <summary>Four members, one of which may be Byzantine. Node a pings b early only if two others report b.</summary>
[Trait("Rule", "advice")]
public sealed class MemberReportTests : FourMembersTest
{
    private static readonly TimeSpan Rarely = Ms(20_000);

    private readonly List<TimeSpan> _asked = [];

    [Fact]
    public void A_node_asks_an_idle_peer_at_once_when_enough_others_cannot_reach_it()
    {
        BeIdle();
        Report("c", "a", "b");
        Network.Pass(Ms(1000));
        Assert.Empty(_asked);
        Report("d", "a", "b");
        Network.Pass(Ms(20));
        Assert.Single(_asked);
        Assert.Equal((CircuitState.Closed, 0L), StateAtA());
    }

    [Fact]
    public void A_liar_that_reports_all_the_time_causes_no_ping()
    {
        BeIdle();
        Network.Pass(Ms(3000), () =>
        {
            Report("d", "a", "b", "c");
            Report("d", "a");
        });
        Assert.Empty(_asked);
        Assert.Equal((CircuitState.Closed, 0L), StateAtA());
    }

    [Fact]
    public void Beside_one_correct_reporter_a_liar_causes_at_most_one_extra_ping_per_probe_interval()
    {
        BeIdle();
        Network.Pass(Ms(5000), () =>
        {
            Report("c", "a", "b");
            Report("d", "a", "b");
            Report("d", "a");
        });
        Assert.InRange(_asked.Count, 1, 6);
        Assert.Equal((CircuitState.Closed, 0L), StateAtA());
    }

    [Fact]
    public void A_report_that_comes_soon_after_a_check_causes_the_next_one_when_the_probe_interval_is_over()
    {
        BeIdle();
        Report("c", "a", "b");
        Report("d", "a", "b");
        Network.Pass(Ms(100));
        Assert.Single(_asked);
        Report("d", "a");
        Report("d", "a", "b");
        Network.Pass(Ms(1500));
        Assert.Equal(2, _asked.Count);
    }

    [Fact]
    public void A_liar_cannot_withdraw_or_forge_the_reports_of_others()
    {
        BeIdle();
        Report("c", "a", "b");
        Report("d", "a");
        Network.Pass(Ms(20));
        var mine = Network.LogOf<PrimaryReport>("d")[^1].What;
        var dropped = Network.Nodes["a"].Circuits.GetMessages("c").Anomalies[SessionAnomaly.WrongNonce];
        Network.Send("d", "a", mine with { From = "c", Number = 100 }, Network.Nodes["d"].Circuits.GetActor("a"));
        Network.Pass(Ms(20));
        Assert.Equal(
            dropped + 1, Network.Nodes["a"].Circuits.GetMessages("c").Anomalies[SessionAnomaly.WrongNonce]);

        Report("d", "a", "b");
        Network.Pass(Ms(20));
        Assert.Single(_asked);
    }

    [Fact]
    public void A_report_that_names_more_peers_than_it_may_is_dropped()
    {
        BeIdle();
        Report("c", "a", "b");
        Report("d", "a", [.. Enumerable.Range(0, PrimaryReport.MaxFailing).Select(i => $"x{i}"), "b"]);
        Network.Pass(Ms(20));
        Assert.Empty(_asked);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_node_pings_a_peer_earlier_when_enough_others_have_taken_it_back_even_if_a_report_is_lost(int lost)
    {
        StartMembers(session: static s => s with { ProbeInterval = OpenTimeout });
        Network.Pass(Ms(3000));
        Cut(true);
        Network.PassUntil(() => !Others().Any(IsClosed), Ms(6000));
        Network.Pass(Ms(500));
        Cut(false);
        Network.Wire("b", "a").Loses = static message => message is IInbound; // Node a must not hear from b directly.
        foreach (var other in (string[])["c", "d"])
        {
            var left = lost;
            Network.Wire(other, "a").Loses = message => message is PrimaryReport { Failing: [] } && left-- > 0;
        }
        var back = Network.Now;
        Network.PassUntil(() => IsClosed("a"), OpenTimeout);
        var others = Network.LogOf<CircuitClosed>("c").Concat(Network.LogOf<CircuitClosed>("d")).Max(e => e.At);
        var halfOpened = Network.LogOf<CircuitHalfOpened>("a")[^1];
        Assert.Equal(TransitionCause.PeerAnswered, halfOpened.What.Cause);
        Assert.InRange(halfOpened.At, others, others + Ms(250) + (PrimaryWatch.RepeatInterval * lost));
        Assert.InRange(halfOpened.At - back, Ms(0), Ms(1500) + (PrimaryWatch.RepeatInterval * lost));
    }

    [Fact]
    public void Members_that_hear_a_peer_again_ping_it_one_after_the_other()
    {
        StartMembers();
        Network.Pass(Ms(3000));
        var pings = PingsAfterReturn();
        Assert.Equal([50, 100, 150], pings.Select(ms => Math.Round(ms / 50) * 50));
    }

    [Fact]
    public void Without_authenticators_nobody_reports_and_all_ping_at_once()
    {
        StartMembers(hasKeys: false);
        Network.Pass(Ms(3000));
        var pings = PingsAfterReturn();
        Assert.InRange(pings[^1] - pings[0], 0, 20);
        Assert.All(Names, name => Assert.Empty(Network.LogOf<PrimaryReport>(name)));

        var report = new PrimaryReport("c", 1, 1, "", 0, true) { Failing = ["b"], Key = new(new byte[32]) };
        Network.Send("c", "a", report, Network.Nodes["c"].Circuits.GetActor("a"));
        Network.Pass(Ms(20));
        Assert.Equal(1, Network.Nodes["a"].Circuits.GetMessages("c").Unauthenticated);
    }

    [Fact]
    public void A_peer_gets_no_reports_about_itself_and_nobody_reports_long_after_all_are_back()
    {
        StartMembers();
        Network.Pass(Ms(3000));
        Network.Nodes["b"].IsPaused = true;
        Network.PassUntil(() => !Others().Any(IsClosed), Ms(6000));
        var toB = 0;
        foreach (var other in Others())
            Network.Wire(other, "b").Loses = message => message is PrimaryReport && ++toB < 0;
        Network.Pass(Ms(3000));
        Assert.Equal(0, toB);
        Assert.All(Others(), name => Assert.NotEmpty(Network.LogOf<PrimaryReport>(name)));

        Network.Nodes["b"].IsPaused = false;
        Network.PassUntil(() => Others().All(IsClosed), OpenTimeout);
        Network.Pass(PrimaryWatch.ReportLifetime);
        var sent = Others().Sum(name => Network.LogOf<PrimaryReport>(name).Count);
        Network.Pass(Ms(5000));
        Assert.Equal(sent, Others().Sum(name => Network.LogOf<PrimaryReport>(name).Count));
    }

    [Fact]
    public void A_node_reports_a_peer_that_becomes_a_member_once_to_each_other_member()
    {
        StartMembers();
        var a = Network.Nodes["a"].Circuits;
        a.SetPrimary("a", 1); // From now on, node a checks every second.
        a.SetMembership(2, ["a", "c", "d"]);
        Network.Nodes["b"].IsPaused = true;
        Network.PassUntil(() => !IsClosed("a"), Ms(6000));
        Network.Pass(Ms(100));
        Assert.Empty(Network.LogOf<PrimaryReport>("a"));

        a.SetMembership(3, Names.Select(name => (PeerId)name));
        Network.PassUntil(() => Network.LogOf<PrimaryReport>("a").Count > 0, Ms(2000));
        var sent = Network.Log.Where(l => l is { Node: "a", What: PrimaryReport });
        Assert.Equal(["c", "d"], sent.Select(l => l.To).Order());
    }

    // Earlier versions refuse a report without a primary.
    [Fact]
    public void Without_a_declared_primary_a_report_names_none_and_suspects_no_member()
    {
        StartMembers();
        Network.Nodes["a"].Circuits.SetPrimary("c", 0);
        Network.Nodes["b"].IsPaused = true;
        Network.PassUntil(() => Network.LogOf<PrimaryReport>("c").Count > 2, Ms(6000));
        var sent = Network.LogOf<PrimaryReport>("c").Select(report => report.What);
        Assert.All(sent, report => Assert.Equal(("", true), (report.Primary, report.IsWithdrawn)));
        Assert.Empty(Network.LogOf<QuorumProtocol.PrimarySuspected>("a"));
        Assert.Equal(0, Network.Nodes["a"].Circuits.GetMessages("c").Anomalies[SessionAnomaly.WrongNonce]);
    }

    // Keep-alives are rare here, so any traffic from a to b in the next seconds is caused by reports.
    private void BeIdle()
    {
        StartMembers(session: static s => s with { KeepAlive = Rarely });
        Network.Pass(Ms(5000));
        Network.Wire("a", "b").Loses = message =>
        {
            if (message is Frame { Marker: not 0 } or AuthenticatedFrame or Hello)
                _asked.Add(Network.Now);
            return false;
        };
    }

    private List<double> PingsAfterReturn()
    {
        var pings = new Dictionary<string, TimeSpan>();
        Cut(true);
        Network.PassUntil(() => !Others().Any(IsClosed), Ms(6000));
        Network.Pass(Ms(300));
        Cut(false);
        var back = Network.Now;
        foreach (var other in Others())
        {
            Network.Nodes["b"].Circuits.Send(other, 1);
            Network.Wire(other, "b").Loses = message =>
            {
                if (message is Hello)
                    pings.TryAdd(other, Network.Now);
                return false;
            };
        }
        Network.Pass(Ms(400));
        return [.. pings.Values.Select(at => (at - back).TotalMilliseconds).Order()];
    }

    // Drops all traffic between b and the others, or restores it.
    private new void Cut(bool cut)
    {
        foreach (var other in Others())
            Network.Wire("b", other).Loses = Network.Wire(other, "b").Loses = _ => cut;
    }

    private static IEnumerable<string> Others() => Names.Where(name => name != "b");

    private bool IsClosed(string node) => Network.Nodes[node].Circuits.GetState(B) == CircuitState.Closed;

    private (CircuitState State, long Failures) StateAtA() =>
        (Network.Nodes["a"].Circuits.GetState(B), Network.Nodes["a"].Circuits.GetStats(B).Failures);
}
