using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>Peers without a session get only substitutable messages, so one of those must probe them.</summary>
[Trait("Rule", "stand-ins")]
public sealed class SubstitutableProbeTests : TwoNodes
{
    private readonly RecordingRef _own;
    private readonly RecordingRef _standIn;
    private Action? _onRequest;
    private int _sent;

    public SubstitutableProbeTests()
    {
        Start("creto.circuit-breaker { timeout = 5s, adaptive-timeout.base-timeout = 1s }", nodes: "a");
        A.Circuits.AddPeer("b", _own = new(A.System, _ => _onRequest?.Invoke()));
        A.Circuits.AddPeer("c", _standIn = new(A.System));
        Trip("b");
    }

    [Fact]
    public void Beside_a_healthy_stand_in_a_peer_gets_rare_probes_until_a_success_is_reported()
    {
        SendFor(seconds: 9);
        Assert.Empty(_own.Messages);
        SendFor(seconds: 20);
        Assert.Equal(2, _own.Messages.Count);
        Assert.NotEqual(CircuitState.Closed, State);

        _onRequest = () => A.Circuits.RecordSuccess("b");
        SendFor(seconds: 15);

        Assert.Equal(CircuitState.Closed, State);
        AssertEachArrivedOnce();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Held_messages_probe_their_peers_when_all_have_tripped(bool isFirstDead)
    {
        _onRequest = isFirstDead ? () => A.Circuits.RecordFailure("b") : null;
        Trip("c");
        SendFor(seconds: 1);
        SendFor(seconds: 1, to: "c");

        Pass(15);

        AssertEachArrivedOnce();
        Assert.InRange(_own.Messages.Count, 1, isFirstDead ? 1 : _sent);
    }

    [Fact]
    public void A_peer_that_a_health_check_watches_gets_no_such_probe()
    {
        A.Circuits.SetHealthCheck("b", _ => throw new IOException());

        SendFor(seconds: 30);

        Assert.Empty(_own.Messages);
    }

    [Fact]
    public void Messages_and_Asks_outside_a_call_are_held_while_calls_may_still_probe_the_peer()
    {
        A.Circuits.DeclareTraits<int>(_ => new() { Substitutable = true });
        A.Circuits.ForceOpen("c");
        A.Circuits.Reset("b");
        for (var i = 0; i < 5 && A.Circuits.TryAcquire("b", out var permit); i++)
            A.Circuits.Complete(permit, Calls.Outcome.Failure);
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(10));

        _ = A.Circuits.GetActor("b").Ask<int>(1);
        Send(2, 1);

        Assert.Empty(_own.Messages);
        Assert.Equal((CircuitState.HalfOpen, 2), (State, A.Circuits.GetHeldMessages().Queued));
    }

    [Fact]
    public void A_held_message_probes_its_peer_although_an_older_message_waits_for_another_peer()
    {
        A.Circuits.ForceOpen("c");
        SendFor(seconds: 1, to: "c");
        Send(100, 1, new() { Substitutable = true });

        Network.PassUntil(() => _own.Messages.Count > 0, Seconds(15));

        Assert.Equal([100], _own.Messages);
    }

    [Fact]
    public void A_peer_that_was_removed_during_its_probe_does_not_stay_in_memory()
    {
        A.Circuits.ForceOpen("b");
        A.Circuits.ForceOpen("c");

        var first = ProbeAndRemove("d");
        ProbeAndRemove("e");
        GC.Collect();

        Assert.False(first.IsAlive);

        WeakReference ProbeAndRemove(string peer)
        {
            var target = new RecordingRef(A.System);
            A.Circuits.AddPeer(peer, target);
            Trip(peer);
            Network.Settle();
            A.Circuits.Send(peer, 1, new() { Substitutable = true });
            Network.PassUntil(() => target.Messages.Count > 0, Seconds(15));
            A.Circuits.RemovePeer(peer);
            return new(target);
        }
    }

    private void AssertEachArrivedOnce() =>
        Assert.Equal(Enumerable.Range(0, _sent), _own.Messages.Concat(_standIn.Messages).Cast<int>().Order());

    private void Trip(string peer)
    {
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure(peer);
    }

    private void SendFor(int seconds, string to = "b")
    {
        for (var i = 0; i < 10 * seconds; i++, Pass(0.1))
            A.Circuits.Send(to, _sent++, new() { Substitutable = true });
    }
}
