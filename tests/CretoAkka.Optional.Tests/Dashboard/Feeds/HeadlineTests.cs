using CretoAkka.Dashboard.Feeds;
using CretoAkka.Quorums;
using CretoAkka.Testing;

namespace CretoAkka.Dashboard.Tests.Feeds;

/// <summary>The sentence that says whom a node reaches.</summary>
public sealed class HeadlineTests : IDisposable
{
    private const string Faults = "; b and c are missing; d is quarantined.";

    private readonly VirtualNetwork _network = new() { Hocon = "creto.quorum.fault-model = crash" };
    private readonly PeerCircuits _circuits;

    public HeadlineTests() => _circuits = _network.Start("a").Circuits;

    private string Headline => Explanations.Headline(
        "a", _circuits.GetQuorum(), _circuits.Parts.Groups.Summarize(), _circuits.GetPeers());

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("peers", "a reaches 1 of 4 peers")]
    [InlineData("members", "a reaches 2 of 5 members, and needs 3")]
    [InlineData("groups", "a reaches a quorum in 1 of 2 groups")]
    public void A_quarantined_peer_is_named_apart_from_the_missing_ones(string kind, string reach)
    {
        foreach (var name in (string[])["b", "c", "d", "e"])
            _network.Start(name);
        _network.Introduce();
        if (kind == "members")
            _circuits.SetMembership(1, ["a", "b", "c", "d", "e"]);
        if (kind == "groups")
        {
            _circuits.SetGroup("one", ["a", "b", "c"]);
            _circuits.SetGroup("two", ["a", "d", "e"]);
        }
        _network.Pass(Seconds(2));

        _circuits.ReportEvidence("d", EvidenceKind.Equivocation);
        _circuits.ForceOpen("b", overrideBudget: true);
        _circuits.ForceOpen("c", overrideBudget: true);

        Assert.Equal(reach + Faults, Headline);
    }

    [Fact]
    public void A_node_with_few_peers_counts_them_in_proper_words()
    {
        Assert.Equal("a has no peers yet.", Headline);
        _circuits.AddPeer("b");
        Assert.Equal("a reaches 1 of 1 peer.", Headline);
    }
}
