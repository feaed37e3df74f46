using Akka.Actor;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Restarts;

/// <summary>Another process greets node a from the address of b, while a's connection to b stays open.</summary>
public sealed class VanishedProcessTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };

    public VanishedProcessTests()
    {
        _network.Start("a");
        _network.Start("b");
        _network.Introduce();
        _network.Pass(Seconds(3));
    }

    private IEnumerable<TimeSpan> Drops =>
        _network.LogOf<VirtualTransport.ConnectionDropped>("a").Select(drop => drop.At);

    public void Dispose() => _network.Dispose();

    [Fact]
    public void Each_time_the_connection_is_dropped_once_if_the_old_process_does_not_answer_for_three_seconds()
    {
        for (var before = 0; before < 2; before++)
        {
            _network.Wire("a", "b").IsCut = true;
            _network.Pass(Seconds(20));
            Assert.Equal(before, Drops.Count());

            var restartedAt = Restart();
            _network.Pass(Seconds(20));

            Assert.InRange(Assert.Single(Drops.Skip(before)) - restartedAt, Seconds(3), Seconds(3.1));
            _network.Wire("a", "b").IsCut = false;
            _network.Pass(Seconds(20));
        }
    }

    [Fact]
    public void A_restart_that_the_connection_survives_drops_nothing()
    {
        Restart();
        _network.Pass(Seconds(20));

        Assert.Empty(Drops);
    }

    [Fact]
    public void A_connection_that_has_ended_is_not_checked()
    {
        _network.Nodes["b"].Kill();
        _network.Pass(Seconds(1));
        _network.Wire("a", "b").IsCut = true;

        Restart();
        _network.Pass(Seconds(20));

        Assert.Empty(Drops);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_check_ends_with_its_connection_or_when_the_peer_moves(bool moves)
    {
        var a = _network.Nodes["a"].Circuits;
        _network.Nodes["b"].IsPaused = true;
        _network.Pass(Seconds(1), GreetAsCopy);

        if (moves)
            a.UpdatePeer("b", VirtualNode.AddressOf("c"));
        else
            a.Find("b")!.Peer.Actor.Tell(new ChannelProtocol.AssociationChanged(IsConnected: false));
        _network.Pass(Seconds(20));

        Assert.Empty(Drops);
    }

    [Fact]
    public void An_idle_peer_is_asked_before_it_loses_its_connection_to_a_copy()
    {
        foreach (var name in new[] { "a", "b" })
            _network.Start(name, hocon: "creto.session.keep-alive = 1h");
        _network.Introduce();
        _network.Pass(Seconds(3));

        _network.Pass(Seconds(20), GreetAsCopy);

        Assert.Empty(Drops);
    }

    [Fact]
    public void The_old_process_keeps_its_connection_beside_another_one_for_as_long_as_it_answers()
    {
        _network.Wire("b", "a").Loses = message => message is Hello;
        for (var before = 0; before < 2; before++)
        {
            _network.Nodes["b"].IsPaused = false;
            _network.Pass(Seconds(20), GreetAsCopy);
            Assert.Equal(before, Drops.Count());

            var silentAt = _network.Now;
            _network.Nodes["b"].IsPaused = true;
            _network.Pass(Seconds(20), GreetAsCopy);

            Assert.InRange(Assert.Single(Drops.Skip(before)) - silentAt, Seconds(3), Seconds(4));
        }
    }

    [Fact]
    public void A_peer_that_still_greets_keeps_its_connection_although_its_answers_are_late()
    {
        _network.Wire("a", "b").IsFrozen = true;

        _network.Pass(Seconds(20), GreetAsCopy);

        Assert.Empty(Drops);
    }

    [Fact]
    public void A_pause_of_this_node_does_not_count_against_the_old_process()
    {
        _network.Nodes["b"].IsPaused = true;
        _network.Pass(Seconds(1), GreetAsCopy);
        _network.Nodes["a"].IsPaused = true;
        _network.Pass(Seconds(20));

        _network.Nodes["a"].IsPaused = _network.Nodes["b"].IsPaused = false;
        _network.Pass(Seconds(20));

        Assert.Empty(Drops);
    }

    private TimeSpan Restart()
    {
        _network.Start("b").Circuits.AddPeer("a", VirtualNode.AddressOf("a"));
        return _network.Now;
    }

    private void GreetAsCopy()
    {
        if (_network.Now.Milliseconds % 500 == 0)
            _network.Tell("a", new Hello("b", Nonce: 7, Incarnation: 7, Ping: 1, WireVersion, WireVersion));
    }
}
