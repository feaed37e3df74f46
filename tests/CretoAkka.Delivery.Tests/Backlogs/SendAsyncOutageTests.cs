using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class SendAsyncOutageTests : TwoNodes
{
    private const string Limits = "creto.circuit-breaker.fallback { max-queue-size = 10, max-queue-time = 20s }";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void In_each_outage_a_producer_times_out_instead_of_replacing_its_expired_messages(bool isSubstitutable)
    {
        var traits = Bulk with { Substitutable = isSubstitutable };
        Start(Limits);
        for (var outage = 0; outage < 2; outage++)
        {
            CutUntilOpen();
            var (accepted, error) = Produce(50, traits);
            Assert.IsType<TimeoutException>(error);
            Assert.Equal(10, accepted);

            Cut(false);
            Pass(40);
            Assert.Equal((50, null), Produce(50, traits));
            Drain();
            Assert.Equal(Enumerable.Range(0, 50), Numbers.TakeLast(50));
        }
    }

    [Fact]
    public void A_call_takes_the_room_of_a_message_that_has_reached_its_own_expiry()
    {
        Start(Limits);
        CutUntilOpen();
        Produce(10, Bulk with { Expiry = Seconds(5) });

        Assert.Equal((10, null), Produce(10, Bulk));
    }

    [Fact]
    public void A_call_takes_the_room_of_an_expired_message_of_Send()
    {
        Start(Limits);
        CutUntilOpen();
        Send(0, 10, Bulk);

        Assert.Equal((10, null), Produce(10, Bulk));
    }

    private (int Accepted, Exception? Error) Produce(int count, MessageTraits traits)
    {
        for (var i = 0; i < count; i++)
        {
            Pass(0.2);
            var call = A.Circuits.SendAsync("b", i, traits).AsTask();
            Network.PassUntil(() => call.IsCompleted, Seconds(30));
            if (call.Exception is { } failure)
                return (i, failure.InnerException);
        }
        return (count, null);
    }
}
