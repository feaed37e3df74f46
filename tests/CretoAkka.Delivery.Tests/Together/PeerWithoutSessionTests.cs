using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.Together;

/// <summary>The peers of node a acknowledge nothing, so the application reports what became of each message.</summary>
[Trait("Rule", "isolation-budget")]
public sealed class PeerWithoutSessionTests : ThreeMembers
{
    private IEnumerable<string> Silent =>
        A.Circuits.GetPeers().Where(peer => peer.IsSilent).Select(peer => peer.Peer.Value);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Members_that_have_recovered_are_not_silent_and_their_next_outage_opens_the_circuit(bool areActors)
    {
        Network.Start("a", hocon: $"{Members}\ncreto.circuit-breaker.peers {{ b.session = off, c.session = off }}");
        foreach (var member in new[] { "b", "c" })
        {
            if (areActors)
                A.Circuits.AddPeer(member, new RecordingRef(A.System), onlyReportsCount: true);
            else
                A.Circuits.AddPeer(member, VirtualNode.AddressOf(Network.Start(member).Name));
            Fail(member);
            Pass(30.1);
            A.Circuits.Send(member, "probe");
            Network.Settle();
            while (A.Circuits.GetState(member) == CircuitState.HalfOpen)
                A.Circuits.RecordSuccess(member);
        }

        Pass(15);

        Assert.Empty(Silent);
        Assert.False(A.Circuits.GetQuorum().IsLocalIsolationSuspected);
        Fail("b");
        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    public void Only_a_peer_with_a_session_is_silent_for_never_having_answered()
    {
        Network.Start("a", hocon: "creto.circuit-breaker.peers { plain.session = off, tuned.failure-threshold = 3 }");
        A.Circuits.GetActor("used-before");
        foreach (var peer in new[] { "plain", "absent" })
            A.Circuits.AddPeer(peer, VirtualNode.AddressOf(peer));
        foreach (var peer in new[] { "actor", "tuned", "used-before" })
            A.Circuits.AddPeer(peer, A.Replica);

        Pass(3);

        Assert.Equal(["absent"], Silent);
    }
}
