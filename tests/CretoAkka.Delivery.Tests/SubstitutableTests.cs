namespace CretoAkka.Delivery.Tests;

[Trait("Decision", "D16")]
public sealed class SubstitutableTests : TwoNodes
{
    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    private IEnumerable<int> AtStandIn => Network.Nodes["c"].Received.Messages.OfType<int>().Order();

    [Fact]
    public void Messages_get_the_grace_period_of_their_peer_while_no_peer_is_healthy()
    {
        Start();
        CutUntilOpen();
        Send(0, 3000, AnyPeer);
        Pass(119);
        Assert.Equal(3000, A.Circuits.GetHeldMessages().Queued);

        Pass(2.1);
        Assert.Equal(1000, A.Circuits.GetHeldMessages().Queued);
    }

    [Fact]
    public void A_burst_reaches_a_healthy_stand_in_whole()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        for (var i = 0; i < 200; i++)
            Send(i * 100, 100, AnyPeer);
        Pass(5);

        Assert.Equal(Enumerable.Range(0, 20_000), AtStandIn);
    }

    [Fact]
    public void A_backlog_reaches_the_stand_in_whole_even_if_its_circuit_opens_without_grace()
    {
        Start(nodes: "abc");
        Network.Freeze("b");
        Send(0, 10_000, AnyPeer);
        var sent = Stats.Outstanding;
        A.Circuits.ForceOpen("b");
        A.Circuits.Send("b", "not substitutable");
        Pass(3);

        Assert.Equal(Enumerable.Range(sent, 10_000 - sent), AtStandIn);
    }

    [Fact]
    public void A_short_trip_of_the_stand_in_loses_nothing()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");
        Network.Freeze("c");
        for (var i = 0; i < 100; i++)
            Send(i * 100, 100, AnyPeer);
        Pass(4);
        Network.Freeze("c", false);
        Pass(8);

        Assert.Equal(Enumerable.Range(0, 10_000), AtStandIn);
    }

    [Fact]
    public void SendAsync_waits_at_the_limit_in_bytes_while_no_peer_is_healthy()
    {
        Start();
        A.Circuits.ForceOpen("b");
        var part = new byte[4_000_000];
        for (var i = 0; i < 30; i++)
        {
            _ = A.Circuits.SendAsync("b", part, AnyPeer).AsTask();
            Network.Settle();
        }

        Assert.Equal(16, A.Circuits.GetHeldMessages().Queued);
    }
}
