using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Logging;

public sealed class LostCountTests : TwoNodes
{
    private const string ShortQueue = "creto.circuit-breaker.fallback.max-queue-time = 20s";

    private long Lost => A.Circuits.GetPeers().Sum(peer => peer.LostMessages);

    [Theory]
    [InlineData(null, false, 10)]
    [InlineData(60, false, 10)]
    [InlineData(5, false, 0)]
    [InlineData(null, true, 10)]
    [InlineData(5, true, 0)]
    public void A_message_that_waits_too_long_is_lost_unless_its_own_expiry_ends_it(
        int? expiry, bool isSubstitutable, int lost)
    {
        Start(ShortQueue);
        var traits = new MessageTraits
        {
            Expiry = expiry is { } seconds ? Seconds(seconds) : null,
            Substitutable = isSubstitutable
        };

        for (var outage = 1; outage <= 2; outage++)
        {
            Cut();
            Send(0, 5, traits);
            CutUntilOpen();
            Send(5, 5, traits);
            Pass(30);
            Assert.Equal(outage * lost, Lost);

            Cut(false);
            Pass(10);
            Assert.Equal((CircuitState.Closed, outage * lost), (State, Lost));
        }
        Assert.Empty(Numbers);
    }

    [Fact]
    public void A_message_that_waits_too_long_for_its_stand_in_is_lost_once()
    {
        Start(ShortQueue, "abc");
        Network.Wire("a", "c").IsCut = true;
        Cut();
        Pass(5);

        Send(0, 10, new() { Substitutable = true });
        A.Circuits.ForceClose("c");
        Pass(30);
        Network.Wire("a", "c").IsCut = false;
        Pass(10);

        Assert.Equal((10, 10), (A.Circuits.GetMessages("c").Ledger.Expired, Lost));
    }

    [Fact]
    public void A_message_that_overflows_is_lost_and_a_superseded_one_is_not()
    {
        Start("creto.circuit-breaker.fallback.max-queue-size = 10");
        B.IsPaused = true;
        Pass(130); // The grace period.
        for (var version = 0; version < 50; version++)
            A.Circuits.Send("b", "vote", new() { SupersedeKey = "vote", Version = version });
        Send(0, 100);
        B.IsPaused = false;
        Drain();

        Assert.NotEqual(0, Lost);
        Assert.Equal(100 - Numbers.Count(), Lost);
    }

    [Theory]
    [InlineData("session.max-message-size", false)]
    [InlineData("session.max-message-size", true)]
    [InlineData("circuit-breaker.fallback.max-queue-bytes", false)]
    public void A_message_that_cannot_be_serialized_or_is_too_large_is_lost_once(string limit, bool seeksStandIn)
    {
        Start($"creto.{limit} = 200KiB");
        if (seeksStandIn)
            CutUntilOpen();

        A.Circuits.Send("b", new Unregistered<int>(1), new() { Substitutable = seeksStandIn });
        A.Circuits.Send("b", Block(300_000), new() { Substitutable = seeksStandIn });
        Cut(false);
        Pass(5);

        Assert.Equal((0, 2), (B.Received.Messages.Count, Lost));
    }

    [Fact]
    public void A_message_that_has_expired_or_has_no_address_is_refused_but_not_lost()
    {
        Start();

        A.Circuits.Send("b", 1, new() { Expiry = TimeSpan.Zero });
        A.Circuits.Send("nobody", 2);
        Pass(1);

        Assert.Equal((2, 0), (A.EventsOf<Circuits.CircuitProtocol.MessageRefused>().Count, Lost));
    }

    private sealed record Unregistered<T>(T Value);
}
