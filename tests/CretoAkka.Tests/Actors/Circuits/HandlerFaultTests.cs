using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Circuits;

/// <summary>An exception inside a circuit leaves its state, timers and queue unchanged.</summary>
[Trait("Rule", "queues")]
public sealed class HandlerFaultTests : VirtualNetworkTest
{
    [Fact]
    public void A_transport_that_throws_loses_no_message()
    {
        var (a, b) = Joined();
        Network.Pass(Ms(500));
        Network.Wire("a", "b").Loses = _ => throw new InvalidOperationException("The connection is broken.");
        for (var i = 0; i < 100; i++)
            a.Circuits.Send(B, i);
        Network.Pass(Ms(200));
        Assert.NotEmpty(a.Errors);
        Assert.Equal(100, a.Circuits.GetMessages(B).Ledger.Pending);

        Network.Wire("a", "b").Loses = _ => false;
        Network.Pass(Ms(3000));
        Assert.Equal(Enumerable.Range(0, 100), b.Received.Messages.Cast<int>().Order());
        Assert.Equal((100L, CircuitState.Closed),
            (a.Circuits.GetMessages(B).Ledger.Delivered, a.Circuits.GetState(B)));
    }

    [Fact]
    public void A_transport_that_goes_on_throwing_opens_the_circuit_and_it_half_opens_and_closes_on_time()
    {
        var (a, b) = Joined();
        Network.Wire("a", "b").Loses = _ => throw new InvalidOperationException("The connection is broken.");
        var failedAt = Network.Now;
        Network.Pass(2 * T + KeepAlive, () => a.Circuits.Send(B, 1));
        var opened = Assert.Single(Network.LogOf<CircuitOpened>("a")).At;
        Assert.InRange(opened - failedAt, T, 2 * T + KeepAlive);

        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.HalfOpen, OpenTimeout);
        Assert.Equal(opened + OpenTimeout, Assert.Single(Network.LogOf<CircuitHalfOpened>("a")).At);
        Network.Wire("a", "b").Loses = _ => false;
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Closed, 2 * OpenTimeout);
        Network.Pass(Ms(2000));

        var ledger = a.Circuits.GetMessages(B).Ledger;
        Assert.Equal((ledger.Accepted, 0L, true), (ledger.Delivered, ledger.Pending, ledger.Balances));
        Assert.Equal(ledger.Accepted, b.Received.Messages.Count);
    }

    [Fact]
    public void A_plain_transport_that_throws_loses_the_message_in_hand_and_no_other()
    {
        var (a, b) = Network.Pair(Peer with { Session = false });
        Network.Wire("a", "b").Loses = _ => throw new InvalidOperationException("The connection is broken.");
        a.Circuits.Send(B, 1);
        Network.Pass(Ms(100));
        Network.Wire("a", "b").Loses = _ => false;
        a.Circuits.Send(B, 2);
        Network.Pass(Ms(100));

        Assert.Equal([2], b.Received.Messages);
        Assert.True(a.Circuits.GetMessages(B).Ledger is { Balances: true, Pending: 0, Accepted: 2 });
        Assert.Equal(CircuitState.Closed, a.Circuits.GetState(B));
    }

    [Fact]
    public void A_resolution_that_throws_changes_no_state_and_moves_no_timer()
    {
        var (a, _) = Network.Pair(Peer with { Session = false });
        Network.Wire("a", "b").ResolveThrows = true;
        for (var i = 0; i < 3; i++)
            a.Circuits.RecordFailure(B);
        Network.Pass(Ms(1000));
        a.Circuits.Send(B, 1);
        Network.Pass(OpenTimeout);
        Assert.Single(Network.LogOf<CircuitHalfOpened>("a"));
        Assert.NotEmpty(a.Errors);
        Assert.Equal(1, a.Circuits.GetMessages(B).Queued);

        Network.Wire("a", "b").ResolveThrows = false;
        a.Circuits.Send(B, 2);
        Network.Pass(2 * OpenTimeout);
        Assert.Equal(CircuitState.Closed, a.Circuits.GetState(B));
        Assert.Equal(2, a.Circuits.GetMessages(B).Ledger.Delivered);
    }

    [Fact]
    public async Task A_classifier_that_throws_gives_its_probe_back_and_the_session_closes_the_circuit()
    {
        // The session takes two permits at once.
        var (a, _) = Joined(Peer with { Circuit = Peer.Circuit with { HalfOpenMaxCalls = 3 } });
        CutUntilOpen(a);
        a.Circuits.Send(B, 1);
        Network.Wire("a", "b").Loses = IsData;
        Network.Wire("b", "a").Loses = static _ => false;
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.HalfOpen, OpenTimeout);
        var options = new CallOptions { ClassifyException = _ => throw new NotSupportedException("mine") };
        await Assert.ThrowsAsync<NotSupportedException>(async () =>
            await a.Circuits.ExecuteAsync(B, static ValueTask (_) => throw new FormatException("x"), default, options));
        Assert.Equal((CircuitState.HalfOpen, 1L), (a.Circuits.GetState(B), a.Circuits.GetMessages(B).Ledger.Pending));

        Network.Wire("a", "b").Loses = static _ => false;
        Network.PassUntil(() => a.Circuits.GetState(B) == CircuitState.Closed, 2 * OpenTimeout);
        Network.Pass(Ms(500));
        Assert.Equal(1, a.Circuits.GetMessages(B).Ledger.Delivered);
    }
}
