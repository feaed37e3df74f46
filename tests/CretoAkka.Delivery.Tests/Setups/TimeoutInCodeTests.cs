using CretoAkka.Configuration;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Setups;

[Trait("Rule", "settings")]
public sealed class TimeoutInCodeTests : CallingNode
{
    private static readonly CretoSettings Reference = CretoSettings.Reference;

    public static TheoryData<string> Ways => ["start", "start of a peer", "one peer", "all peers", "node"];

    [Theory]
    [MemberData(nameof(Ways))]
    public void A_request_timeout_from_code_applies_to_calls(string way)
    {
        Set(way, Reference.Default with { RequestTimeout = Seconds(20) });
        Answer(20);

        AssertHangEndsAfter(20, "request-timeout");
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
