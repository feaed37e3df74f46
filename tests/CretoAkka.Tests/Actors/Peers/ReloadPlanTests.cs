using System.Collections.Immutable;
using CretoAkka.Configuration;
using CretoAkka.Peers;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Peers;

/// <summary>Node a gets new settings.</summary>
[Trait("Rule", "settings")]
public sealed class ReloadPlanTests
{
    private static readonly PresentPeer B = new("b", At("old"), PeerRole.Listed);

    [Fact]
    public void Peers_are_removed_before_others_are_changed_or_added() => Assert.Equal(
        [new PeerChange.Remove("c"), new PeerChange.Apply("b", At("old")), Add("b"), Add("d")],
        Plan(Listing(("b", "old"), ("c", "c")), Listing(("b", "old"), ("d", "d")), B, B with { Id = "c" }));

    [Fact]
    public void A_peer_that_the_application_added_too_returns_to_its_address_when_the_settings_drop_it() =>
        Assert.Equal(
            [new PeerChange.Move("b", "own"), new PeerChange.Apply("b", At("own")), new PeerChange.Release("b")],
            Plan(Listing(("b", "old")), Listing(), B with { Role = B.Role with { AddedAddress = "own" } }));

    [Fact]
    public void A_peer_that_the_settings_only_tuned_is_released_and_not_removed() => Assert.Equal(
        [new PeerChange.Apply("b", At(null)), new PeerChange.Release("b")],
        Plan(Listing(("b", null)), Listing(), new PresentPeer("b", At(null), PeerRole.Listed)));

    [Fact]
    public void A_peer_that_was_added_on_first_use_belongs_to_the_settings_that_list_it() => Assert.Equal(
        [new PeerChange.Move("b", "new"), new PeerChange.Apply("b", At("new")), Add("b")],
        Plan(Listing(), Listing(("b", "new")), new PresentPeer("b", At(null), PeerRole.Called)));

    [Fact]
    public void A_peer_that_the_application_has_moved_stays_there_while_its_listed_address_is_the_same() =>
        Assert.Equal(
            [new PeerChange.Apply("b", At("moved")), Add("b")],
            Plan(Listing(("b", "old")), Listing(("b", "old")), B with { Settings = At("moved") }));

    [Fact]
    public void A_peer_with_its_own_settings_only_follows_a_new_address() => Assert.Equal(
        [new PeerChange.Move("b", "new"), Add("b")],
        Plan(Listing(("b", "old")), Listing(("b", "new")), B with { Role = B.Role with { HasOwnSettings = true } }));

    [Fact]
    public void A_peer_that_the_application_has_connected_gets_no_address() => Assert.Equal(
        [new PeerChange.IgnoreAddress("b"), new PeerChange.Apply("b", At(null)), Add("b")],
        Plan(Listing(("b", null)), Listing(("b", "new")), B with { Settings = At(null), HasOwnTransport = true }));

    [Fact]
    public void A_removed_peer_returns_only_with_a_new_address()
    {
        var removed = Listing(("b", "old")).Remove("b");

        Assert.Empty(Plan(removed, Listing(("b", "old"))));
        Assert.Equal([Add("b")], Plan(removed, Listing(("b", "new"))));
    }

    [Fact]
    public void This_node_is_added_only_if_it_is_listed_without_an_address()
    {
        Assert.Empty(Plan(Listing(), Listing(("a", "own"))));
        Assert.Equal([Add("a")], Plan(Listing(), Listing(("a", null))));
    }

    private static IReadOnlyList<PeerChange> Plan(
        ConfiguredPeers before, ConfiguredPeers after, params PresentPeer[] peers) =>
        ReloadPlan.For(before, before.With(after.Settings), peers);

    private static PeerChange.Add Add(string peer) => new(peer);

    private static PeerSettings At(string? address) => TestSettings.Peer with { Address = address };

    private static ConfiguredPeers Listing(params (string Name, string? Address)[] peers) => new(
        TestSettings.Of(TestSettings.Peer) with
        {
            Peers = peers.ToImmutableDictionary(peer => new PeerId(peer.Name), peer => At(peer.Address)),
        },
        Self: "a");
}
