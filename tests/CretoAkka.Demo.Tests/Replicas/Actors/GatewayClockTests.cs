using System.Text;
using Akka.Actor;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Actors;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>A node whose clock was ahead when its group last served it.</summary>
[Trait("Category", "Long")]
public sealed class GatewayClockTests
{
    private static readonly byte[] Value = Encoding.UTF8.GetBytes("value");

    [Fact]
    public async Task A_node_whose_clock_was_ahead_goes_on_from_the_groups_last_time_stamp()
    {
        await using var replicas = new LocalReplicas(new GatewaySettings { Timeout = Await.Limit });
        var ahead = TimeProvider.System.GetUtcNow().AddHours(1).UtcTicks;
        var clients = ClientNames.Of("node-1").ToList();
        foreach (var client in clients)
        {
            var request = SignedMessage.Sign(
                new Request(client, ahead, new KeyValueOperation.Get("key").Encode()), replicas.Keys.SignerOf(client));
            foreach (var replica in replicas.Group.Replicas)
                replicas.Tell(replica, request);
        }
        await Await.ThatAsync(
            () => clients.TrueForAll(client => replicas.Ledger.HasExecuted("node-1", client, ahead)),
            "all are executed");
        var warnings = replicas.Warnings("node-1");

        foreach (var _ in clients.Append("once more"))
            await replicas.Gateways["node-1"].PutAsync("key", Value, CancellationToken.None);

        Assert.Contains(
            "Later requests get time stamps after that time.",
            $"{warnings.Receive(Await.Limit)}",
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_write_that_others_may_have_executed_is_refused_with_the_reason_and_the_next_one_is_later()
    {
        var group = new ReplicaGroup(["node-1", "node-2", "node-3", "node-4"]);
        using var keys = new Keyring(group.Replicas.Append("node-1/0"));
        using var system = ActorSystem.Create("node-1", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var last = TimeProvider.System.GetUtcNow().AddHours(1).UtcTicks;
        var later = new TaskCompletionSource<long>();
        system.ActorOf(Props.Create(() => new LateReplica(last, later)), "replica");
        var gateway = new Gateway(
            system.ActorOf(GatewayActor.Props(
                new GatewaySettings { RetryInterval = TimeSpan.FromMilliseconds(50), Timeout = Await.Limit },
                [keys.SignerOf("node-1/0")], () => new ReplyCollector(group, keys, 1), new Ledger(),
                TimeProvider.System)),
            Await.Limit);

        var refused = await Assert.ThrowsAsync<TimeoutException>(
            () => gateway.PutAsync("key", Value, CancellationToken.None));
        _ = gateway.PutAsync("key", Value, CancellationToken.None);

        Assert.StartsWith("the clock of this node was ahead earlier", refused.Message, StringComparison.Ordinal);
        Assert.Equal(last + 1, await later.Task.WaitAsync(Await.Limit));
        await system.Terminate();
    }

    // A replica that learns what the others have executed only while the first request is pending.
    private sealed class LateReplica : ReceiveActor
    {
        public LateReplica(long last, TaskCompletionSource<long> later) => Receive<ReplicaProtocol.Submit>(submit =>
        {
            var timestamp = ((Request)submit.Request.Message).Timestamp;
            if (timestamp > last)
                later.TrySetResult(timestamp);
            else if (submit.ToAll)
                Sender.Tell(new ReplicaProtocol.Overtaken(submit.Request, last, IsNew: false));
        });
    }
}
