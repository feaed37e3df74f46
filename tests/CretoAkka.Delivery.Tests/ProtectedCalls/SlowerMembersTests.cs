using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.ProtectedCalls;

/// <summary>A leader calls its followers fifty times a second, and gives up on b. All have answered in 5 ms.</summary>
[Trait("Rule", "outcomes")]
public sealed class SlowerMembersTests : CallingNode
{
    private CallOptions? _options;

    [Theory]
    [InlineData(null, "c")]
    [InlineData("append", "c")]
    [InlineData("append", "cde")]
    [InlineData(null, "")]
    public void The_slowest_member_is_used_again_after_all_have_become_slower(string? kind, string others)
    {
        StartGroup(kind, others);

        Run(seconds: 40, others, theirLatency: 0.2, patience: 0.2, latency: 0.4);
        Assert.Equal(CircuitState.Closed, State);
        Run(seconds: 40, others, theirLatency: 0.2, patience: 0.2, latency: 0.4);

        Assert.Equal((1, CircuitState.Closed), (A.Circuits.GetStats("b").Trips, State));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("append")]
    public void A_hung_member_stays_cut_off_if_the_leader_waits_much_longer_than_the_others_need(string? kind)
    {
        StartGroup(kind, "c");
        A.Circuits.AddPeer("d");

        Run(seconds: 80, "c", theirLatency: 0.005, patience: 0.5, latency: Never);
        Assert.Equal((1, 0), (A.Circuits.GetStats("b").Trips, A.EventsOf<CircuitClosed>().Count));

        Run(seconds: 2, "c", theirLatency: 0.005, patience: 0.5, latency: 0.005);
        Assert.Equal(CircuitState.Closed, State);
    }

    [Theory]
    [InlineData(0.2, CircuitState.Closed)]
    [InlineData(0.005, CircuitState.HalfOpen)]
    public void The_members_of_a_group_are_compared_in_the_same_way(double theirLatency, CircuitState expected)
    {
        Start(nodes: "a");
        A.Circuits.SetGroup("shard", ["a", "b", "c"]);
        Run(seconds: 2, "c", theirLatency: 0.005, patience: 1, latency: 0.005);

        Run(seconds: 40, "c", theirLatency, patience: 0.2, latency: 0.4);

        Assert.Equal(expected, State);
    }

    private void StartGroup(string? kind, string others)
    {
        Start("creto.quorum { fault-model = crash, members { a = 1, b = 1, c = 1, d = 1, e = 1 } }", "a");
        _options = new() { Kind = kind };
        Run(seconds: 2, others, theirLatency: 0.005, patience: 1, latency: 0.005);
    }

    // Only the first of the other members has the given latency. The rest stay fast.
    private void Run(double seconds, string others, double theirLatency, double patience, double latency)
    {
        for (var round = 0; round < seconds * 50; round++, Pass(0.02))
        {
            foreach (var other in others)
                Send($"{other}", other == 'c' ? theirLatency : 0.005, CancellationToken.None);
            Send("b", latency, new CancellationTokenSource(Seconds(patience), A.Time).Token);
        }
    }

    private void Send(string peer, double latency, CancellationToken token) =>
        _ = A.Circuits.TryExecuteAsync(peer, _ => AnswerAfter(latency), token, _options).AsTask();
}
