using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Peers;

namespace CretoAkka.Tests.Peers;

/// <summary>The table of node a, which has room for three peers.</summary>
[Trait("Rule", "peers")]
public sealed class PeerTableTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly PeerTable _table;

    public PeerTableTests() =>
        _table = _network.Start("a", hocon: "creto.circuit-breaker.max-peers = 3").Circuits.Parts.Peers;

    private IEnumerable<string> Names => _table.Gates.Select(gate => gate.Peer.Id.Value);

    public void Dispose() => _network.Dispose();

    [Fact]
    public void Peers_are_listed_by_name_and_found_by_their_actors_until_they_are_removed()
    {
        var (_, c, b) = (_table.Hold("d"), _table.Hold("c"), _table.Hold("b"));

        Assert.True(_table.Remove("c"));

        Assert.False(_table.Remove("c"));
        Assert.Equal(["b", "d"], Names);
        Assert.Equal((b, null), (_table.Actors.FindBy(b.Peer.Actor), _table.Actors.FindBy(c.Peer.Actor)));
    }

    [Fact]
    public void Only_a_new_peer_is_configured()
    {
        var gate = _table.Hold("b", settings => settings with { MaxConcurrentCalls = 1 });

        Assert.Same(gate, _table.Hold("b", settings => settings with { MaxConcurrentCalls = 2 }));
        Assert.Equal(1, gate.Peer.Settings.MaxConcurrentCalls);
    }

    [Fact]
    public void A_peek_adds_no_peer()
    {
        Assert.Equal(CircuitState.Closed, _table.Peek("b")?.Circuit.State);
        Assert.Empty(Names);
    }

    [Fact]
    public void A_full_table_evicts_an_idle_peer_for_the_application_but_not_for_an_inbound_name()
    {
        _table.Add("b");
        _table.GetOrAdd("c", PeerUse.Call);
        _table.Add("d");

        Assert.Null(_table.TryGetOrAdd("e", PeerUse.Inbound));
        _table.Add("e");

        Assert.Equal(["b", "d", "e"], Names);
        Assert.Throws<PeerLimitException>(() => _table.GetOrAdd("f", PeerUse.Call));
    }

    [Fact]
    public void A_peer_that_returns_gets_a_new_gate_with_its_old_circuit()
    {
        var before = _table.GetOrAdd("b", PeerUse.Call);
        while (before.Circuit.State == CircuitState.Closed)
            before.Outcomes.ReportFailure(startedAt: null);
        _table.Remove("b");

        var after = _table.GetOrAdd("b", PeerUse.Call);

        Assert.NotSame(before, after);
        Assert.Equal(CircuitState.Open, after.Circuit.State);
    }

    [Fact]
    public void A_reload_removes_and_adds_peers_and_keeps_the_gates_of_the_others()
    {
        Reload("b", "c", "d");
        var kept = _table.Known("c");

        Reload("c", "e", "f");

        Assert.Equal(["c", "e", "f"], Names);
        Assert.Same(kept, _table.Known("c"));
    }

    private void Reload(params string[] peers)
    {
        var settings = _table.Settings;
        var listed = peers.Select(peer => KeyValuePair.Create(new PeerId(peer), settings.Default));
        new SettingsUpdates(_table, new(NoLogger.Instance), new(NoLogger.Instance))
            .ReplaceSettings(settings with { Peers = settings.Peers.Clear().AddRange(listed) });
    }
}
