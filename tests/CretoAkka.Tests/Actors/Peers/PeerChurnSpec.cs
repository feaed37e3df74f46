using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Peers;

public class PeerChurnSpec : CircuitTestKit
{
    private static readonly PeerId Node2 = "node-2";

    [Fact]
    [Trait("Rule", "peers")]
    public void An_outcome_of_a_removed_peer_does_not_affect_a_new_peer_of_the_same_name()
    {
        var permits = Enumerable.Range(0, 3).Select(_ =>
        {
            Assert.True(Circuits.TryAcquire(Node2, out var permit));
            return permit;
        }).ToList();
        Assert.True(Circuits.RemovePeer(Node2));
        Circuits.AddPeer(Node2);
        foreach (var permit in permits)
            Circuits.Complete(permit, Outcome.Failure);
        Settle();

        ExpectNoMsg(TimeSpan.Zero);
        Assert.Equal((CircuitState.Closed, 0L), (Circuits.GetStats(Node2).State, Circuits.GetStats(Node2).Failures));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [Trait("Rule", "names")]
    public void A_long_name_that_is_cut_within_an_escape_is_a_peer_like_any_other(int before)
    {
        var supervisor = Identity();
        var name = new string('a', before) + new string('я', 100);
        Fail(name, 3);
        Assert.Equal(name, ExpectMsg<CircuitOpened>().Peer.Value);
        Assert.Equal(supervisor, Identity());
    }

    [Fact]
    [Trait("Rule", "names")]
    public void A_command_without_a_peer_is_answered_and_harms_no_circuit()
    {
        Fail(Node2, 3);
        ExpectMsg<CircuitOpened>();
        Circuits.Supervisor.Tell(new RecordFailure(default), TestActor);
        Assert.Equal(default, ExpectMsg<PeerUnknown>().Peer);

        Circuits.Reset(Node2);
        ExpectMsg<CircuitClosed>();
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void A_forced_mode_for_no_time_is_refused_where_it_is_written()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => new ForceOpen(Node2, TimeSpan.Zero));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ForceClose(Node2, TimeSpan.FromSeconds(-1)));
        Assert.Throws<ArgumentOutOfRangeException>(() => Circuits.ForceOpen(Node2, TimeSpan.Zero));
    }

    [Fact]
    public async Task Peers_that_come_and_go_under_calls_leave_no_call_behind()
    {
        using var done = new CancellationTokenSource();
        var churn = Task.Run(async () =>
        {
            while (!done.IsCancellationRequested)
            {
                Circuits.RemovePeer(Node2);
                Circuits.AddPeer(Node2);
                // Wait for the supervisor, or its mailbox would keep growing while the calls run.
                await Circuits.Supervisor.Ask<Statistics>(new GetStats(Node2));
            }
        });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            for (var i = 0; i < 2_000; i++)
            {
                try
                {
                    Assert.Equal(i, await Circuits.ExecuteAsync(Node2, async _ =>
                    {
                        await Task.Yield();
                        return i % 3 == 0 ? throw new FormatException() : i;
                    }));
                }
                catch (Exception e) when (e is FormatException or CircuitOpenException)
                {
                }
            }
        })));
        await done.CancelAsync();
        await churn;
        Circuits.RemovePeer(Node2);
        Circuits.AddPeer(Node2);
        Settle();
        Assert.Equal((0L, 0), (Circuits.GetStats(Node2).Failures, Circuits.GetStats(Node2).ProbesInFlight));
    }

    private long Identity()
    {
        Circuits.Supervisor.Tell(new Identify(1), TestActor);
        return ExpectMsg<ActorIdentity>().Subject.Path.Uid;
    }
}
