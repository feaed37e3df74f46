using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Connections;

[Trait("Rule", "failure-detection")]
public sealed class OwnConnectionTests : TwoNodes
{
    private const string Target = "/user/replica";

    private readonly Dictionary<(string From, string To), Pipe> _pipes = [];

    [Fact]
    public void When_the_second_of_two_connections_is_closed_the_first_carries_on()
    {
        Connect("ab");
        var second = new Pipe(new(1));
        A.Circuits.Connect("b", Target, second);
        Send(0, 5);
        Assert.True(A.Circuits.Disconnect("b", second));
        Send(5, 5);
        Run(0.2);

        Assert.Equal(Enumerable.Range(0, 10), Numbers);
    }

    [Fact]
    public void A_replaced_connection_that_was_closed_is_not_used_again()
    {
        Connect("ab");
        var second = new Pipe(new(1));
        A.Circuits.Connect("b", Target, second);
        Assert.False(A.Circuits.Disconnect("b", _pipes[("a", "b")]));
        A.Circuits.Disconnect("b", second);
        Send(0, 1);
        Run(1);

        Assert.Empty(Numbers);
    }

    [Fact]
    public void A_peer_behind_a_connection_relays_a_message()
    {
        Connect("abc");
        _pipes[("a", "b")].IsStalled = true;
        Run(3);
        A.Circuits.Relay("b", 7);
        Run(0.2);

        Assert.Equal([7], Numbers);
    }

    [Fact]
    public void The_end_of_the_last_connection_opens_the_circuit_within_250_ms_and_messages_wait()
    {
        Connect("ab");
        A.Circuits.Disconnect("b", _pipes[("a", "b")]);
        Send(0, 5);
        Run(0.2);
        Assert.Equal(TransitionCause.ConnectionLost, Assert.Single(A.EventsOf<CircuitOpened>()).Cause);

        A.Circuits.Connect("b", Target, _pipes[("a", "b")]);
        Run(0.3);
        Assert.Equal(CircuitState.Closed, State);
        Assert.Equal(Enumerable.Range(0, 5), Numbers);
    }

    [Fact]
    [Trait("Rule", "queues")]
    public void The_end_of_the_last_connection_gives_the_whole_grace_period()
    {
        Connect("ab");
        A.Circuits.Disconnect("b", _pipes[("a", "b")]);
        Send(0, 3000);
        Run(120);
        Assert.Equal(3000, Stats.Queued);

        Run(0.3);
        Assert.Equal(1000, Stats.Queued);
    }

    [Fact]
    public void A_connection_that_is_replaced_at_once_opens_nothing()
    {
        Connect("ab");
        A.Circuits.Disconnect("b", _pipes[("a", "b")]);
        Run(0.05);
        A.Circuits.Connect("b", Target, _pipes[("a", "b")]);
        Run(1);

        Assert.Empty(A.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void Connections_that_end_open_no_more_circuits_than_the_budget_allows()
    {
        Connect("abcd");
        A.Circuits.SetMembership(1, Network.Nodes.Keys.Select(name => (PeerId)name));
        A.Circuits.Disconnect("b", _pipes[("a", "b")]);
        A.Circuits.Disconnect("c", _pipes[("a", "c")]);
        Run(0.2);

        Assert.Single(A.EventsOf<CircuitOpened>());
        Assert.Equal(TransitionCause.ConnectionLost, Assert.Single(A.EventsOf<IsolationRefused>()).Cause);
    }

    [Fact]
    public void A_silent_connection_that_throws_when_asked_to_close_gives_way_to_the_earlier_one()
    {
        Connect("ab");
        A.Circuits.Connect("b", Target, new UnclosableConnection());
        Send(0, 5);
        _pipes[("b", "a")].IsStalled = true;
        Run(16);
        _pipes[("b", "a")].IsStalled = false;
        Run(3);

        Assert.Equal(Enumerable.Range(0, 5), Numbers);
        Assert.Empty(A.Errors);
    }

    private void Connect(string names)
    {
        foreach (var name in names)
            Network.Start($"{name}");
        foreach (var from in Network.Nodes.Keys)
        foreach (var to in Network.Nodes.Keys.Where(to => to != from))
            Network.Nodes[from].Circuits.Connect(to, Target, _pipes[(from, to)] = new(new(1)));
        Run(3);
    }

    private void Run(double seconds) => Pass(seconds, () =>
    {
        foreach (var ((from, to), pipe) in _pipes)
            pipe.Deliver(Network.Now, frame => Network.Nodes[to].Circuits.Receive(from, frame.Span));
    });

    private sealed class UnclosableConnection : IPeerConnection
    {
        public void Send(ReadOnlyMemory<byte> frame)
        {
            // Every frame is lost.
        }

        public void RequestClose() => throw new IOException("The socket is gone.");
    }
}
