using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.KnownPeers;

[Trait("Rule", "resending")]
public sealed class PeerRestartedTests : TwoNodes
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_restart_is_announced_once_and_the_new_process_gets_what_the_handler_sends(bool trips)
    {
        Start();
        On<PeerRestarted>(restarted => A.Circuits.Send(restarted.Peer, "state"));
        for (var restarts = 1; restarts <= 2; restarts++)
        {
            B.Dispose();
            Pass(trips ? 5 : 0);
            Network.Start("b");
            Pass(10);

            Assert.Equal(["state"], B.Received.Messages);
            Assert.Equal(restarts, A.EventsOf<PeerRestarted>().Count);
        }
        Assert.Equal(trips, A.EventsOf<CircuitOpened>().Count > 0);
    }

    [Fact]
    public void The_first_contact_a_pause_and_a_cut_are_no_restart()
    {
        Start();
        B.IsPaused = true;
        Pass(5);
        B.IsPaused = false;
        Pass(10);
        CutUntilOpen();
        Cut(false);
        Pass(10);

        Assert.Equal((2, 0), (A.EventsOf<PeerRecovered>().Count, A.EventsOf<PeerRestarted>().Count));
    }

    [Fact]
    public void The_count_of_lost_messages_shows_the_whole_gap_when_the_peer_recovers()
    {
        Start("creto.circuit-breaker.fallback.grace-period = 1s");
        var lost = 0L;
        On<PeerRecovered>(recovered => lost = A.Circuits.FindPeer(recovered.Peer)!.LostMessages);
        CutUntilOpen();
        Send(0, 3000, Bulk);
        Pass(2);
        Cut(false);
        Drain();

        Assert.Equal((2000, 1000), (lost, Numbers.Count()));
    }

    private void On<T>(Action<T> handle) =>
        A.System.EventStream.Subscribe(new RecordingRef(A.System, published => handle((T)published)), typeof(T));
}
