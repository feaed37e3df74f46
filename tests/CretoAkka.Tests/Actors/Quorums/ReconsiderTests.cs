using CretoAkka.Budget;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Quorums;

/// <summary>Gates without actors: node a, with b, c and d as its peers.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class ReconsiderTests
{
    private static readonly PeerId[] Peers = ["b", "c", "d"];
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(2);

    private readonly ManualTime _time = new(TimeSpan.Zero);
    private readonly NodeClock _clock;
    private readonly CircuitGate[] _gates;
    private readonly LocalIsolation _isolation;

    private readonly Membership _members = new(
        1, "a", new Dictionary<string, long> { ["a"] = 1, ["b"] = 1, ["c"] = 1, ["d"] = 1 }, FaultModel.Byzantine);

    public ReconsiderTests()
    {
        _clock = new(_time);
        var settings = TestSettings.Peer with
        {
            Circuit = TestSettings.Peer.Circuit with { FailureThreshold = 1, OpenTimeout = TimeSpan.FromMinutes(5) },
        };
        _gates = [.. Peers.Select(peer => new CircuitGate(peer, settings, _clock, null))];
        _isolation = new(() => _gates, Window, static _ => { });
    }

    [Fact]
    public void A_circuit_that_opened_in_an_isolation_may_probe_when_it_ends()
    {
        Isolate();
        _gates[0].Outcomes.ReportFailure(null);
        End();

        _isolation.Reconsider();

        Assert.True(MayProbe(_gates[0]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_circuit_that_opened_in_an_isolation_may_probe_though_the_next_isolation_has_begun(bool hasEnded)
    {
        Isolate();
        _gates[0].Outcomes.ReportFailure(null);
        End();
        Isolate(); // The supervisor has not yet handled the end of the first isolation.
        if (hasEnded)
            End();

        _isolation.Reconsider();

        Assert.True(MayProbe(_gates[0]));
    }

    [Fact]
    public void A_circuit_that_opened_before_the_isolation_waits_for_its_time()
    {
        _gates[0].Outcomes.ReportFailure(null);
        _time.Advance(Window * 2);
        Isolate();
        End();

        _isolation.Reconsider();

        Assert.False(MayProbe(_gates[0]));
    }

    private bool MayProbe(CircuitGate gate) => gate.TryAdmitProbe(_clock.Now, TimeSpan.FromSeconds(1), out _);

    private void Isolate()
    {
        foreach (var gate in _gates.Skip(1))
            gate.Peer.Liveness.OnRequestSent(_clock.Now);
        _time.Advance(Window * 2);
        Assert.True(_isolation.Check(_members, _clock.Now));
    }

    private void End()
    {
        foreach (var gate in _gates.Skip(1))
            gate.Peer.Liveness.OnAck(_clock.Now);
        Assert.False(_isolation.Check(_members, _clock.Now));
    }
}
