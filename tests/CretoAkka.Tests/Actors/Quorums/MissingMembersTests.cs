namespace CretoAkka.Tests.Quorums;

[Trait("Rule", "groups")]
public sealed class MissingMembersTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1, Hocon = "creto.quorum.fault-model = crash" };

    [Fact]
    public void A_node_with_groups_misses_too_many_members_only_if_no_group_has_a_quorum()
    {
        var circuits = _network.Start("a").Circuits;
        _network.Start("b");
        _network.Introduce();
        _network.Pass(Seconds(1));

        circuits.SetGroup("lost", ["a", "absent-1", "absent-2"]);
        Assert.True(circuits.Parts.Members.MissesTooManyMembers);

        circuits.SetGroup("working", ["a", "b", "absent-1"]);
        Assert.False(circuits.Parts.Members.MissesTooManyMembers);
    }

    public void Dispose() => _network.Dispose();
}
