using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Circuits;

/// <summary>A burst that is slow to handle, over real Akka.Remote on loopback.</summary>
[Trait("Rule", "queues")]
[Trait("Category", "Long")]
public sealed class BothDirectionsTests : RemoteNetworkTest
{
    private const int Burst = 2000;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(30);

    [Fact]
    public void Messages_leave_and_arrive_while_a_burst_is_still_being_queued()
    {
        var (leader, follower) = (Node("leader"), Node("follower"));
        var (atLeader, atFollower) = (CreateTestProbe(leader, "replica"), CreateTestProbe(follower, "replica"));
        leader.Circuits.AddPeer("follower", follower.AddressOf("replica"));
        follower.Circuits.AddPeer("leader", leader.AddressOf("replica"));
        using var isDone = new ManualResetEventSlim();
        var queued = 0;
        leader.Circuits.DeclareTraits<int>(_ =>
        {
            isDone.Wait(Wait / Burst);
            Interlocked.Increment(ref queued);
            return MessageTraits.Default;
        });

        for (var i = 0; i < Burst; i++)
            leader.Circuits.Send("follower", i);
        atFollower.ExpectMsg(0, Wait);
        follower.Circuits.Send("leader", "vote");
        atLeader.ExpectMsg("vote", Wait);
        var queuedByThen = Volatile.Read(ref queued);
        isDone.Set();

        Assert.InRange(queuedByThen, 1, Burst - 1);
        Assert.Equal(Enumerable.Range(1, Burst - 1).Cast<object>(), atFollower.ReceiveN(Burst - 1, Wait));
    }
}
