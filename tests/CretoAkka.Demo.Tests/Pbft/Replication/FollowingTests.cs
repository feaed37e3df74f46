using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Replication;
using CretoAkka.Pbft.Tests.Support;

namespace CretoAkka.Pbft.Tests.Replication;

public sealed class FollowingTests : IDisposable
{
    private static readonly ReplicaSettings Following = ReplicaSettings.Default with { Mode = ReplicaMode.Recovering };

    private readonly Bench _bench = new("node-2", settings: Following);

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void A_follower_executes_and_replies_without_voting()
    {
        var request = _bench.Put("a", "1");
        var outputs = _bench.Deliver(
            _bench.PrePrepare(1, request),
            _bench.Prepare("node-3", 1, request), _bench.Prepare("node-4", 1, request),
            _bench.Commit("node-1", 1, request),
            _bench.Commit("node-3", 1, request),
            _bench.Commit("node-4", 1, request));

        Assert.Empty(outputs.Broadcasts());
        Assert.Equal([1], outputs.ExecutedSequences());
        Assert.Single(outputs.Replies());
    }

    [Fact]
    public void A_follower_does_not_count_itself_toward_a_quorum()
    {
        var request = _bench.Put("a", "1");
        var outputs = _bench.Deliver(
            _bench.PrePrepare(1, request),
            _bench.Prepare("node-3", 1, request), _bench.Prepare("node-4", 1, request),
            _bench.Commit("node-1", 1, request), _bench.Commit("node-3", 1, request));
        Assert.Empty(outputs);
    }

    [Fact]
    public void A_follower_that_is_the_primary_orders_no_request()
    {
        using var primary = new Bench("node-1", settings: Following);
        Assert.Equal(Verdict.Ignore, primary.Deliver(primary.Put("a", "1")).IsRejected(RejectReason.NotVoting).Verdict);
    }

    [Fact]
    public void A_follower_relays_requests_and_repeats_replies()
    {
        var request = _bench.Put("a", "1");
        Assert.Single(_bench.Deliver(request).Sent<Request>("node-1"));
        _bench.Tick();
        _bench.Deliver(_bench.Status("node-3", 1));
        _bench.Deliver(_bench.Committed("node-3", _bench.Certificate(1, request, "node-1", "node-3", "node-4")));
        Assert.Single(_bench.Deliver(request).Replies());
    }
}
