using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Configuration;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Quorums;

/// <summary>What nodes with default settings tell their operators about a member that hangs.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class ExplanationTests : IDisposable
{
    private const string Three = "creto.quorum.members { a = 1, b = 1, c = 1 }";
    private const string Remedy = "creto.quorum.fault-model = crash";

    private readonly VirtualNetwork _network = new() { Seed = 1 };

    public void Dispose() => _network.Dispose();

    [Fact]
    public void Three_byzantine_members_get_one_warning_at_the_start_that_names_the_other_fault_model()
    {
        var node = _network.Start("a", hocon: Three);
        node.Circuits.SetMembership(5, ["a", "b", "d"]);

        Assert.Contains(Remedy, Assert.Single(node.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Three, true)]
    [InlineData("creto.quorum.members { a = 1, b = 1 }", true)]
    [InlineData("creto.instances.bulk.quorum.members { a = 1, b = 1, c = 1 }", true)]
    [InlineData($"{Three}\n{Remedy}", false)]
    [InlineData("creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }", false)]
    [InlineData("creto.quorum.members { a = 1 }", false)]
    public void The_check_of_a_file_warns_of_members_that_tolerate_no_fault(string text, bool warns) => Assert.Equal(
        warns ? [true] : [],
        Texts.Over(text).Warnings().Select(warning => warning.Sentence.Contains(Remedy, StringComparison.Ordinal)));

    [Fact]
    public void A_refused_trip_is_logged_once_for_each_episode_and_published_each_time()
    {
        var (a, c) = Members(Three);
        var refusals = new RecordingRef(a.System);
        a.System.EventStream.Subscribe(refusals, typeof(IsolationRefused));

        for (var episode = 1; episode <= 2; episode++)
        {
            c.IsPaused = true;
            _network.Pass(TimeSpan.FromSeconds(20));
            c.IsPaused = false;
            _network.PassUntil(() => !a.Circuits.GetStats("c").IsSuspected, TimeSpan.FromSeconds(60));

            Assert.Equal(episode, a.Warnings.Count(line => line.Contains("BudgetSpent", StringComparison.Ordinal)));
        }
        Assert.InRange(refusals.Messages.Count, 10, int.MaxValue);
        Assert.InRange(a.Warnings.Count, 3, 7);
    }

    [Theory]
    [InlineData("", CircuitState.Open)]
    [InlineData(Three, CircuitState.Closed)]
    public void A_frozen_peer_is_reported_as_silent_since_its_last_answer(string hocon, CircuitState state)
    {
        var (a, c) = Members(hocon);
        _network.Pass(TimeSpan.FromSeconds(3), () => Assert.Null(a.Circuits.FindPeer("c")!.SilentFor));

        c.IsPaused = true;
        _network.Pass(TimeSpan.FromSeconds(3));
        _network.Pass(TimeSpan.FromSeconds(24), () => Assert.NotNull(a.Circuits.FindPeer("c")!.SilentFor));

        Assert.Equal(state, a.Circuits.GetState("c"));
        Assert.InRange(a.Circuits.FindPeer("c")!.SilentFor!.Value.TotalSeconds, 27, 28.1);
        c.IsPaused = false;
        _network.PassUntil(() => a.Circuits.FindPeer("c")!.SilentFor is null, TimeSpan.FromSeconds(1));
    }

    [Theory]
    [InlineData("creto.circuit-breaker.failure-threshold = 10", true)]
    [InlineData("creto.session.min-timeout = 3s", false)]
    [InlineData("creto.circuit-breaker.peers.c.adaptive-timeout.min-timeout = 3s", false)]
    public void A_longer_timeout_allows_a_pause_and_a_higher_failure_threshold_does_not(string hocon, bool trips)
    {
        var (a, c) = Members(hocon);
        _network.Pass(TimeSpan.FromSeconds(5), () => a.Circuits.Send("c", 1));

        c.IsPaused = true;
        _network.Pass(TimeSpan.FromSeconds(2.5), () => a.Circuits.Send("c", 1));

        Assert.Equal(trips, a.Circuits.GetStats("c").Trips > 0);
    }

    private (VirtualNode A, VirtualNode C) Members(string hocon)
    {
        var nodes = Array.ConvertAll(["a", "b", "c"], name => _network.Start(name, hocon: hocon));
        _network.Introduce();
        _network.Pass(TimeSpan.FromSeconds(5));
        return (nodes[0], nodes[2]);
    }
}
