using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Quorums;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Tests.Quorums;

/// <summary>
/// Four members, one of which may be Byzantine. Node a leads view 1. Each backup needs the reports of the other two.
/// </summary>
[Trait("Rule", "advice")]
public sealed class PrimarySuspicionTests : FourMembersTest
{
    private readonly Dictionary<string, List<IEvent>> _events =
        Names.ToDictionary(name => name, _ => new List<IEvent>());

    [Theory]
    [InlineData(true, FaultModel.Byzantine)]
    [InlineData(false, FaultModel.Crash)]
    public void All_others_suspect_a_primary_that_hangs_until_it_is_back(bool hasKeys, FaultModel model)
    {
        Start(hasKeys, model);
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => Names.Skip(1).All(IsSuspectedBy), KeepAlive + (T * 2));
        Network.Pass(Ms(10_000));
        Assert.All(Names.Skip(1), name => Assert.Equal([new PrimarySuspected(A, 1)], _events[name]));

        Network.Nodes["a"].IsPaused = false;
        Network.PassUntil(() => !Names.Skip(1).Any(IsSuspectedBy), OpenTimeout + KeepAlive);
        Assert.All(Names.Skip(1), name => Assert.Equal(new PrimarySuspicionEnded(A, 1), _events[name][^1]));
        Assert.All(Network.Nodes.Values, node => Assert.Empty(node.Errors));
    }

    [Fact]
    public void A_primary_that_the_budget_protects_from_isolation_is_suspected_too()
    {
        Start();
        Network.Nodes["b"].Circuits.ForceOpen("d");
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => IsSuspectedBy("b"), KeepAlive + (T * 2));
        Assert.Equal(CircuitState.Closed, Network.Nodes["b"].Circuits.GetState(A));
    }

    [Fact]
    public void A_primary_that_only_one_node_cannot_reach_is_suspected_by_nobody_even_if_another_lies()
    {
        Start();
        Cut(true);
        Network.Pass(Ms(10_000), () => Report("d", "b", "a"));
        Assert.NotEqual(CircuitState.Closed, Network.Nodes["b"].Circuits.GetState(A));
        Assert.All(Names, name => Assert.Empty(_events[name]));

        Report("c", "b", "a");
        Network.Pass(Ms(20));
        Assert.True(IsSuspectedBy("b"));
    }

    [Fact]
    public void A_primary_that_operators_hold_open_is_not_suspected()
    {
        Start();
        foreach (var name in Names.Skip(1))
            Network.Nodes[name].Circuits.ForceOpen(A, overrideBudget: true);
        Network.Pass(Ms(3000));
        Assert.All(Names, name => Assert.Empty(_events[name]));
    }

    [Theory]
    [InlineData(true, FaultModel.Byzantine)]
    [InlineData(false, FaultModel.Crash)]
    public void A_repeated_report_does_not_count_after_its_author_has_withdrawn_it(bool hasKeys, FaultModel model)
    {
        Start(hasKeys, model);
        Cut(true);
        Network.PassUntil(() => Network.Nodes["b"].Circuits.GetState(A) == CircuitState.Open, Ms(4000));
        Report("c", "b", "a");
        Network.Pass(Ms(20));
        var copy = Network.LogOf<SessionProtocol.PrimaryReport>("c")[^1].What;
        Report("c", "b");
        Network.Pass(Ms(20));

        Network.Send("c", "b", copy, Network.Nodes["c"].Circuits.GetActor("b"));
        Report("d", "b", "a");
        Network.Pass(Ms(20));
        Assert.Empty(_events["b"]);
        Report("c", "b", "a");
        Network.Pass(Ms(20));
        Assert.True(IsSuspectedBy("b"));
    }

    [Theory]
    [InlineData(true, FaultModel.Byzantine)]
    [InlineData(false, FaultModel.Crash)]
    public void A_report_that_is_not_repeated_lapses(bool hasKeys, FaultModel model)
    {
        Start(hasKeys, model);
        Cut(true);
        Network.PassUntil(() => Network.Nodes["b"].Circuits.GetState(A) == CircuitState.Open, Ms(4000));
        Report("c", "b", "a");
        Network.Pass(PrimaryWatch.ReportLifetime);
        Report("d", "b", "a");
        Network.Pass(Ms(2000));
        Assert.Empty(_events["b"]);
    }

    [Theory]
    [InlineData(true, FaultModel.Byzantine)]
    [InlineData(false, FaultModel.Crash)]
    public void A_late_report_of_an_earlier_view_does_not_count_in_the_next(bool hasKeys, FaultModel model)
    {
        Start(hasKeys, model);
        Network.Wire("c", "b").Delay = m => m is SessionProtocol.PrimaryReport ? Ms(6000) : Ms(5);
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => IsSuspectedBy("c"), KeepAlive + (T * 2));
        Assert.False(IsSuspectedBy("b"));
        Lead("d", 2);
        Network.Pass(Ms(10_000));
        Assert.Empty(_events["b"]);
        Assert.Equal([new PrimarySuspected(A, 1), new PrimarySuspicionEnded(A, 1)], _events["c"]);
    }

    [Theory]
    [InlineData(true, FaultModel.Byzantine)]
    [InlineData(false, FaultModel.Crash)]
    public void A_next_primary_that_hangs_already_is_suspected_at_once(bool hasKeys, FaultModel model)
    {
        Start(hasKeys, model);
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => Names.Skip(1).All(IsSuspectedBy), KeepAlive + (T * 2));
        Lead("a", 2);
        Network.Pass(Ms(20));
        Assert.All(Names.Skip(1), name => Assert.Equal(new PrimarySuspected(A, 2), _events[name][^1]));
    }

    [Fact]
    [Trait("Rule", "advice")]
    public void However_often_a_member_reports_ten_reports_a_second_count_and_its_latest_is_among_them()
    {
        Start();
        Cut(true);
        Network.PassUntil(() => Network.Nodes["b"].Circuits.GetState(A) == CircuitState.Open, Ms(4000));
        Report("c", "b", "a");
        Network.Pass(Ms(1000), () =>
        {
            Report("d", "b", "a");
            Report("d", "b");
        });
        Assert.InRange(_events["b"].Count, 1, 15);

        Network.Pass(Ms(500));
        Assert.False(IsSuspectedBy("b"));
        for (var i = 0; i < 20; i++)
            Report("d", "b", i % 2 == 0 ? [] : ["a"]);
        Network.Pass(Ms(150));
        Assert.True(IsSuspectedBy("b"));
    }

    [Theory]
    [InlineData(false, FaultModel.Crash, "its own", true)]
    [InlineData(false, FaultModel.Crash, "unknown", false)]
    [InlineData(false, FaultModel.Crash, "another member's", false)]
    [InlineData(false, FaultModel.Byzantine, "its own", false)]
    [InlineData(true, FaultModel.Crash, "its own", false)]
    public void An_unproven_report_counts_only_without_keys_under_crash_and_in_its_authors_session(
        bool hasKeys, FaultModel model, string session, bool counts)
    {
        Start(hasKeys, model);
        Cut(true);
        Network.PassUntil(() => Network.Nodes["b"].Circuits.GetState(A) == CircuitState.Open, Ms(4000));

        foreach (var (author, other) in new[] { ("c", "d"), ("d", "c") })
        {
            Assert.False(IsSuspectedBy("b")); // Two of four are not a quorum.
            TellUnproven(author, session == "unknown" ? 1 : NonceOf(session == "its own" ? author : other));
        }

        Assert.Equal(counts, IsSuspectedBy("b"));
    }

    [Fact]
    [Trait("Rule", "advice")]
    public void Without_keys_only_the_primary_is_reported()
    {
        Start(hasKeys: false, FaultModel.Crash);
        Network.Nodes["d"].IsPaused = true;
        Network.Pass(Ms(5000));
        Assert.Empty(Network.LogOf<SessionProtocol.PrimaryReport>("b"));

        Lead("d", 2);
        Network.PassUntil(() => IsSuspectedBy("b"), Ms(100));

        Assert.All(Network.LogOf<SessionProtocol.PrimaryReport>("b"), report => Assert.Empty(report.What.Failing));
        Assert.DoesNotContain(Network.Nodes["b"].Warnings, text => text.Contains("no keys", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_an_authenticator_there_is_no_advice_and_the_log_says_so_once()
    {
        Start(hasKeys: false);
        Network.Nodes["a"].IsPaused = true;
        Network.Pass(Ms(10_000));
        Assert.All(Names, name => Assert.Empty(_events[name]));
        Assert.Single(
            Network.Nodes["b"].Warnings, text => text.Contains("this node has no keys", StringComparison.Ordinal));
        Assert.Empty(Network.LogOf<SessionProtocol.PrimaryReport>("b"));
    }

    [Theory]
    [InlineData("b", 1, 1)]
    [InlineData("b", 0, 1)]
    [InlineData("a", 0, 1)]
    [InlineData("a", 1, 0)]
    public void A_view_that_does_not_grow_gets_one_warning_unless_the_call_is_repeated(
        string primary, long view, int warnings)
    {
        Start();

        Lead(primary, view);
        Lead(primary, view);
        Network.Settle();

        Assert.Equal(warnings, WarningsOf("c", "SetPrimary"));
    }

    [Fact]
    public void A_dead_member_gets_advice_in_each_of_its_turns_and_one_warning_for_each_outage()
    {
        Start();
        var view = 1;
        for (var outage = 1; outage <= 2; outage++)
        {
            Network.Nodes["a"].IsPaused = true;
            Network.PassUntil(() => IsSuspectedBy("b"), KeepAlive + (T * 2));
            _events["b"].Clear();
            for (var turn = 0; turn < 10; turn++)
            {
                Lead(turn % 2 == 0 ? "c" : "a", ++view);
                Network.Pass(Ms(200));
            }

            Assert.Equal(5, _events["b"].OfType<PrimarySuspected>().Count());
            Assert.Equal(outage, WarningsOf("b", "seems to have failed"));
            Network.Nodes["a"].IsPaused = false;
            Network.Pass(OpenTimeout + KeepAlive);
        }
    }

    [Theory]
    [InlineData(FaultModel.Byzantine, true, true)]
    [InlineData(FaultModel.Byzantine, false, false)]
    [InlineData(FaultModel.Crash, true, false)]
    public void A_new_process_believes_more_than_f_Byzantine_members_about_a_primary_that_it_has_never_heard(
        FaultModel model, bool doBothReport, bool isAdvised)
    {
        StartMembers(hasKeys: true, model: model);
        Network.Pass(Ms(3000));
        Network.Nodes["b"].Kill();
        foreach (var node in doBothReport ? "bcd" : "bc")
            Network.Wire("a", $"{node}").IsCut = true;
        Network.Pass(KeepAlive + (T * 2));
        var restarted = Network.Start("b", hocon: $"creto.quorum.fault-model = {model.ToString().ToLowerInvariant()}");
        restarted.Circuits.SetMembership(1, Names.Select(name => (PeerId)name));
        Network.Introduce();
        Lead("a", 1);

        Network.Pass(Ms(4000));

        Assert.Equal(CircuitState.Closed, restarted.Circuits.GetState(A));
        Assert.Equal(isAdvised, restarted.EventsOf<PrimarySuspected>().Count > 0);
    }

    private void Start(bool hasKeys = true, FaultModel model = FaultModel.Byzantine)
    {
        StartMembers(hasKeys, model: model, started: node => node.System.EventStream.Subscribe(
            new RecordingRef(node.System, e => Note(node.Name, (IEvent)e)), typeof(IEvent)));
        Lead("a", 1);
        Network.Pass(Ms(3000));
    }

    private ulong NonceOf(string author) => Network.Log.Where(entry => (entry.Node, entry.To) == (author, "b"))
        .Select(entry => entry.What).OfType<SessionProtocol.Hello>().Last().Nonce;

    private void TellUnproven(string author, ulong nonce)
    {
        var report = new SessionProtocol.PrimaryReport(author, nonce, Number: 1, "a", View: 1, IsWithdrawn: false);
        Network.Send(author, "b", report, Network.Nodes[author].Circuits.GetActor("b"));
        Network.Pass(Ms(20));
    }

    private void Lead(string primary, long view)
    {
        foreach (var node in Network.Nodes.Values)
            node.Circuits.SetPrimary(primary, view);
    }

    private void Note(string node, IEvent e)
    {
        if (e is PrimarySuspected or PrimarySuspicionEnded)
            _events[node].Add(e);
    }

    private int WarningsOf(string node, string text) =>
        Network.Nodes[node].Warnings.Count(line => line.Contains(text, StringComparison.Ordinal));

    private bool IsSuspectedBy(string node) => _events[node] is [.., PrimarySuspected];
}
