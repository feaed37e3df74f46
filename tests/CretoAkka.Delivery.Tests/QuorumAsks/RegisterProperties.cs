using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using Register;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>Each of five nodes uses the sample's register, while nodes hang or die and links are slow or cut.</summary>
[Trait("Category", "CpuBound")]
public sealed class RegisterProperties
{
    private static readonly string[] Names = ["a", "b", "c", "d", "e"];

    public static TheoryData<int> OtherSeeds => [.. Enumerable.Range(4, LongSeeds.Count(40))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_register_is_linearizable(int seed)
    {
        var history = Run(seed, circuits => new QuorumRegister(circuits).ReadAsync());

        Assert.InRange(history.Count(one => !one.IsWrite), 100, int.MaxValue);
        Assert.Null(Linearizability.Violation(history));
    }

    [Theory]
    [MemberData(nameof(OtherSeeds))]
    [Trait("Category", "Long")]
    public void The_register_is_linearizable_for_other_seeds(int seed) => The_register_is_linearizable(seed);

    [Fact]
    public void A_run_repeats_under_its_seed() => Assert.Equal(
        Run(1, circuits => new QuorumRegister(circuits).ReadAsync()),
        Run(1, circuits => new QuorumRegister(circuits).ReadAsync()));

    [Fact]
    public void The_check_finds_reads_that_do_not_complete_a_write()
    {
        Assert.Contains(
            Enumerable.Range(1, 10), seed => Linearizability.Violation(Run(seed, ReadOnlyAsync)) is not null);

        static async Task<string> ReadOnlyAsync(PeerCircuits circuits) =>
            (await circuits.AskQuorum<Versioned>(new Query())).Values.Aggregate(Versioned.Later).Value;
    }

    private static List<Operation> Run(int seed, Func<PeerCircuits, Task<string>> read)
    {
        using var network = Start(seed);
        var (random, history, clock) = (new Random(seed), new List<Operation>(), 0L);
        var clients = Array.ConvertAll(Names, name => network.Nodes[name].System.ActorOf(
            Act.On((isWrite, context) => _ = UseAsync(PeerCircuits.Get(context.System), (bool)isWrite))));
        for (var step = 0; step < 600; step++)
        {
            if (step % 15 == 0)
                Disturb(network, random, mayKill: step == 450);
            clients[random.Next(clients.Length)].Tell(random.Next(4) == 0);
            network.Pass(TimeSpan.FromMilliseconds(random.Next(30)));
        }
        Assert.Empty(network.WokenByOtherThreads);
        return history;

        async Task UseAsync(PeerCircuits circuits, bool isWrite)
        {
            var (start, index) = (++clock, history.Count);
            try
            {
                if (isWrite)
                {
                    history.Add(new(IsWrite: true, $"{start}", start, End: long.MaxValue));
                    await new QuorumRegister(circuits).WriteAsync($"{start}");
                    history[index] = history[index] with { End = ++clock };
                }
                else
                    history.Add(new(IsWrite: false, await read(circuits), start, ++clock));
            }
            catch (NoQuorumException)
            {
                // A failed read has returned nothing, and a failed write stays open.
            }
        }
    }

    private static VirtualNetwork Start(int seed)
    {
        var network = new VirtualNetwork { Seed = seed, Hocon = QuorumGroup.Members };
        foreach (var name in Names)
        {
            var node = network.Start(name, replica: _ => Props.Create(() => new Replica()));
            node.Circuits.RegisterMessages(typeof(Query).Assembly);
            node.Circuits.AddPeer(name, node.Replica);
        }
        network.Introduce();
        return network;
    }

    private static void Disturb(VirtualNetwork network, Random random, bool mayKill)
    {
        foreach (var from in Names)
        {
            network.Nodes[from].IsPaused = random.Next(8) == 0;
            foreach (var wire in Names.Where(to => to != from).Select(to => network.Wire(from, to)))
            {
                wire.IsCut = random.Next(12) == 0;
                wire.Latency = TimeSpan.FromMilliseconds(random.Next(3) == 0 ? 120 : 2);
            }
        }
        if (mayKill)
            network.Nodes[Names[random.Next(Names.Length)]].Kill();
    }
}
