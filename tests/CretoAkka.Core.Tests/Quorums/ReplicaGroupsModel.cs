using CretoAkka.Core.Quorums;
using CsCheck;

namespace CretoAkka.Core.Tests.Quorums;

/// <summary>Compares the kept verdicts with a model that works everything out again after each step.</summary>
[Trait("Rule", "groups")]
public sealed class ReplicaGroupsModel
{
    private static readonly string[] Nodes = ["a", "b", "c", "d", "e", "f"];

    // A step names a group, or removes it if its bits are 0. It then changes one node.
    private static readonly Gen<(int Group, int Bits, int Node, int Health, long Weight)[]> Steps = Gen
        .Select(Gen.Int[0, 3], Gen.OneOf(Gen.Const(0), Gen.Int[1, 63]), Gen.Int[0, 5], Gen.Int[0, 4], Gen.Long[1, 3])
        .Array[1, 30];

    [Fact]
    public void The_groups_agree_with_their_model_while_they_change_and_members_fail_and_return() =>
        Gen.Select(Gen.Enum<FaultModel>(), Steps).Seeded().Sample((faults, steps) =>
        {
            var model = new Model(faults);
            var groups = new ReplicaGroups(faults, node => model.Statuses[node]);
            foreach (var (group, bits, node, health, weight) in steps)
            {
                if (bits == 0)
                    Assert.Equal(model.Groups.Remove($"{group}"), groups.Remove($"{group}"));
                else
                    groups.Set($"{group}", model.Groups[$"{group}"] = [.. Nodes.Where((_, i) => (bits >> i) % 2 == 1)]);
                model.Statuses[Nodes[node]] = new(weight, IsReached: health > 0, IsAnswering: health > 1);
                groups.Refresh();

                model.AssertSame(groups);
            }
        }, iter: RandomRuns.Of(300));

    [Fact]
    public void A_refresh_reads_each_member_once_however_many_groups_there_are()
    {
        var reads = 0;
        var groups = new ReplicaGroups(FaultModel.Crash, _ => new(1, IsReached: ++reads > 0, IsAnswering: true));
        for (var group = 0; group < 1000; group++)
            groups.Set($"{group}", Nodes[(group % 4)..][..3]);

        groups.Refresh();

        Assert.Equal((2 * Nodes.Length, 1000), (reads, groups.CountOf(GroupState.Whole)));
    }

    private sealed class Model(FaultModel faults)
    {
        public SortedDictionary<string, string[]> Groups { get; } = new(StringComparer.Ordinal);

        public Dictionary<string, MemberStatus> Statuses { get; } =
            Nodes.ToDictionary(node => node, _ => new MemberStatus(1, IsReached: true, IsAnswering: true));

        public void AssertSame(ReplicaGroups groups)
        {
            Assert.Equal(
                Groups.Select(group => $"{group.Key} {StateOf(group.Value)} {Margin(group.Value, IsReached)} "
                    + string.Concat(group.Value.Where(node => !IsReached(node)))),
                groups.All.Select(one => $"{one.Name} {one.State} {one.Margin} {string.Concat(one.Missing)}").Order());
            Assert.All(Enum.GetValues<GroupState>(), state =>
                Assert.Equal(Groups.Values.Count(group => StateOf(group) == state), groups.CountOf(state)));
            var members = Groups.Values.SelectMany(group => group).Distinct().Order().ToList();
            Assert.Equal(members, groups.Members.Order());
            Assert.Equal(members.Where(node => !IsReached(node)), groups.Missing.Order());
            foreach (var node in Nodes)
            {
                var own = Groups.Values.Where(group => group.Contains(node)).ToList();
                Assert.Equal(own.Count > 0, groups.Contains(node));
                Assert.Equal(own.Exists(group => Margin(group, n => Statuses[n].IsAnswering) < 0), groups.Needs(node));
                Assert.Equal(
                    own.Exists(group => Margin(group, other => other != node && other != "a" && IsReached(other)) < 0),
                    groups.LacksQuorumWithout(node, isCutOff: other => other == "a"));
            }
        }

        private bool IsReached(string node) => Statuses[node].IsReached;

        private GroupState StateOf(string[] group) => Margin(group, IsReached) < 0 ? GroupState.Lost
            : group.All(IsReached) ? GroupState.Whole
            : group.Any(next => Margin(group, node => node != next && IsReached(node)) < 0) ? GroupState.AtRisk
            : GroupState.Reduced;

        private Int128 Margin(string[] group, Func<string, bool> counts) =>
            group.Where(counts).Sum(node => Statuses[node].Weight)
            - QuorumRule.Of(faults, group.Sum(node => Statuses[node].Weight)).Quorum;
    }
}
