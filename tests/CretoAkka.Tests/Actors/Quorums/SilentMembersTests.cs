using CretoAkka.Budget;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Tests.Gates;

namespace CretoAkka.Tests.Quorums;

/// <summary>Whether this node considers itself isolated when n1, n2 and n3 fall silent. Uses no actors.</summary>
[Trait("Rule", "isolation-budget")]
public class SilentMembersTests
{
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(2);

    private readonly GateWorld _world = new();
    private readonly List<bool> _changes = [];
    private readonly LocalIsolation _isolation;

    public SilentMembersTests() => _isolation = new(() => _world.Gates, Window, _changes.Add);

    [Fact]
    public void A_node_suspects_itself_from_when_more_members_are_silent_than_may_be_faulty_until_a_quorum_answers()
    {
        Ask("n1");
        _world.Time.Advance(Window);
        Ask("n2");
        Assert.False(Check());
        _world.Time.Advance(Window);
        Assert.True(Check());
        Assert.True(Check());
        _world.Time.Advance(Window);
        Hear("n1");
        Assert.True(Check());
        Hear("n2");
        Assert.False(Check());

        Assert.Equal([true, false], _changes);
    }

    [Fact]
    public void Circuits_that_opened_while_this_node_was_cut_off_may_probe_at_once()
    {
        _world.Fail("n3");
        _world.Time.Advance(Window);
        Ask("n1");
        Ask("n2");
        _world.Time.Advance(TimeSpan.FromSeconds(1));
        _world.Fail("n1");
        _world.Time.Advance(Window - TimeSpan.FromSeconds(1));
        Assert.True(Check());
        Hear("n1");
        Hear("n2");
        Assert.False(Check());
        _isolation.Reconsider();

        Assert.Equal(
            [CircuitState.HalfOpen, CircuitState.Closed, CircuitState.Open],
            _world.Gates.Select(gate => gate.Circuit.State));
    }

    [Fact]
    public void Silence_begins_with_the_first_request_and_ends_with_an_answer_or_when_it_is_forgotten()
    {
        var liveness = new PeerLiveness();
        Assert.Equal((null, null, null), (liveness.SilentSince, liveness.LastAckAt, liveness.TrippedAt));
        liveness.OnRequestSent(TimeSpan.Zero);
        liveness.OnRequestSent(Window);
        Assert.Equal(TimeSpan.Zero, liveness.SilentSince);
        liveness.OnAck(2 * Window);
        Assert.Equal((null, 2 * Window), (liveness.SilentSince, liveness.LastAckAt));
        liveness.OnRequestSent(3 * Window);
        liveness.Forget();
        Assert.Null(liveness.SilentSince);
    }

    [Fact]
    public void While_this_node_suspects_itself_no_circuit_opens_by_itself()
    {
        var budget = new SharedBudget(
            new IsolationPolicy(null, Window), _ => null, _isolation);
        budget.Declare(GateWorld.Members);
        Ask("n1");
        Ask("n2");
        _world.Time.Advance(Window);

        var now = _world["n1"].Now;
        Assert.Equal(IsolationRefusal.LocalIsolation, budget.TryAcquire(new("n1", IsolationRank.Open), now));
        Assert.Equal(IsolationRefusal.None, budget.TryAcquire(new("n1", IsolationRank.ForcedOpen), now));
        Assert.Equal(1, budget.Refusals);
    }

    [Fact]
    public void An_epoch_with_fewer_members_readmits_peers_that_do_not_fit_and_forgets_those_that_left()
    {
        var world = new GateWorld(hasBudget: true);
        world.Fail("n1");
        Assert.Equal(IsolationRefusal.None, world.Budget!.TryAcquire(new("gone", IsolationRank.Open), default));
        var members = new Dictionary<string, long> { ["n0"] = 1, ["n1"] = 1, ["gone"] = 1 };
        world.Budget.Declare(new Membership(2, "n0", members, FaultModel.Byzantine));

        Assert.Empty(world.Budget.Now.Holders);
        Assert.Equal((CircuitState.Closed, 1L), (world["n1"].Circuit.State, world.Budget.Evictions));
    }

    private bool Check() => _isolation.Check(GateWorld.Members, _world["n1"].Now);

    private void Ask(string peer) => _world[peer].Peer.Liveness.OnRequestSent(_world[peer].Now);

    private void Hear(string peer) => _world[peer].Peer.Liveness.OnAck(_world[peer].Now);
}
