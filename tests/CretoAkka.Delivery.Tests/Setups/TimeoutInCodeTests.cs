using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

[Trait("Decision", "D21")]
public sealed class TimeoutInCodeTests : CallingNode
{
    private static readonly CretoSettings Reference = CretoSettings.Reference;
    private static readonly PeerSettings Unused = Reference.Default with { RequestTimeout = Seconds(20) };

    public static TheoryData<string> Ways => ["start", "start of a peer", "one peer", "all peers", "node"];

    private IEnumerable<string> Warnings =>
        A.Warnings.Where(line => line.Contains("shortens-calls = off", StringComparison.Ordinal));

    [Theory]
    [MemberData(nameof(Ways))]
    public void A_request_timeout_without_effect_causes_one_warning(string way)
    {
        Set(way, Unused);
        Assert.Single(Warnings);

        A.Circuits.UpdateSettings(Unused with { RequestTimeout = Seconds(21) });
        Network.Settle();
        Assert.Single(Warnings);
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public void A_request_timeout_that_applies_causes_no_warning(string way)
    {
        Set(way, Unused with { AdaptiveTimeout = Unused.AdaptiveTimeout! with { ShortensCalls = false } });

        AssertHangEndsAfter(20, "request-timeout");
        Assert.Empty(Warnings);
    }

    [Fact]
    public void A_request_timeout_from_HOCON_is_not_blamed_on_code()
    {
        Start("creto.circuit-breaker.request-timeout = 20s", nodes: "a");
        A.Circuits.UpdateSettings(A.Circuits.Settings.Default with { EarlyProbes = false });
        Network.Settle();

        Assert.Contains("request-timeout is 20s", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    private void Set(string way, PeerSettings settings)
    {
        var circuits = Network.Start("a", way switch
        {
            "start" => Reference with { Default = settings },
            "start of a peer" => Reference with { Peers = Reference.Peers.Add("b", settings) },
            _ => null,
        }).Circuits;
        circuits.AddPeer("b");
        _ = way switch
        {
            "one peer" => circuits.UpdateSettings("b", settings),
            "all peers" => circuits.UpdateSettings(settings),
            "node" => circuits.UpdateSettings(circuits.Settings with { Default = settings }),
            _ => false,
        };
        Network.Settle();
    }
}
