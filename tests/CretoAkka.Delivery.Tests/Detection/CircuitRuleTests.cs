using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Calls;
using CretoAkka.Configuration;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Payloads;
using CretoAkka.Quorums;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Detection;

/// <summary>Rules of one circuit, and their documented limitations.</summary>
public sealed class CircuitRuleTests : ThreeMembers
{
    [Fact]
    [Trait("Rule", "open-period")]
    public void A_back_off_changes_nothing_for_a_session_that_flaps()
    {
        var states = Flap("");

        Assert.Contains(CircuitState.Open, states);
        Assert.Equal(states, Flap("creto.circuit-breaker.backoff.factor = 4"));

        static List<CircuitState> Flap(string hocon)
        {
            using var network = new VirtualNetwork { Seed = 1, Hocon = hocon };
            var (a, b) = (network.Start("a"), network.Start("b"));
            network.Introduce();
            List<CircuitState> states = [];
            for (var phase = 0; phase < 15; phase++)
            {
                b.IsPaused = phase % 2 == 1;
                network.Pass(Seconds(4), () => states.Add(a.Circuits.GetState("b")));
            }
            return states;
        }
    }

    [Theory]
    [Trait("Rule", "trips")]
    [InlineData("failure-rate", Outcome.Failure, TransitionCause.FailureRate)]
    [InlineData("slow-calls", Outcome.Success, TransitionCause.SlowCalls)]
    public void A_rule_for_calls_opens_only_the_circuit_for_which_it_is_on(
        string rule, Outcome usual, TransitionCause cause)
    {
        Start($"creto.circuit-breaker.peers.b.{rule}.enabled = on", "a");

        for (var call = 0; call < 20; call++)
        {
            Assert.True(A.Circuits.TryAcquire("b", out var ofB));
            Assert.True(A.Circuits.TryAcquire("c", out var ofC));
            Pass(1.1);
            foreach (var permit in new[] { ofB, ofC })
                A.Circuits.Complete(permit, call % 3 == 0 ? Outcome.Success : usual);
        }
        Network.Settle();

        Assert.Equal([("b", cause)], A.EventsOf<CircuitOpened>().Select(e => (e.Peer.Value, e.Cause)));
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void A_forced_state_holds_until_a_reset_or_for_its_time()
    {
        Start();
        A.Circuits.ForceOpen("b");
        Pass(100);
        Assert.Equal(CircuitState.Open, State);
        A.Circuits.Reset("b");
        Assert.Equal(CircuitState.Closed, State);

        A.Circuits.ForceClose("b", Seconds(10));
        Pass(9.9);
        Fail("b");
        Assert.Equal(CircuitState.Closed, State);
        Pass(0.2);
        Fail("b");
        Assert.Equal(CircuitState.Open, State);
    }

    [Fact]
    [Trait("Rule", "modes")]
    public void A_circuit_that_only_observes_reports_a_trip_and_lets_everything_pass()
    {
        Start("creto.circuit-breaker.mode = observe-only");

        Fail("b");
        Send(0, 1, Bulk);
        Pass(0.1);

        Assert.Single(A.EventsOf<TripObserved>());
        Assert.True(A.Circuits.TryAcquire("b", out _));
        Assert.Equal([0], Numbers);
    }

    [Fact]
    [Trait("Rule", "quarantine")]
    public void Beyond_the_budget_a_proven_liar_gets_messages_until_a_slot_is_free()
    {
        Start(Members, "abc");
        A.Circuits.ReportEvidence("c", EvidenceKind.Equivocation);

        Assert.Equal(CommandReply.BudgetSpent, A.Circuits.ReportEvidence("b", EvidenceKind.Equivocation));
        Send(0, 1);
        Pass(5);
        Assert.Equal(["b"], A.Circuits.GetQuorum().Suspected);
        Assert.Single(A.EventsOf<QuorumProtocol.SafetyAlarm>());

        A.Circuits.ReleaseQuarantine("c");
        Pass(5);
        Send(1, 1);
        Pass(5);
        Assert.Equal([0], Numbers);
    }

    [Fact]
    public async Task An_Ask_that_is_answered_with_a_failure_counts_only_inside_a_call()
    {
        Network.Start("a");
        Network.Start("b", replica: _ => Act.On((_, at) => at.Sender.Tell(new Status.Failure(new IOException()))));
        Network.Introduce();

        for (var i = 0; i < 5; i++)
            await Assert.ThrowsAsync<PeerFailureException>(Ask);
        Assert.Equal(0, A.Circuits.GetStats("b").Failures);

        for (var i = 0; i < 5; i++)
            await A.Circuits.TryExecuteAsync("b", _ => Ask());
        Assert.Equal(CircuitState.Open, State);

        Task<string> Ask()
        {
            var answer = A.Circuits.GetActor("b").Ask<string>("request");
            Network.PassUntil(() => answer.IsCompleted, Seconds(1));
            return answer;
        }
    }

    [Fact]
    [Trait("Rule", "timeouts")]
    public void New_latencies_expire_old_ones_except_for_the_latest_ten()
    {
        Start(nodes: "a");
        Record(100, pause: 0.05);
        Pass(1);
        Assert.Equal(100, A.Circuits.GetLatencyStats("b").Samples);

        Record(2, pause: 11);
        Record(1, pause: 1);

        Assert.Equal(10, A.Circuits.GetLatencyStats("b").Samples);

        void Record(int count, double pause)
        {
            for (var i = 0; i < count; i++)
            {
                A.Circuits.RecordLatency("b", Seconds(0.2));
                Pass(pause);
            }
        }
    }

    [Fact]
    public void The_session_of_a_peer_cannot_be_turned_off_in_a_running_node()
    {
        Start("creto.circuit-breaker.peers.b.session = on", "a");
        var settings = A.Circuits.Settings;
        var peers = settings.Peers.SetItem("b", settings.Peers["b"] with { Session = false });

        var refusal = Assert.Throws<CretoConfigurationException>(
            () => A.Circuits.UpdateSettings(settings with { Peers = peers }));

        Assert.Contains("until this node restarts", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_trace_does_not_follow_a_message()
    {
        List<Activity?> traces = [];
        Network.Start("a");
        Network.Start("b", replica: _ => Act.On((_, _) => traces.Add(Activity.Current)));
        Network.Introduce();

        using (var activity = new Activity("request"))
        {
            activity.Start();
            A.Circuits.Send("b", 1);
        }
        Pass(1);

        Assert.Null(Assert.Single(traces));
    }
}
