using Akka.Event;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Actors;

public sealed class RefusedMessageTests
{
    [Fact]
    public async Task A_replica_logs_once_for_each_peer_and_reason_what_it_cannot_send()
    {
        await using var replicas = new LocalReplicas(new GatewaySettings());
        var warnings = replicas.Warnings("node-1");
        await replicas.StatusAsync("node-1"); // Waits until the replica has started.
        var part = SignedMessage.Sign(new StateChunk("node-1", Bytes.Of([1])), replicas.Keys.SignerOf("node-1"));

        replicas.Refuse("node-1", "node-4", part, "17000 bytes are too many.");
        replicas.Refuse("node-1", "node-4", part, "18000 bytes are too many.");
        replicas.Refuse("node-1", "node-3", part, "17000 bytes are too many.");
        replicas.Refuse("node-1", "node-4", part, "It has no address.");

        string Next() => $"{((Warning)warnings.Receive(Await.Limit)).Message}";
        const string begin = "node-1 cannot send a StateChunk to ";
        Assert.Equal(begin + "node-4, which may fall behind without it: 17000 bytes are too many.", Next());
        Assert.Equal(begin + "node-3, which may fall behind without it: 17000 bytes are too many.", Next());
        Assert.Equal(begin + "node-4, which may fall behind without it: It has no address.", Next());
    }
}
