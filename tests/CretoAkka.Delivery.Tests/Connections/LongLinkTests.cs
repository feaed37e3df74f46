using CretoAkka.Configuration;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Connections;

/// <summary>The send window on high-latency links, in virtual time and with unlimited bandwidth.</summary>
[Trait("Rule", "queues")]
[Trait("Category", "CpuBound")]
public sealed class LongLinkTests : TwoNodes
{
    [Theory]
    [InlineData("", MessageClass.Normal)]
    [InlineData("", MessageClass.Bulk)]
    [InlineData("wan", MessageClass.Normal)]
    [Trait("Category", "Long")]
    public void The_window_grows_to_16_MiB(string profile, MessageClass of)
    {
        var layers = CretoConfiguration.Reference;
        Start(roundTrip: 0.24, settings: (profile == "" ? layers : layers.WithProfile(profile)).ToSettings());
        var block = new byte[100_000];
        for (var i = 0; i < 600; i++)
            A.Circuits.Send("b", block, new() { Class = of });
        var most = 0;
        Pass(6, () => most = Math.Max(most, Stats.Outstanding));

        Assert.InRange(most, 160, 169);
        Assert.Equal(600, Stats.Ledger.Delivered);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void The_number_of_messages_in_the_window_grows_with_its_bytes()
    {
        Start(roundTrip: 0.24);
        for (var i = 0; i < 100_000; i++)
            A.Circuits.Send("b", Array.Empty<byte>());
        var most = 0;
        Pass(3, () => most = Math.Max(most, Stats.Outstanding));

        Assert.InRange(most, 20_000, 100_000);
        Assert.Equal(100_000, Stats.Ledger.Delivered);
    }

    [Fact]
    public void The_window_follows_a_round_trip_that_triples_under_constant_load()
    {
        Start(roundTrip: 0.08);
        var message = new byte[1000];
        void Load()
        {
            for (var i = 0; i < 9; i++)
                A.Circuits.Send("b", message);
        }
        Pass(5, Load);
        SetRoundTrip(0.28);
        Pass(10, Load);

        Assert.InRange(Stats.Queued, 0, 9);
        Assert.Equal(0, Stats.Ledger.Overflowed);
        Assert.Empty(A.EventsOf<CircuitOpened>());
    }
}
