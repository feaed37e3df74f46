namespace CretoAkka.Delivery.Tests;

[Trait("Decision", "D18")]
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
}
