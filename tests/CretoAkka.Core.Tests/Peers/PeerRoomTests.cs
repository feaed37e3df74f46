using CretoAkka.Core.Peers;

namespace CretoAkka.Core.Tests.Peers;

[Trait("Rule", "peers")]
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
        Assert.Equal(expected, $"{new PeerRoom(places, unknownPlaces).ForNew(isListed: false)}");

    [Fact]
    public void A_listed_peer_always_has_room() =>
        Assert.Equal(Vacancy.Free, new PeerRoom(-1, null).ForNew(isListed: true));

    [Fact]
    public void A_peer_that_has_a_place_already_needs_only_one_among_the_unknown_peers() =>
        Assert.Equal(Vacancy.Free, new PeerRoom(0, 1).ForUnknown);
}
