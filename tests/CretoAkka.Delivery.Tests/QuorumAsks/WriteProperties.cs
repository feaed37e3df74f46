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
        var (random, members) = (new Random(seed), Array.ConvertAll(Others, name => new Member(network, name)));
        var a = network.Start("a", replica: _ => Act.Echo);
        Array.ForEach(Others, name => a.Circuits.AddPeer(name, VirtualNode.AddressOf(name)));
        Array.ForEach(members[..^1], member => member.Heal(write: 0));
        network.Wire("a", "b").IsCut = true;
        for (var write = 0; write < Writes; write++, network.Pass(Interval))
        {
            if (write % 20 == 10)
                members[random.Next(members.Length)].Disturb(random.Next(8), write);
            if (asks)
                _ = a.Circuits.AskQuorum<int>(write, new() { Timeout = WritesInTimeout * Interval });
            else
                Array.ForEach(Others, name => a.Circuits.GetActor(name).Tell(write, a.Received));
        }
        Array.ForEach(members, member => member.Heal(Writes));
        network.Pass(Seconds(20));
        return members.ToDictionary(member => member.Name, member => member.Processes);
    }

    private sealed record Process(int StartedAt, List<int> Got);

    private sealed class Member(VirtualNetwork network, string name)
    {
        public string Name => name;

        public List<Process> Processes { get; } = [];

        private VirtualNode? Running => network.Nodes.GetValueOrDefault(name) is { IsDead: false } node ? node : null;

        public void Disturb(int fault, int write)
        {
            if (Running is not { } node)
                Start(write);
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
                Heal(write);
        }

        public void Heal(int write)
        {
            (Running ?? Start(write)).IsPaused = false;
            network.Wire("a", name).IsCut = network.Wire(name, "a").IsCut = false;
            network.Freeze(name, frozen: false);
        }

        private VirtualNode Start(int write)
        {
            var process = new Process(write, []);
            Processes.Add(process);
            var node = network.Start(name, replica: _ => Act.On((message, context) =>
            {
                process.Got.Add((int)message);
                context.Sender.Tell(message);
            }));
            network.Introduce();
            return node;
        }
    }
}
