using CretoAkka.Gates;
using CretoAkka.Peers;

namespace CretoAkka.Tests.Peers;

[Trait("Decision", "D19")]
public sealed class PeerRoomTests
{
    [Theory]
    [InlineData(1, null, nameof(Vacancy.Free))]
    [InlineData(0, null, nameof(Vacancy.ReplaceAny))]
    [InlineData(-1, null, nameof(Vacancy.ReplaceAny))]
    [InlineData(1, 1, nameof(Vacancy.Free))]
    [InlineData(0, 1, nameof(Vacancy.ReplaceAny))]
    [InlineData(1, 0, nameof(Vacancy.ReplaceUnknown))]
    [InlineData(0, 0, nameof(Vacancy.ReplaceUnknown))]
    [InlineData(1, -1, nameof(Vacancy.None))]
    [InlineData(0, -1, nameof(Vacancy.None))]
    public void A_new_peer_must_fit_both_limits(int places, int? unknownPlaces, string expected) =>
        Assert.Equal(expected, $"{new PeerRoom(places, unknownPlaces).ForNew(PeerRole.Heard)}");

    [Fact]
    public void A_listed_peer_always_has_room() =>
        Assert.Equal(Vacancy.Free, new PeerRoom(-1, null).ForNew(PeerRole.Listed));

    [Fact]
    public void A_peer_that_has_a_place_already_needs_only_one_among_the_unknown_peers() =>
        Assert.Equal(Vacancy.Free, new PeerRoom(0, 1).ForUnknown);

    [Fact]
    public void Only_a_name_from_the_network_that_is_no_member_may_not_replace_an_idle_peer()
    {
        Assert.False(PeerRoom.MayReplaceIdle(PeerRole.Heard, isMember: false));
        Assert.True(PeerRoom.MayReplaceIdle(PeerRole.Heard, isMember: true));
        Assert.All(
            [PeerRole.Added, PeerRole.Called, PeerRole.Named],
            role => Assert.True(PeerRoom.MayReplaceIdle(role, isMember: false)));
    }
}
