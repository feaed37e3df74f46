using CretoAkka.Channels.Shutdown;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Restarts;

/// <summary>The member a stops with default settings, and goes on sending every 10 ms, as a leader does.</summary>
[Trait("Rule", "orderly-stop")]
public sealed class BusyStopTests : IDisposable
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly VirtualNetwork _network = new()
    {
        Seed = 1,
        Hocon = "creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1 } }",
    };

    private MessageTraits? _traits;
    private int _sent;

    public BusyStopTests()
    {
        foreach (var name in Names)
            _network.Start(name);
        foreach (var (from, to) in Names.SelectMany(from => Names.Select(to => (from, to))))
            _network.Wire(from, to).Latency = Ms(40);
        _network.Introduce();
        _network.Pass(Seconds(5), Send);
    }

    private VirtualNode A => _network.Nodes["a"];

    public void Dispose() => _network.Dispose();

    [Fact]
    public void A_link_that_never_becomes_empty_delays_the_stop_by_a_few_round_trips()
    {
        var sentBefore = _sent;

        Assert.InRange(Stop(), Ms(80), Ms(400));

        var received = _network.Nodes["b"].Received.Messages.Cast<int>();
        Assert.Equal(Enumerable.Range(0, sentBefore), received.Take(sentBefore));
    }

    [Fact]
    public void Calls_of_SendAsync_that_wait_for_room_are_part_of_the_backlog()
    {
        var calls = Enumerable.Range(0, 8000).Select(_ => A.Circuits.SendAsync("b", "burst").AsTask()).ToList();

        Stop();

        Assert.Equal(calls.Count, _network.Nodes["b"].Received.Messages.Count(message => message is "burst"));
    }

    [Fact]
    public void A_peer_that_has_ended_is_awaited_only_once_if_the_isolation_budget_keeps_its_circuit_closed()
    {
        _network.Nodes["b"].Kill();
        _network.Nodes["c"].Kill();

        Assert.InRange(Stop(), TimeSpan.Zero, Seconds(2.5));

        Assert.Contains(A.Circuits.GetPeers(), peer => A.Circuits.GetState(peer.Peer) == CircuitState.Closed);
    }

    [Fact]
    public void A_peer_with_a_closed_circuit_gets_its_messages_if_its_connection_returns_during_the_stop()
    {
        _network.Nodes["b"].Kill();
        _network.Pass(Seconds(1), Send);
        _network.Nodes["c"].Kill();
        _network.Pass(Ms(300), Send);
        A.Circuits.Send("c", "last");
        var done = BeginStop();
        _network.Pass(Ms(700), Send);

        var next = _network.Start("c");
        _network.PassUntil(() => done.Messages.Count > 0, Seconds(5), Send);

        Assert.Contains("last", next.Received.Messages);
    }

    [Fact]
    public void A_silent_peer_is_awaited_once_and_not_in_each_stage_even_if_its_messages_expire()
    {
        _traits = new() { Expiry = Ms(200) };
        A.Circuits.ForceClose("b");
        _network.Freeze("b");

        Assert.InRange(Stop(), Seconds(2), Seconds(2.5));
    }

    private void Send() => A.Circuits.Broadcast(_sent++, _traits);

    private RecordingRef BeginStop()
    {
        var done = new RecordingRef(A.System);
        A.Circuits.Supervisor.Tell(new ShutdownFlush.Begin(A.Circuits.Settings.Session.FlushTimeout), done);
        return done;
    }

    private TimeSpan Stop()
    {
        var (began, done) = (_network.Now, BeginStop());
        _network.PassUntil(() => done.Messages.Count > 0, Seconds(6), Send);
        return _network.Now - began;
    }
}
