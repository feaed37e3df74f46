using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Sessions.SessionProtocol;

namespace CretoAkka.Tests.Wire;

/// <summary>Node a offers other wire versions than its own to b.</summary>
[Trait("Rule", "failure-detection")]
public sealed class WireVersionTests : AuthenticNetworkTest
{
    [Theory]
    [InlineData(5, 5, true, "too old. Upgrade that node")]
    [InlineData(1, 5, false, "too old. Upgrade that node")]
    [InlineData(8, 9, false, "too new. Upgrade this node")]
    public void A_node_without_our_version_gets_no_session_and_the_log_names_it_once_with_the_step(
        int lowest, int highest, bool hasKeys, string advice)
    {
        var (a, b) = Offer(lowest, highest, hasKeys);
        Network.Pass(TimeSpan.FromMinutes(3));

        Assert.Empty(Network.LogOf<Welcome>("b"));
        Assert.Empty(b.Received.Messages);
        Assert.False(a.Circuits.GetMessages(B).IsEstablished);
        Assert.Equal(
            [$"a gets no session, because its version of CretoAkka is {advice}"],
            b.Warnings.Where(line => line.Contains("no session", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(5, 6)]
    [InlineData(6, 7)]
    [InlineData(7, 8)]
    public void A_node_that_offers_our_version_among_others_gets_a_session(int lowest, int highest)
    {
        var (_, b) = Offer(lowest, highest, hasKeys: false);
        Network.Pass(Ms(500));

        Assert.Equal(["vote"], b.Received.Messages);
        Assert.Empty(b.Warnings);
    }

    [Fact]
    public void A_node_gets_a_session_once_it_is_upgraded()
    {
        var (_, b) = Offer(5, 5, hasKeys: false);
        Network.Pass(Ms(2000));

        Network.Wire("a", "b").Carries = message => [message];

        Network.PassUntil(() => b.Received.Messages.Contains("vote"), Seconds(10));
    }

    private (VirtualNode A, VirtualNode B) Offer(int lowest, int highest, bool hasKeys)
    {
        if (!hasKeys)
            Network.Authenticators = static _ => null;
        Network.Wire("a", "b").Carries = message =>
            [message is Hello hello ? hello with { LowestVersion = lowest, HighestVersion = highest } : message];
        var (a, b) = Network.Pair(Peer);
        if (hasKeys)
            b.Circuits.AddPeer(A, VirtualNode.AddressOf("a"));
        a.Circuits.Send(B, "vote");
        return (a, b);
    }
}
