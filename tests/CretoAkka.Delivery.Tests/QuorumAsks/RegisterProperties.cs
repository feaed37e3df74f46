using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Quorums;
using Register;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>
/// Each of six nodes uses the sample's store, while nodes hang or die, links are slow or cut, and the two shards move.
/// </summary>
[Trait("Category", "CpuBound")]
public sealed class RegisterProperties
{
    private static readonly PeerId[] Names = ["a", "b", "c", "d", "e", "f"];

    private static readonly string[] Keys = ["x", "y"];

    public static TheoryData<int> OtherSeeds => [.. Enumerable.Range(3, LongSeeds.Count(40))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_store_is_linearizable_while_its_shards_move(int seed)
    {
        var (histories, moves) = Run(seed);

        Assert.InRange(moves, 3, int.MaxValue);
        Assert.InRange(histories.Sum(history => history.Count(one => !one.IsWrite)), 100, int.MaxValue);
        Assert.All(histories, history => Assert.Null(Linearizability.Violation(history)));
    }

    [Theory]
    [MemberData(nameof(OtherSeeds))]
    [Trait("Category", "Long")]
    public void The_store_is_linearizable_for_other_seeds(int seed) =>
        The_store_is_linearizable_while_its_shards_move(seed);

    [Fact]
    [Trait("Category", "Long")]
    public void A_run_repeats_under_its_seed() => Assert.Equal(Run(1).Histories, Run(1).Histories);

    [Fact]
    public void The_check_fails_if_reads_and_writes_leave_out_AndAmong() => Assert.Contains(
        Enumerable.Range(1, 20),
        seed => Run(seed, isFaulty: true).Histories.Any(history => Linearizability.Violation(history) is not null));

    private static (List<Operation>[] Histories, int Moves) Run(int seed, bool isFaulty = false)
    {
        using var network = new VirtualNetwork { Seed = seed, Hocon = "creto.quorum.fault-model = crash" };
        var (random, clock, moves) = (new Random(seed), 0L, 0);
        var histories = Array.ConvertAll(Keys, _ => new List<Operation>());
        var nodes = Array.ConvertAll(Names, name => new Node(network, name, isFaulty));
        network.Introduce();
        Task[] moving = [.. Keys.Select(_ => Task.CompletedTask)];
        for (var step = 0; step < 600; step++)
        {
            if (step % 15 == 0)
                Disturb(network, random, mayKill: step == 450);
            var (node, key) = (nodes[random.Next(nodes.Length)], random.Next(Keys.Length));
            var isWrite = random.Next(4) == 0;
            node.Run(() => _ = UseAsync(node, key, isWrite));
            if (step % 5 == 0 && moving[key].IsCompleted)
                moving[key] = MoveAsync(key, [.. Names.OrderBy(_ => random.Next()).Take(3)]);
            network.Pass(TimeSpan.FromMilliseconds(random.Next(30)));
        }
        Assert.Empty(network.WokenByOtherThreads);
        return (histories, moves);

        Task MoveAsync(int shard, PeerId[] replicas)
        {
            var ended = new TaskCompletionSource();
            nodes[0].Run(() => _ = nodes[0].Mover.MoveAsync(shard, replicas).ContinueWith(
                move => (moves += move.IsCompletedSuccessfully ? 1 : 0, ended.TrySetResult()),
                CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default));
            return ended.Task;
        }

        async Task UseAsync(Node node, int key, bool isWrite)
        {
            var (history, start, index) = (histories[key], ++clock, histories[key].Count);
            try
            {
                if (isWrite)
                {
                    history.Add(new(IsWrite: true, $"{start}", start, End: long.MaxValue));
                    await node.Store.WriteAsync(Keys[key], $"{start}");
                    history[index] = history[index] with { End = ++clock };
                }
                else
                    history.Add(new(IsWrite: false, await node.Store.ReadAsync(Keys[key]), start, ++clock));
            }
            catch (NoQuorumException)
            {
                // A failed read has returned nothing, and a failed write stays open.
            }
        }
    }

    private static void Disturb(VirtualNetwork network, Random random, bool mayKill)
    {
        foreach (var from in Names)
        {
            network.Nodes[from.Value].IsPaused = random.Next(8) == 0;
            foreach (var wire in Names.Where(to => to != from).Select(to => network.Wire(from.Value, to.Value)))
            {
                wire.IsCut = random.Next(12) == 0;
                wire.Latency = TimeSpan.FromMilliseconds(random.Next(3) == 0 ? 120 : 2);
            }
        }
        if (mayKill)
            network.Nodes[Names[random.Next(Names.Length)].Value].Kill();
    }

    private sealed class Node
    {
        private readonly IActorRef _client;

        public Node(VirtualNetwork network, PeerId name, bool isFaulty)
        {
            ShardMap shards = null!;
            var node = network.Start(name.Value, replica: self =>
            {
                shards = new(self.Circuits, Names, Keys.Length);
                return Props.Create(() => new Replica(shards));
            });
            node.Circuits.RegisterMessages(typeof(Query).Assembly);
            node.Circuits.AddPeer(name, node.Replica);
            Mover = new(node.Circuits, shards);
            Store = isFaulty ? new StoreWithoutAndAmong(node.Circuits, shards) : Mover;
            _client = node.System.ActorOf(Act.On((action, _) => ((Action)action)()));
        }

        public ShardedStore Mover { get; }

        public ShardedStore Store { get; }

        // A node that hangs or is dead starts nothing.
        public void Run(Action action) => _client.Tell(action);
    }

    private sealed class StoreWithoutAndAmong(PeerCircuits circuits, ShardMap shards) : ShardedStore(circuits, shards)
    {
        protected override AskQuorumOptions<Reply> QuorumOf(Placement shard) => new() { Among = shard.Replicas };
    }
}
