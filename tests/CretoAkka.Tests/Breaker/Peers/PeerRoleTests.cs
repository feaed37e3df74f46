using CretoAkka.Peers;

namespace CretoAkka.Tests.Peers;

[Trait("Rule", "peers")]
public sealed class PeerRoleTests
{
    [Fact]
    public void A_reported_outcome_makes_an_unused_name_unknown_but_leaves_a_service_a_service()
    {
        Assert.Equal(PeerRole.Named, PeerRole.Unused.AfterReport());
        Assert.Equal(PeerRole.Named, PeerRole.Heard.AfterReport());
        Assert.Equal(PeerRole.Called, PeerRole.Called.AfterReport());
        Assert.Equal(PeerRole.Added with { WasCalled = true }, PeerRole.Added.AfterReport());
    }

    [Theory]
    [InlineData(true, false, "forgettable service")]
    [InlineData(true, true, "forgettable unknown")]
    [InlineData(false, false, "forgettable unknown")]
    [InlineData(false, true, "forgettable unknown client")]
    public void Its_uses_say_what_a_peer_is_that_nobody_holds(bool wasCalled, bool wasHeard, string expected) =>
        Assert.Equal(expected, Describe(new() { WasCalled = wasCalled, WasHeard = wasHeard }, isMember: false));

    [Fact]
    public void A_member_or_a_peer_with_any_holder_is_none_of_these() => Assert.All(
        [PeerRole.Called, PeerRole.Heard, PeerRole.Named],
        used =>
        {
            Assert.Empty(Describe(used, isMember: true));
            Assert.Empty(Describe(used with { IsListed = true }, isMember: false));
            Assert.Empty(Describe(used with { IsAdded = true }, isMember: false));
            Assert.Empty(Describe(used with { HasOwnSettings = true }, isMember: false));
        });

    private static string Describe(PeerRole role, bool isMember) => string.Join(' ', new[]
    {
        role.MayBeForgotten(isMember) ? "forgettable" : null,
        role.IsService(isMember) ? "service" : null,
        role.IsUnknown(isMember) ? "unknown" : null,
        role.IsClient(isMember) ? "client" : null,
    }.OfType<string>());
}
