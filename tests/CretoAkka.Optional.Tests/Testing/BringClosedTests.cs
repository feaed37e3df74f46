using Akka.Actor;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Testing.Tests;

public sealed class BringClosedTests
{
    private static readonly PeerId Peer = "node-2";

    [Theory]
    [InlineData(0, 1, 50)]
    [InlineData(0, 200, 450)]
    [InlineData(1_000, 200, 400)]
    [InlineData(2, 3, 1_550)]
    public void Closing_a_circuit_delivers_its_waiting_messages(int drainRate, int messages, int maxMilliseconds)
    {
        using var system = Start(drainRate);
        var time = VirtualCircuits.Of(system);
        var received = new RecordingRef(system);
        time.Circuits.AddPeer(Peer, received);
        time.Bring(Peer, CircuitState.Open);
        for (var i = 0; i < messages; i++)
            time.Circuits.Send(Peer, i);

        var passed = TimeToClose(time);

        Assert.Equal(Enumerable.Range(0, messages), received.Messages.Cast<int>());
        Assert.InRange(passed, Ms(1), Ms(maxMilliseconds));
    }

    [Fact]
    public void Closing_a_circuit_passes_no_time_if_no_message_waits()
    {
        using var system = Start(drainRate: 0);
        var time = VirtualCircuits.Of(system);
        Assert.Equal(TimeSpan.Zero, TimeToClose(time));

        time.Circuits.AddPeer(Peer, new RecordingRef(system));
        time.Bring(Peer, CircuitState.Open);

        Assert.Equal(TimeSpan.Zero, TimeToClose(time));
    }

    [Fact]
    public void Closing_a_circuit_does_not_wait_for_messages_that_cannot_leave()
    {
        using var system = Start(drainRate: 0);
        var time = VirtualCircuits.Of(system);
        time.Circuits.Connect(Peer, "/user/replica", new SilentConnection());
        time.Bring(Peer, CircuitState.Open);
        time.Circuits.Send(Peer, "vote");

        Assert.Equal(Ms(50), TimeToClose(time));
        Assert.Equal(1, time.Circuits.GetMessages(Peer).Queued);
    }

    private static ActorSystem Start(int drainRate) => ActorSystem.Create(
        "test", VirtualCircuits.Setup(hocon: $"creto.circuit-breaker.fallback.drain-rate = {drainRate}"));

    private static TimeSpan TimeToClose(VirtualCircuits time)
    {
        time.Settle();
        var before = time.Time.GetUtcNow();
        time.Bring(Peer, CircuitState.Closed);
        return time.Time.GetUtcNow() - before;
    }

    private sealed class SilentConnection : IPeerConnection
    {
        public void Send(ReadOnlyMemory<byte> frame)
        {
            // The peer never answers, so no session begins.
        }
    }
}
