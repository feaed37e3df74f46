using CretoAkka.Core.Circuits;
using CretoAkka.Quorums;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Quorums.QuorumProtocol;

namespace CretoAkka.Tests.Quorums;

/// <summary>
/// Four members, of which one may lie. Node a leads view 1. Each of the others needs the reports of the other two.
/// </summary>
[Trait("Decision", "D23")]
public sealed class PrimarySuspicionTests : FourMembersTest
{
    private readonly Dictionary<string, List<IEvent>> _events =
        Names.ToDictionary(name => name, _ => new List<IEvent>());

    [Fact]
    public void All_others_suspect_a_primary_that_hangs_until_it_is_back()
    {
        Start();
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

    [Fact]
    public void A_repeated_report_does_not_count_after_its_author_has_withdrawn_it()
    {
        Start();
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

    [Fact]
    public void A_report_that_is_not_repeated_lapses()
    {
        Start();
        Cut(true);
        Network.PassUntil(() => Network.Nodes["b"].Circuits.GetState(A) == CircuitState.Open, Ms(4000));
        Report("c", "b", "a");
        Network.Pass(PrimaryWatch.ReportLifetime);
        Report("d", "b", "a");
        Network.Pass(Ms(2000));
        Assert.Empty(_events["b"]);
    }

    [Fact]
    public void A_late_report_of_an_earlier_view_does_not_count_in_the_next()
    {
        Start();
        Network.Wire("c", "b").Delay = m => m is SessionProtocol.PrimaryReport ? Ms(6000) : Ms(5);
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => IsSuspectedBy("c"), KeepAlive + (T * 2));
        Assert.False(IsSuspectedBy("b"));
        Lead("d", 2);
        Network.Pass(Ms(10_000));
        Assert.Empty(_events["b"]);
        Assert.Equal([new PrimarySuspected(A, 1), new PrimarySuspicionEnded(A, 1)], _events["c"]);
    }

    [Fact]
    public void A_next_primary_that_hangs_already_is_suspected_at_once()
    {
        Start();
        Network.Nodes["a"].IsPaused = true;
        Network.PassUntil(() => Names.Skip(1).All(IsSuspectedBy), KeepAlive + (T * 2));
        Lead("a", 2);
        Network.Pass(Ms(20));
        Assert.All(Names.Skip(1), name => Assert.Equal(new PrimarySuspected(A, 2), _events[name][^1]));
    }

    [Fact]
    [Trait("Decision", "D24")]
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

    [Fact]
    public void Without_an_authenticator_there_is_no_advice_and_the_log_says_so_once()
    {
        Start(hasKeys: false);
        Network.Nodes["a"].IsPaused = true;
        Network.Pass(Ms(10_000));
        Assert.All(Names, name => Assert.Empty(_events[name]));
        Assert.Single(Network.Nodes["b"].Warnings, text => text.Contains("this node has no keys", StringComparison.Ordinal));
        Assert.Empty(Network.LogOf<SessionProtocol.PrimaryReport>("b"));
    }

    private void Start(bool hasKeys = true)
    {
        StartMembers(hasKeys, started: node => node.System.EventStream.Subscribe(
            new RecordingRef(node.System, e => Note(node.Name, (IEvent)e)), typeof(IEvent)));
        Lead("a", 1);
        Network.Pass(Ms(3000));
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

    private bool IsSuspectedBy(string node) => _events[node] is [.., PrimarySuspected];
}
