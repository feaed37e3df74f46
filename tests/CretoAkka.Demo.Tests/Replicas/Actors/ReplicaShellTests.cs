using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Sending;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Replicas.Tests.Actors;

/// <summary>The interaction between a replica and its circuits.</summary>
[Trait("Category", "Long")]
public sealed class ReplicaShellTests : IAsyncDisposable
{
    private readonly LocalReplicas _replicas = new(new GatewaySettings());

    public ValueTask DisposeAsync() => _replicas.DisposeAsync();

    [Fact]
    public async Task A_peer_that_is_back_is_sent_one_status()
    {
        await _replicas.StatusAsync("node-2"); // Waits until the replica has subscribed to events.
        _replicas.Recover("node-2", "node-3");

        await Await.ThatAsync(() => !_replicas.Sent.IsEmpty, "something is sent");
        await _replicas.StatusAsync("node-2"); // Waits until the event is handled.
        Assert.Equal([("node-2", "node-3", MessageKind.Status)], _replicas.Sent);
    }

    [Fact]
    public async Task A_stable_checkpoint_advances_the_watermarks_of_slots_and_checkpoints()
    {
        var interval = ReplicaSettings.Default.CheckpointInterval;
        for (var n = 0; n < interval; n++)
            await _replicas.Gateways["node-1"].PutAsync("a", default, CancellationToken.None);

        foreach (var name in _replicas.Group.Replicas)
        {
            await Await.ThatAsync(() => Of(name).Count() >= 2, $"{name} has a stable checkpoint");
            Assert.Equal(
                [(SendingLabels.Slots, interval), (SendingLabels.Checkpoints, interval - 1)], Of(name).Take(2));
        }
    }

    [Fact]
    public async Task A_primary_that_the_circuits_suspect_is_replaced_and_the_links_learn_of_the_next_one()
    {
        foreach (var name in _replicas.Group.Replicas)
            await _replicas.StatusAsync(name); // Waits until the replica has subscribed to events.
        Assert.Equal(
            _replicas.Group.Replicas.Select(name => (name, "node-1", 0L)), _replicas.Primaries.OrderBy(p => p.By));

        _replicas.Deafen("node-1");
        foreach (var name in _replicas.Group.Replicas.Skip(1))
            _replicas.Suspect(name, "node-1", 0);
        await _replicas.Gateways["node-2"].PutAsync("a", default, CancellationToken.None);
        Assert.Contains(("node-2", "node-2", 1L), _replicas.Primaries);
    }

    [Fact]
    public async Task A_primary_whose_calls_fail_stays_until_it_is_silent()
    {
        await using var replicas = new LocalReplicas(
            new GatewaySettings { RetryInterval = TimeSpan.FromHours(1), Timeout = TimeSpan.FromHours(1) });
        await replicas.StatusAsync("node-2"); // Waits until the replica has subscribed to events.
        replicas.Deafen("node-2");
        _ = replicas.Gateways["node-2"].PutAsync("a", default, CancellationToken.None);
        await Await.ThatAsync(
            () => replicas.Sent.Any(sent => sent is ("node-2", "node-1", MessageKind.Request)), "the request is sent");

        replicas.Tell("node-2", SignedMessage.Sign(new Complaint("node-3", 1), replicas.Keys.SignerOf("node-3")));
        replicas.FailOnlyCalls = true;
        replicas.Suspect("node-2", "node-1", 0);
        Assert.True((await replicas.StatusAsync("node-2")).InView);

        replicas.FailOnlyCalls = false;
        await Await.ThatAsync(() => replicas.Primaries.Contains(("node-2", "node-2", 1L)), "the replica moves on");
    }

    [Fact]
    public async Task Users_of_a_replica_that_left_its_view_alone_are_served_without_a_retry()
    {
        await using var replicas = new LocalReplicas(
            new GatewaySettings { RetryInterval = TimeSpan.FromHours(1), Timeout = TimeSpan.FromHours(1) });
        await replicas.StatusAsync("node-2"); // Waits until the replica has subscribed to events.
        replicas.Deafen("node-2");
        var unheard = replicas.Gateways["node-2"].PutAsync("a", default, CancellationToken.None);
        await Await.ThatAsync(
            () => replicas.Sent.Any(sent => sent is ("node-2", "node-1", MessageKind.Request)), "the request is sent");
        // A replica keeps a promise that it made before it lost its data.
        var promise = new ViewChange("node-2", 1, StableProof.Beginning, []);
        replicas.Tell("node-2", SignedMessage.Sign(promise, replicas.Keys.SignerOf("node-2")));
        Assert.False((await replicas.StatusAsync("node-2")).InView);
        replicas.Heal("node-2");

        await replicas.Gateways["node-2"].PutAsync("b", default, CancellationToken.None);

        Assert.False(unheard.IsCompleted);
        Assert.False((await replicas.StatusAsync("node-2")).InView);
    }

    private IEnumerable<(string Lane, long Instance)> Of(string name) =>
        _replicas.Watermarks.Where(mark => mark.By == name && mark.Lane != SendingLabels.Views)
            .Select(mark => (mark.Lane, mark.Instance));
}
