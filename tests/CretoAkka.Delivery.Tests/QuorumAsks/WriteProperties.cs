using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>
/// Node a makes the same writes twice, with <c>AskQuorum</c> and with a loop of <c>Tell</c>, while the other members
/// hang, are cut off, start late and restart.
/// </summary>
[Trait("Category", "CpuBound")]
public sealed class WriteProperties
{
    private const int Writes = 300;
    private const int WritesInTimeout = 10;

    private static readonly TimeSpan Interval = Ms(100);
    private static readonly string[] Others = ["b", "c", "d", "e"];

    public static TheoryData<int> OtherSeeds => [.. Enumerable.Range(4, LongSeeds.Count(40))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_process_that_lives_through_a_fault_gets_what_it_would_get_by_Tell(int seed)
    {
        var (asked, told) = (Run(seed, asks: true), Run(seed, asks: false));

        foreach (var name in Others)
        {
            // A process may lack the requests whose time ran out before its start.
            var first = asked[name][^1].StartedAt - WritesInTimeout + 1;
            Assert.Equal(Enumerable.Range(0, Writes).Where(write => write >= first), Since(first, told[name]));
            Assert.Equal(Since(first, told[name]), Since(first, asked[name]));
            Assert.All(asked[name], process => Assert.Equal(process.Got.Distinct().Order(), process.Got));
        }
    }

    [Theory]
    [MemberData(nameof(OtherSeeds))]
    [Trait("Category", "Long")]
    public void It_does_so_for_other_seeds(int seed) =>
        A_process_that_lives_through_a_fault_gets_what_it_would_get_by_Tell(seed);

    // Whether the last message before a kill reaches the old process, the new one or both is a matter of timing.
    private static IEnumerable<int> Since(int first, List<Process> processes) =>
        processes.SelectMany(process => process.Got).Where(write => write >= first).Distinct().Order();

    private static Dictionary<string, List<Process>> Run(int seed, bool asks)
    {
        using var network = new VirtualNetwork { Seed = seed, Hocon = QuorumGroup.Members };
        var (random, processes) = (new Random(seed), Others.ToDictionary(name => name, _ => new List<Process>()));
        var a = network.Start("a", replica: _ => Act.Echo);
        Array.ForEach(Others, name => a.Circuits.AddPeer(name, VirtualNode.AddressOf(name)));
        Array.ForEach(Others[..^1], name => Start(name, 0));
        network.Wire("a", "b").IsCut = true;
        for (var write = 0; write < Writes; write++, network.Pass(Interval))
        {
            if (write % 20 == 10)
                Disturb(Others[random.Next(Others.Length)], write);
            if (asks)
                _ = a.Circuits.AskQuorum<int>(write, new() { Timeout = WritesInTimeout * Interval });
            else
                Array.ForEach(Others, name => a.Circuits.GetActor(name).Tell(write, a.Received));
        }
        Array.ForEach(Others, name => Heal(name, Writes));
        network.Pass(Seconds(20));
        return processes;

        void Start(string name, int write)
        {
            var process = new Process(write, []);
            processes[name].Add(process);
            network.Start(name, replica: _ => Act.On((message, context) =>
            {
                process.Got.Add((int)message);
                context.Sender.Tell(message);
            }));
            network.Introduce();
        }

        void Disturb(string name, int write)
        {
            var fault = random.Next(8);
            if (network.Nodes.GetValueOrDefault(name) is not { IsDead: false } node)
                Start(name, write);
            else if (fault == 0)
                node.Kill();
            else if (fault == 1)
                node.IsPaused = true;
            else if (fault == 2)
                network.Wire("a", name).IsCut = true;
            else if (fault == 3)
                network.Wire(name, "a").IsCut = true;
            else if (fault == 4)
                network.Freeze(name);
            else
                Heal(name, write);
        }

        void Heal(string name, int write)
        {
            if (network.Nodes.GetValueOrDefault(name) is not { IsDead: false })
                Start(name, write);
            network.Nodes[name].IsPaused = network.Wire("a", name).IsCut = network.Wire(name, "a").IsCut = false;
            network.Freeze(name, frozen: false);
        }
    }

    private sealed record Process(int StartedAt, List<int> Got);
}
