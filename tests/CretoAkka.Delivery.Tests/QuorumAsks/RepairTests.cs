using Akka.Actor;
using CretoAkka.Delivery.Tests.Support;
using Register;

namespace CretoAkka.Delivery.Tests.QuorumAsks;

/// <summary>The sample's store has one shard on a, b and c. Messages wait for at most 3 s.</summary>
public sealed class RepairTests : TwoNodes
{
    [Fact]
    public void A_replica_gets_the_writes_that_it_has_missed_after_each_outage()
    {
        PeerId[] names = ["a", "b", "c"];
        var maps = new Dictionary<PeerId, ShardMap>();
        foreach (var name in names)
        {
            Network.Start(
                name.Value,
                hocon: "creto { quorum.fault-model = crash, circuit-breaker.fallback.max-queue-time = 3s }",
                replica: node =>
                {
                    var map = maps[name] = new(node.Circuits, names, count: 1);
                    return Props.Create(() => new Replica(map));
                }).Circuits.RegisterMessages(typeof(Query).Assembly);
        }
        Network.Introduce();
        var store = new ShardedStore(A.Circuits, maps["a"]);
        // In an actor, the steps of a write follow each other on the network's thread.
        var client = A.System.ActorOf(Act.On((action, _) => ((Action)action)()));

        for (var outage = 1; outage <= 2; outage++)
        {
            Cut();
            Pass(5);
            Write("missed", $"{outage}");
            Pass(15);
            Network.Wire("a", "b").IsCut = Network.Wire("b", "a").IsCut = false;
            Pass(15);
            Assert.NotEqual($"{outage}", ValueOnB());

            Write("other", "value");

            Assert.Equal($"{outage}", ValueOnB());
        }
        Assert.Empty(Network.WokenByOtherThreads);

        void Write(string key, string value)
        {
            Task write = null!;
            client.Tell(new Action(() => write = store.WriteAsync(key, value)));
            Network.Settle();
            _ = Finish(write);
        }

        string? ValueOnB()
        {
            var read = A.Circuits.AskQuorum<Reply>(new Query(maps["a"][0], "missed"), new() { Among = ["b"] });
            return Finish(read).GetAwaiter().GetResult()["b"].Versions.FirstOrDefault()?.Value;
        }
    }

    private TTask Finish<TTask>(TTask call)
        where TTask : Task
    {
        Network.PassUntil(() => call.IsCompleted, Seconds(5));
        Pass(1);
        Assert.True(call.IsCompletedSuccessfully);
        return call;
    }
}
