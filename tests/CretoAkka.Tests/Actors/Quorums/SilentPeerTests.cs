using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Tests.Quorums;

[Trait("Rule", "advice")]
public sealed class SilentPeerTests : IDisposable
{
    private readonly VirtualNetwork _network = new() { Seed = 1 };

    public SilentPeerTests() => _network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));

    private PeerCircuits A => _network.Nodes["a"].Circuits;

    private PeerReport B => A.FindPeer("b")!;

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_peer_is_silent_before_its_first_answer_and_during_an_outage(bool isKilled)
    {
        _network.Pass(Seconds(1));
        Assert.Equal((true, null), (B.IsSilent, B.SilentFor));
        StartB();
        Assert.False(B.IsSilent);

        if (isKilled)
            _network.Nodes["b"].Kill();
        _network.Freeze("b");
        _network.PassUntil(() => B.Stats.State == CircuitState.Open, Seconds(5));
        _network.Pass(Seconds(40), () => Assert.True(B.IsSilent));

        _network.Freeze("b", false);
        if (isKilled)
            _network.Start("b");
        _network.PassUntil(() => !B.IsSilent, Seconds(10));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(5)]
    public void A_peer_that_hangs_after_some_stalls_is_silent_at_once_but_never_while_it_answers(int stalls)
    {
        StartB();
        for (var stall = 0; stall < stalls; stall++)
        {
            _network.Nodes["b"].IsPaused = true;
            _network.Pass(Seconds(3), () => A.Send("b", "vote"));
            _network.Nodes["b"].IsPaused = false;
            _network.Pass(Seconds(0.2));
            _network.Pass(Seconds(0.8), () => Assert.False(B.IsSilent));
        }
        Assert.NotEqual(CircuitState.Closed, B.Stats.State);

        _network.Nodes["b"].IsPaused = true;

        _network.PassUntil(() => B.SilentFor is not null, Seconds(2));
    }

    [Fact]
    public void Calls_that_time_out_do_not_make_a_peer_silent_until_its_session_stops_answering()
    {
        StartB();

        TimeOutCalls("b");
        _network.Pass(Seconds(5), () => Assert.Equal((false, null), (B.IsSilent, B.SilentFor)));

        Assert.NotEqual(CircuitState.Closed, B.Stats.State);
        _network.Nodes["b"].IsPaused = true;
        _network.PassUntil(() => B.IsSilent, Seconds(2), () => A.Send("b", "vote"));
    }

    [Theory]
    [InlineData(1, true, 1.5)]
    [InlineData(20, true, 1.5)]
    [InlineData(50, true, 1.5)]
    [InlineData(20, false, 10)]
    public void A_peer_that_hangs_while_calls_keep_its_circuit_open_is_silent_until_it_answers_again(
        int hangsAfter, bool getsVotes, double seconds)
    {
        StartB();
        _network.PassUntil(() => B.Stats.State == CircuitState.Open, Seconds(20), Use);
        _network.Pass(Seconds(hangsAfter), () =>
        {
            Use();
            Assert.False(B.IsSilent);
        });

        _network.Nodes["b"].IsPaused = true;
        _network.PassUntil(() => B.IsSilent, Seconds(seconds), Use);
        _network.Pass(Seconds(45), () =>
        {
            Use();
            Assert.True(B.IsSilent);
        });

        _network.Nodes["b"].IsPaused = false;
        _network.PassUntil(() => !B.IsSilent, Seconds(1), Use);

        void Use()
        {
            if (_network.Now.Milliseconds % 100 != 0)
                return;
            if (getsVotes)
                A.Send("b", "vote");
            _ = A.TryExecuteAsync("b", static _ => new TaskCompletionSource<int>().Task).AsTask();
        }
    }

    [Fact]
    public void A_peer_that_hangs_just_after_reports_have_opened_its_circuit_is_silent_until_it_answers_again()
    {
        StartB();
        for (var i = 0; i < 5; i++)
            A.RecordFailure("b");
        Assert.Equal((CircuitState.Open, false), (B.Stats.State, B.IsSilent));

        _network.Nodes["b"].IsPaused = true;
        _network.PassUntil(() => B.IsSilent, Seconds(1.5), () => A.Send("b", "vote"));

        _network.Nodes["b"].IsPaused = false;
        _network.PassUntil(() => !B.IsSilent, Seconds(1));
    }

    [Fact]
    public void A_peer_that_gets_only_calls_is_silent_if_they_time_out()
    {
        Assert.True(A.TryAcquire("database", out var permit));
        A.Complete(permit, Outcome.Success);
        _network.Pass(Seconds(1));
        Assert.False(A.FindPeer("database")!.IsSilent);

        TimeOutCalls("database");

        Assert.True(A.FindPeer("database")!.IsSilent);
    }

    [Fact]
    public void A_peer_whose_target_is_stuck_is_silent_although_its_process_answers()
    {
        var work = new TaskCompletionSource();
        _network.Start("b", replica: _ => Props.Create(() => new Worker(work.Task)));

        _network.PassUntil(() => B.Stats.State == CircuitState.Open, Seconds(60), () => A.Send("b", "job"));
        _network.Pass(Seconds(3), () => Assert.True(B.IsSilent));

        work.SetResult();
        _network.PassUntil(() => !B.IsSilent, Seconds(5));
    }

    private void StartB()
    {
        _network.Start("b");
        _network.Pass(Seconds(5));
    }

    private void TimeOutCalls(string peer)
    {
        var (never, options) = (new TaskCompletionSource<int>().Task, new CallOptions { Timeout = Ms(740) });
        _network.PassUntil(
            () => A.GetState(peer) == CircuitState.Open,
            Seconds(5),
            () => _ = A.TryExecuteAsync(peer, _ => never, options: options).AsTask());
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker(Task work) => ReceiveAnyAsync(_ => work);
    }
}
