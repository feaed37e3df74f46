using Akka.Event;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;

namespace CretoAkka.Delivery.Tests.Memberships;

[Trait("Rule", "isolation-budget")]
public sealed class FirstNodeTests : TwoNodes
{
    private const string Members = "creto.quorum.members { a = 1, b = 1, c = 1, d = 1 }";

    [Fact]
    public void A_node_says_whom_it_waits_for_and_warns_of_a_lost_quorum_only_after_a_quorum_has_answered()
    {
        Join("a");
        var seen = new RecordingRef(A.System);
        A.System.EventStream.Subscribe(seen, typeof(Info));
        A.System.EventStream.Subscribe(seen, typeof(QuorumProtocol.LocalIsolationSuspected));
        Pass(40);
        Assert.Single(seen.Messages.OfType<QuorumProtocol.LocalIsolationSuspected>());

        Join("b");
        Pass(40);
        Join("c");
        Join("d");
        Pass(40);
        Assert.Empty(A.Warnings.Concat(B.Warnings));
        Assert.Single(seen.Messages, line => $"{line}".EndsWith("waiting for b, c, d", StringComparison.Ordinal));
        Assert.Single(seen.Messages, line => $"{line}".EndsWith("A quorum has answered", StringComparison.Ordinal));
        Assert.DoesNotContain(seen.Messages, line => $"{line}".Contains("again", StringComparison.Ordinal));

        Network.Freeze("b");
        Network.Freeze("c");
        Pass(20);
        Assert.Contains(A.Warnings, line => line.Contains("has lost its quorum", StringComparison.Ordinal));
    }

    private void Join(string name)
    {
        var node = Network.Start(name, hocon: $"{Members}\nakka.loglevel = INFO");
        foreach (var other in "abcd".Select(letter => $"{letter}").Except([name]))
            node.Circuits.AddPeer(other, VirtualNode.AddressOf(other));
    }
}
