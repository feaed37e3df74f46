using CretoAkka.Core.Circuits;
using Xunit.Abstractions;

namespace CretoAkka.Delivery.Tests.RandomFaults;

/// <summary>
/// The delivery guarantee from end to end, for an application that never retransmits. A seed decides the scenario, the
/// traffic, the faults and the order in which the actors run.
/// </summary>
[Trait("Rule", "queues")]
[Trait("Category", "CpuBound")]
public sealed class DeliveryProperties(ITestOutputHelper output)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TimeToHeal = TimeSpan.FromSeconds(90);

    [Fact]
    public void Messages_arrive_unchanged_in_order_and_once_and_every_link_heals() =>
        Check(firstSeed: 1, runs: 2, AnyFault);

    [Fact]
    [Trait("Rule", "detours")]
    public void Delivery_guarantees_hold_with_detours() => Check(firstSeed: 1, runs: 1, AnyFaultWithDetours);

    [Fact]
    [Trait("Rule", "detours")]
    public void While_a_carrier_reaches_both_ends_of_a_cut_link_nothing_is_lost_and_no_circuit_stays_open() =>
        Check(firstSeed: 1, runs: 1, CutLink);

    [Fact]
    [Trait("Category", "Long")]
    public void Delivery_guarantees_hold_for_more_fixed_seeds()
    {
        Check(firstSeed: 3, runs: 10, AnyFault);
        Check(firstSeed: 2, runs: 3, AnyFaultWithDetours);
        Check(firstSeed: 2, runs: 5, CutLink);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void Delivery_guarantees_hold_in_a_flood_beside_a_peer_that_is_cut_off() =>
        Check(firstSeed: 202701100224, runs: 1, AnyFault);

    [Fact]
    [Trait("Category", "Long")]
    public void Delivery_guarantees_hold_for_many_other_seeds() =>
        Check(LongSeeds.First, LongSeeds.Count(300), AnyFault);

    [Fact]
    [Trait("Category", "Long")]
    public void Detours_keep_their_promises_for_many_other_seeds()
    {
        Check(LongSeeds.First, LongSeeds.Count(50), AnyFaultWithDetours);
        Check(LongSeeds.First, LongSeeds.Count(50), CutLink);
    }

    [Theory]
    [InlineData(Layout.ByPath)]
    [InlineData(Layout.AsPeers)]
    public void Delivery_guarantees_hold_for_several_actors_of_a_node(Layout layout) =>
        Check(firstSeed: 1, runs: 1, random => SeveralActors(layout, random));

    [Theory]
    [Trait("Category", "Long")]
    [InlineData(Layout.ByPath)]
    [InlineData(Layout.AsPeers)]
    public void Delivery_guarantees_hold_for_several_actors_and_many_other_seeds(Layout layout) =>
        Check(LongSeeds.First, LongSeeds.Count(40), random => SeveralActors(layout, random));

    // Keys, relays and the application's own connections need one name for each node.
    private static (Group, Traffic, IFaults) SeveralActors(Layout layout, Random random)
    {
        var scenario = Scenario.Draw(random) with { Layout = layout };
        return WithAnyFault(
            layout == Layout.ByPath
                ? scenario with { Detours = scenario.Nodes > 2 && random.Next(2) == 0 }
                : scenario with { HasKeys = false, Relays = false, OwnConnections = false, TotalBytes = null },
            random);
    }

    private static (Group, Traffic, IFaults) AnyFault(Random random) => WithAnyFault(Scenario.Draw(random), random);

    private static (Group, Traffic, IFaults) AnyFaultWithDetours(Random random) =>
        WithAnyFault(Scenario.Draw(random) with { Nodes = random.Next(3, 5), Detours = true }, random);

    private static (Group, Traffic, IFaults) WithAnyFault(Scenario scenario, Random random)
    {
        var group = new Group(scenario, random.Next());
        return (group, new(group, new(random.Next())), new Faults(group, new(random.Next()), random));
    }

    private static (Group, Traffic, IFaults) CutLink(Random random)
    {
        var scenario = Scenario.Draw(random) with
        {
            Nodes = 4,
            Detours = true,
            IsGentle = true,
            Relays = false,
            QueueBytes = null,
            TotalBytes = null
        };
        var group = new Group(scenario, random.Next());
        return (group, new(group, new(random.Next())), new CutLinkFaults(group, new(random.Next())));
    }

    private static (List<string> Problems, int Messages, int Faults) Run(
        long seed, Func<Random, (Group, Traffic, IFaults)> create)
    {
        var (created, traffic, faults) = create(new Random((int)(seed % int.MaxValue)));
        using var group = created;
        var (problems, overflows) = (new List<string>(), new OverflowCheck(group));
        for (var tick = 0; tick < 240; tick++)
        {
            traffic.Step();
            faults.Step(tick);
            group.Pass(Tick);
            problems.AddRange(QueuesAboveTheirLimit(group).Concat(overflows.Step()));
        }
        problems.AddRange(Heal(group));
        var last = traffic.SendOneOfEach();
        problems.AddRange(Heal(group));
        foreach (var (from, to) in group.Links)
            group.Journal.EndLink(from, to, group.LedgerOf(from, to), isKilled: true);
        foreach (var node in group.Network.Nodes.Values)
            group.Journal.AddErrors(node);
        problems.AddRange(group.Journal.Check(group.Scenario, last, faults.Killed));
        var firstOfEachKind = problems.DistinctBy(problem => problem.Split(':')[0]);
        return (
            [.. firstOfEachKind.Select(p => $"Seed {seed}: {p} ({group.Scenario})")],
            group.Journal.Count,
            faults.Count);
    }

    private static IEnumerable<string> QueuesAboveTheirLimit(Group group) =>
        from link in @group.Links
        let stats = @group[link.From].GetMessages(link.To)
        from queue in new[] { stats.Critical, stats.Normal, stats.Bulk }
        where queue.WaitingBytes > (@group.Scenario.QueueBytes ?? 2 * @group.Scenario.TotalBytes)
        select $"memory: {queue.WaitingBytes} bytes of one class wait at {link.From}";

    private static List<string> Heal(Group group)
    {
        while (!group.IsQuiet)
            group.Pass(Tick);
        var deadline = group.Network.Now + TimeToHeal;
        do
            group.Pass(2 * Tick);
        while (Unhealed(group).Any() && group.Network.Now < deadline);
        return [.. Unhealed(group)];
    }

    private static IEnumerable<string> Unhealed(Group group) =>
        from link in @group.Links
        from peer in @group.PeersAt(link.To)
        let state = @group[link.From].GetState(peer)
        let pending = @group[link.From].GetMessages(peer).Ledger.Pending + @group[link.From].GetHeldMessages().Queued
        where state != CircuitState.Closed || pending > 0
        select $"stuck: the circuit from {link.From} to {peer} is {state}, and {pending} messages are pending";

    private void Check(long firstSeed, int runs, Func<Random, (Group, Traffic, IFaults)> create)
    {
        var results = Enumerable.Range(0, runs).Select(i => Run(firstSeed + i, create)).ToList();
        output.WriteLine(
            $"{runs} runs from seed {firstSeed}, {results.Sum(run => run.Messages)} messages, "
            + $"{results.Sum(run => run.Faults)} faults, {results.Count(run => run.Problems.Count > 0)} runs failed");
        var problems = results.SelectMany(run => run.Problems).ToList();
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}
