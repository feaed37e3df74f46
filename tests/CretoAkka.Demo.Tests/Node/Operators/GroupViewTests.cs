using CretoAkka.Testing;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace CretoAkka.Node.Tests.Operators;

/// <summary>What the views of n0 tell an operator. It has eight shards with n1 and n2, and one with n3 to n6.</summary>
[Trait("Rule", "groups")]
public sealed class GroupViewTests : IDisposable
{
    private const string Members = "members { n0 = 1, n1 = 1, n2 = 1, n3 = 1, n4 = 1, n5 = 1, n6 = 1 }";

    private readonly VirtualNetwork _network = new() { Seed = 1 };

    private PeerCircuits Circuits => _network.Nodes["n0"].Circuits;

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData(Members)]
    public async Task All_views_follow_the_groups_through_deaths_and_the_recovery(string members)
    {
        await using var views = await StartAsync(members);
        const string Head = "n0 reaches a quorum in ", Five = "s0, s1, s2, s3, s4 and 3 more.";

        AssertShows(await ReadAsync(views), HealthStatus.Healthy, [9, 0, 0, 0], $"{Head}9 of 9 groups.");
        AssertShows(
            await ReadAsync(views, "n3"), HealthStatus.Degraded, [8, 1, 0, 0], $"{Head}9 of 9 groups; n3 is missing.");
        AssertShows(
            await ReadAsync(views, "n1"), HealthStatus.Degraded, [0, 1, 8, 0],
            $"{Head}9 of 9 groups; n1 and n3 are missing. At risk: {Five}", "QuorumAtRisk");
        var some = await ReadAsync(views, "n2", "n4");
        AssertShows(
            some, HealthStatus.Degraded, [0, 0, 1, 8],
            $"{Head}1 of 9 groups; n1, n2, n3 and 1 more are missing. No quorum: {Five} At risk: wide.", "QuorumLost");
        Assert.Matches($"^No quorum in 8 of 9 groups: {Five} .*n1.*", some.HealthText);
        AssertShows(
            await ReadAsync(views, "n5", "n6"), HealthStatus.Unhealthy, [0, 0, 0, 9],
            $"No quorum: {Head}0 of 9 groups; n1, n2, n3 and 3 more are missing. No quorum: wide, s0, s1, s2, s3 and 4 "
            + "more.",
            "QuorumLost");

        for (var i = 1; i < 7; i++)
            Start(i, members);
        _network.Introduce();
        AssertShows(await ReadAsync(views), HealthStatus.Healthy, [9, 0, 0, 0], $"{Head}9 of 9 groups.");
    }

    [Fact]
    public async Task The_alerts_do_not_take_a_node_for_cut_off_while_one_of_its_groups_has_a_quorum()
    {
        await using var views = await StartAsync(Members);

        Assert.Contains("circuit_breaker_local_isolation 0", (await ReadAsync(views, "n3", "n4", "n5", "n6")).Scrape);
        Assert.Contains("circuit_breaker_local_isolation 1", (await ReadAsync(views, "n1", "n2")).Scrape);
    }

    [Fact]
    public async Task A_member_that_was_never_added_is_named_and_the_gauge_ends_with_the_last_group()
    {
        await using var views = await StartAsync(Members);
        foreach (var group in Circuits.GetGroups())
            Circuits.RemoveGroup(group.Name);
        Circuits.SetGroup("new\nline", ["n0", "typo"]);

        var seen = await ReadAsync(views);
        Assert.Equal(
            "No quorum in 1 of 1 group: \"new\\u000aline\". In a group, but not added as a peer: typo.",
            seen.HealthText);

        Circuits.RemoveGroup("new\nline");
        seen = await ReadAsync(views);
        Assert.DoesNotContain(seen.Scrape, line => line.StartsWith("circuit_breaker_groups", StringComparison.Ordinal));
        Assert.Equal("n0 reaches 7 of 7 members, and needs 4.", seen.Table[0]);
    }

    private static void AssertShows(
        OperatorReading seen, HealthStatus health, int[] counts, string headline, string? alert = null)
    {
        Assert.Equal((health, headline), (seen.Health, seen.Table[0]));
        Assert.Equal(counts, "whole reduced at-risk lost".Split().Select(state => (int)seen.Metric("groups", state)));
        Assert.Equal(counts, "whole reduced atRisk lost".Split().Select(state => (int)seen.Json["groups"]![state]!));
        Assert.Equal((alert, null), ((string?)seen.Json["groups"]!["alert"], (string?)seen.Json["quorum"]?["alert"]));
        var link = seen.Table.SingleOrDefault(line => line.Contains("#quorum", StringComparison.Ordinal));
        Assert.Equal(alert, link?.Split('#')[1], ignoreCase: true);
    }

    private void Start(int node, string members) =>
        _network.Start($"n{node}", hocon: $"creto.quorum {{ fault-model = crash\n{members} }}");

    private Task<OperatorViews> StartAsync(string members)
    {
        for (var i = 0; i < 7; i++)
            Start(i, members);
        _network.Introduce();
        for (var shard = 0; shard < 8; shard++)
            Circuits.SetGroup($"s{shard}", ["n0", "n1", "n2"]);
        Circuits.SetGroup("wide", ["n0", "n3", "n4", "n5", "n6"]);
        return OperatorViews.StartAsync(_network.Nodes["n0"]);
    }

    private Task<OperatorReading> ReadAsync(OperatorViews views, params string[] killed)
    {
        Array.ForEach(killed, name => _network.Nodes[name].Kill());
        _network.Pass(TimeSpan.FromSeconds(10));
        return views.ReadAsync();
    }
}
