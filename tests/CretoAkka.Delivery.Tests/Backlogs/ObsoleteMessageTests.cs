using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class ObsoleteMessageTests : TwoNodes
{
    private const int Votes = 3000;

    [Fact]
    public void A_watermark_that_advances_20_ms_after_PeerRecovered_stops_nothing()
    {
        VoteDuringACut();
        Cut(false);
        Network.PassUntil(() => A.EventsOf<PeerRecovered>().Count > 0, Seconds(10));
        Pass(0.02);

        A.Circuits.AdvanceWatermark("slot", Votes);
        Drain();

        Assert.Equal(Enumerable.Range(1, Votes), Numbers);
    }

    [Fact]
    public void A_watermark_that_advances_during_the_outage_spares_the_peer_the_backlog()
    {
        VoteDuringACut();

        A.Circuits.AdvanceWatermark("slot", Votes - 1);
        Pass(1);
        Cut(false);
        Drain();

        Assert.Equal([Votes], Numbers);
    }

    [Fact]
    public void A_short_backlog_has_arrived_before_PeerRecovered_is_published()
    {
        Start();
        B.IsPaused = true;
        Network.PassUntil(() => State == CircuitState.Open, Seconds(5));
        Send(0, 100);
        var arrived = 0;
        A.System.EventStream.Subscribe(
            new RecordingRef(A.System, _ => arrived = Numbers.Count()), typeof(PeerRecovered));

        B.IsPaused = false;
        Pass(5);

        Assert.Equal(100, arrived);
    }

    [Fact]
    public void A_message_that_expires_after_it_was_sent_may_still_arrive()
    {
        Start();
        B.IsPaused = true;
        Send(0, 1, new() { Expiry = Seconds(1) });
        Pass(10);
        Assert.Equal(1, Stats.Ledger.Expired);

        B.IsPaused = false;
        Pass(5);

        Assert.Equal([0], Numbers);
    }

    private void VoteDuringACut()
    {
        Start(roundTrip: 0.002);
        CutUntilOpen();
        for (var slot = 1; slot <= Votes; slot++)
            A.Circuits.Send("b", slot, new() { Lane = "slot", Instance = slot });
        Pass(1);
    }
}
