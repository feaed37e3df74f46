using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// Golden traces of everything that a link does in typical scenarios, in order and to the millisecond. After an
/// intended change of the rules, copy the new trace from the output of the failed test.
/// </summary>
[Trait("Decision", "D18")]
public sealed class LinkTraceTests : LinkWorld
{
    [Fact]
    public void A_busy_session_sends_five_markers_per_timeout_and_an_idle_session_one_per_second()
    {
        Send("a");
        StandStill(T / 10);
        Welcome();
        Send(["b", "c"]);
        Pass(T / 2);
        AssertTrace(
            """
            0 ping 1 of session 101
            0.1 success after 0.1 s
            0.1 markers every 0.16 s
            0.1 frame [a] from 1 with marker 1
            0.1 frame [b c] from 1
            0.26 frame [] from 1 with marker 2
            0.42 frame [] from 1 with marker 3
            0.58 frame [] from 1 with marker 4
            """);

        Acknowledge(highest: 3);
        Pass(1.1 * T);
        Acknowledge(highest: 3);
        Pass(T);
        AssertTrace(
            """
            0.6 a ended: Delivered
            0.6 b ended: Delivered
            0.6 c ended: Delivered
            0.6 success
            0.6 success after 0.02 s
            1.58 frame [] from 4 with marker 5
            1.7 success after 0.12 s
            2.58 frame [] from 4 with marker 6
            """);
    }

    [Fact]
    public void A_silent_peer_opens_the_circuit_and_is_probed_after_the_open_period()
    {
        Send("a");
        Welcome();
        Pass(T);
        Trace();
        Trip();
        Pass(3 * T);
        AssertTrace(
            """
            1.12 frame [] from 1 with marker 8
            1.16 silence after 1 s
            1.28 frame [] from 1 with marker 9
            1.32 silence after 1 s
            1.44 frame [] from 1 with marker 10
            1.48 silence after 1 s
            1.6 frame [] from 1 with marker 11
            1.64 silence after 1 s
            1.64 the circuit is Open
            1.8 woken for nothing
            2.64 ping 2 of session 101
            3.64 ping 3 of session 101
            4.64 ping 4 of session 101
            """);

        Pass(26 * T);
        Trace();
        Pass(2 * T);
        AssertTrace(
            """
            31.64 the circuit is HalfOpen
            31.64 ping 31 of session 101, resolved
            31.8 ping 32 of session 101
            31.96 ping 33 of session 101
            32.12 no permit
            32.64 silence after 1 s
            32.64 the circuit is Open
            """);
    }

    [Fact]
    public void A_recovering_peer_gets_no_new_messages_until_it_reports_which_messages_arrived()
    {
        Send("a");
        Welcome();
        Trip();
        Send(["b", "c"]);
        Pass(1.5 * T);
        Trace();
        Answer();
        Send("d");
        Pass(T / 10);
        Answer();
        Pass(T / 10);
        AssertTrace(
            """
            3.14 late after 0.5 s
            3.14 answer in generation 1
            3.14 the circuit is HalfOpen
            3.14 ping 3 of session 101, resolved
            3.24 success after 0.1 s
            3.24 frame [] from 1 with marker 13
            """);

        Acknowledge(highest: 0);
        Pass(T / 4);
        Acknowledge(Highest);
        Pass(T / 4);
        AssertTrace(
            """
            3.34 late
            3.34 success after 0.1 s
            3.34 the circuit is Closed
            3.34 frame [a b c d] from 1
            3.4 frame [] from 1 with marker 14
            3.56 frame [] from 1 with marker 15
            3.59 a ended: Delivered
            3.59 b ended: Delivered
            3.59 c ended: Delivered
            3.59 d ended: Delivered
            3.59 success
            3.59 success after 0.03 s
            """);
    }

    [Fact]
    public void Each_kind_of_hint_brings_one_ping_forward()
    {
        Send("a");
        Welcome();
        Trip();
        Trace();
        for (var i = 0; i < 2; i++)
        {
            Link.Hint(mayBeBack: false, Now);
            Advance();
            Link.Hint(mayBeBack: true, Now);
            Advance();
            Link.Hear(Now);
            Advance();
        }
        AssertTrace(
            """
            1.64 ping 2 of session 101
            1.64 ping 3 of session 101
            1.64 ping 4 of session 101
            """);
    }

    [Fact]
    public void A_circuit_that_is_forced_open_sends_at_a_limited_rate_with_markers()
    {
        Send("a");
        Welcome();
        Acknowledge(1);
        Trace();
        Command(CircuitInput.ForceOpen());
        Send("b");
        Send(["c", "d", "e"], bytes: 20_000);
        Pass(T / 10);
        Acknowledge(Highest);
        Pass(T / 2);
        Send("critical", of: MessageClass.Critical);
        Pass(3 * T);
        AssertTrace(
            """
            0 the circuit is Open
            0 frame [b] from 2 with marker 2
            0 frame [c] from 2 with marker 3
            0 frame [d] from 2 with marker 4
            0 frame [e] from 2 with marker 5
            0.1 b ended: Delivered
            0.1 c ended: Delivered
            0.1 d ended: Delivered
            0.1 e ended: Delivered
            0.1 late
            0.1 late after 0.1 s
            0.6 frame [critical] from 6 with marker 6
            1.1 woken for nothing
            1.6 frame [] from 6 with marker 7
            2.1 woken for nothing
            2.6 frame [] from 6 with marker 8
            3.1 woken for nothing
            """);
    }

    [Fact]
    public void A_circuit_that_is_forced_open_resends_messages_that_were_lost_in_flight()
    {
        Send("a");
        Welcome();
        Send("b");
        Trace();
        Command(CircuitInput.ForceOpen());
        Pass(2 * T);
        Acknowledge(highest: 2, missing: new NumberRange(2, 2));
        Pass(T);
        AssertTrace(
            """
            0 the circuit is Open
            1 frame [] from 1 with marker 2
            2 frame [] from 1 with marker 3
            2 a ended: Delivered
            2 late
            2 late after 0 s
            2 frame [b] from 2 with marker 4
            3 frame [] from 2 with marker 5
            """);
    }

    [Fact]
    public void A_peer_without_a_session_is_pinged_while_forced_open_but_not_while_quarantined()
    {
        Command(CircuitInput.ForceOpen());
        Pass(4 * T);
        AssertTrace(
            """
            0 the circuit is Open
            1 ping 1 of session 101
            2 ping 2 of session 101
            3 ping 3 of session 101
            4 ping 4 of session 101
            """);

        Answer();
        Send("a");
        Command(CircuitInput.Quarantine());
        Send("b");
        Pass(40 * T);
        AssertTrace(
            """
            4 late after 0 s
            4 answer in generation 1
            4 frame [a] from 1 with marker 1
            5 woken for nothing
            """);
    }

    [Fact]
    public void Repeated_restarts_of_a_peer_count_as_failures()
    {
        Send("a");
        Welcome();
        Pass(T / 10);
        Trace();
        Acknowledge(0, process: 6);
        Welcome(6);
        Pass(T / 10);
        AssertTrace(
            """
            0.1 no outcome
            0.1 session over
            0.1 another process
            0.1 ping 2 of session 102, resolved
            0.1 success after 0 s
            0.1 frame [a] from 1 with marker 1
            """);

        Acknowledge(0, process: 7);
        Pass(T / 4);
        Welcome(7);
        Pass(T / 10);
        AssertTrace(
            """
            0.2 no outcome
            0.2 session over
            0.2 another process again
            0.2 loss
            0.36 ping 3 of session 103, resolved
            0.45 heard after 0.09 s
            0.45 frame [a] from 1 with marker 1
            """);

        Acknowledge(1, process: 7);
        Pass(T / 4);
        AssertTrace(
            """
            0.55 a ended: Delivered
            0.55 success after 0.1 s
            """);
    }

    [Fact]
    public void Forgetting_the_session_twice_is_a_failure_unless_a_marker_was_acknowledged_in_between()
    {
        Send("a");
        Welcome();
        Trace();
        Link.BeginForgotten(Process, Now);
        Advance();
        Welcome();
        Link.BeginForgotten(Process, Now);
        Advance();
        Welcome();
        AssertTrace(
            """
            0 no outcome
            0 session over
            0 ping 2 of session 102, resolved
            0 heard after 0 s
            0 frame [a] from 1 with marker 1
            0 loss
            0 no outcome
            0 session over
            0 ping 3 of session 103, resolved
            0 heard after 0 s
            0 frame [a] from 1 with marker 1
            """);

        Pass(T / 4);
        Acknowledge(1);
        Link.BeginForgotten(Process, Now);
        Advance();
        AssertTrace(
            """
            0.16 frame [] from 1 with marker 2
            0.25 a ended: Delivered
            0.25 success
            0.25 success after 0.09 s
            0.25 session over
            0.25 ping 4 of session 104, resolved
            """);
    }

    [Fact]
    public void A_pause_of_this_process_cancels_pings_and_markers_without_a_failure()
    {
        Advance();
        Pass(T / 4);
        StandStill(3 * T);
        Advance();
        AssertTrace(
            """
            0 ping 1 of session 101
            0.16 ping 2 of session 101
            3.25 no outcome
            3.25 ping 3 of session 101
            """);

        Welcome();
        Send("a");
        Pass(T / 4);
        StandStill(T / 2);
        Advance();
        Link.Take(new(Link.Nonce, Process, 2, 1, [], []), isProven: false, Now);
        AssertTrace(
            """
            3.25 success after 0 s
            3.25 markers every 0.16 s
            3.25 frame [] from 1 with marker 1
            3.25 frame [a] from 1
            3.41 frame [] from 1 with marker 2
            4 no outcome
            4 frame [] from 1 with marker 3
            4 a ended: Delivered
            """);
    }

    [Fact]
    public void A_message_that_is_lost_repeatedly_is_given_up_after_the_maximum_retries()
    {
        Send("a");
        Welcome();
        Trace();
        for (var i = 0; i < 6; i++)
        {
            Pass(T / 5);
            Acknowledge(highest: 0);
        }
        AssertTrace(
            """
            0.16 frame [] from 1 with marker 2
            0.2 loss
            0.2 success after 0.04 s
            0.2 frame [a] from 1
            0.32 frame [] from 1 with marker 3
            0.4 loss after 0.08 s
            0.4 frame [a] from 1
            0.48 frame [] from 1 with marker 4
            0.6 loss after 0.12 s
            0.6 frame [a] from 1
            0.64 frame [] from 1 with marker 5
            0.8 frame [] from 1 with marker 6
            0.8 loss
            0.8 success after 0 s
            0.8 a ended: Exhausted
            """);
    }

    [Fact]
    public void An_undeliverable_message_is_reported_with_its_reason()
    {
        Send(["a", "b", "c", "d"]);
        Welcome();
        Trace();
        Link.Take(
            new(Link.Nonce, Process, 1, 4, [], [new(1, 3)]) { Unreadable = [new(2, 3)] }, isProven: false, Now);
        Advance();
        AssertTrace(
            """
            0 d ended: Delivered
            0 a had no target
            0 a ended: Exhausted
            0 b was not readable
            0 b ended: Exhausted
            0 c was not readable
            0 c ended: Exhausted
            0 success after 0 s
            """);
    }

    [Fact]
    public void A_half_open_circuit_sends_at_a_limited_rate_while_calls_hold_all_permits()
    {
        Send("a");
        Welcome();
        Acknowledge(1);
        Trip();
        Pass(1.1 * T);
        Answer();
        Trace();
        Command(CircuitInput.Admit(T));
        Command(CircuitInput.Admit(T));
        Answer();
        Pass(T / 2);
        Send("d");
        Pass(T / 4);
        AssertTrace(
            """
            3.74 success after 0 s
            3.74 frame [] from 2 with marker 13
            3.9 no permit
            4.24 frame [d] from 2 with marker 14
            4.38 no permit
            """);
    }

    [Fact]
    public void After_a_recovery_the_backlog_is_sent_at_the_drain_rate()
    {
        Send(Enumerable.Range(0, 100).Select(i => $"{i}"));
        BeginPace();
        Assert.False(Link.HasRoomForAll);
        Welcome();
        Assert.False(Link.HasRoomForAll);
        Pass(T / 20);
        Assert.False(Link.HasRoomForAll);
        AssertTrace(
            """
            0 ping 1 of session 101
            0 success after 0 s
            0 markers every 0.16 s
            0 frame [] from 1 with marker 1
            0.01 frame [0 1 2 3 4 5 6 7 8 9] from 1
            0.02 frame [10 11 12 13 14 15 16 17 18 19] from 1
            0.03 frame [20 21 22 23 24 25 26 27 28 29] from 1
            0.04 frame [30 31 32 33 34 35 36 37 38 39] from 1
            0.05 frame [40 41 42 43 44 45 46 47 48 49] from 1
            """);
        Pass(T / 10);
        Assert.True(Link.HasRoomForAll);
    }

    [Fact]
    public void A_message_in_flight_expires_while_the_circuit_is_open()
    {
        Send("a", 10, new MessageLabel { ExpiresAt = 3 * T });
        Welcome();
        Trip();
        Trace();
        Pass(3 * T);
        AssertTrace(
            """
            1.8 woken for nothing
            2.64 ping 2 of session 101
            3.64 a ended: Expired
            3.64 ping 3 of session 101
            4.64 ping 4 of session 101
            """);
    }

    [Fact]
    public void A_bulk_message_gets_its_own_frame_and_its_loss_is_counted_separately()
    {
        Advance();
        Welcome();
        Trace();
        Send("bulk", 100, MessageClass.Bulk);
        Send(["a", "b"]);
        Pass(T / 4);
        Acknowledge(Highest, missing: new NumberRange(1, 1));
        Pass(T / 4);
        Acknowledge(Highest);
        AssertTrace(
            """
            0 frame [bulk] from 1
            0 frame [a b] from 1
            0.16 frame [] from 1 with marker 2
            0.25 a ended: Delivered
            0.25 b ended: Delivered
            0.25 bulk lost
            0.25 success
            0.25 success after 0.09 s
            0.25 frame [bulk] from 1
            0.32 frame [] from 1 with marker 3
            0.48 frame [] from 1 with marker 4
            0.5 bulk ended: Delivered
            0.5 bulk arrived
            0.5 success
            0.5 success after 0.02 s
            """);
    }

    [Fact]
    public void Abandoning_a_session_resends_its_messages_in_a_new_session()
    {
        Send("a");
        Welcome();
        Trace();
        Link.Abandon(Now);
        Advance();
        Welcome();
        AssertTrace(
            """
            0 no outcome
            0 session over
            0 ping 2 of session 102, resolved
            0 success after 0 s
            0 frame [a] from 1 with marker 1
            """);
    }

    [Fact]
    public void A_slightly_late_wake_up_cancels_no_marker()
    {
        Send("a");
        Welcome();
        StandStill(T / 2.2);
        Advance();
        Assert.Equal(0, Ignored);
        StandStill(T / 1.9);
        Advance();
        Assert.Equal(2, Ignored);
    }

    [Fact]
    public void New_timeouts_apply_at_once_but_a_half_open_probe_still_gets_one_second()
    {
        Advance();
        Link.Follow(SessionPolicy.Default with { MinTimeout = T / 2, MaxTimeout = T / 2 });
        Pass(T / 4);
        Answer();
        Link.Follow(SessionPolicy.Default with { MinTimeout = T / 4, MaxTimeout = T / 4 });
        Pass(T / 2);
        Trip();
        Pass(1.1 * T);
        Trace();
        Answer();
        Pass(1.1 * T);
        AssertTrace(
            """
            1.85 late after 0.19 s
            1.85 answer in generation 1
            1.85 the circuit is HalfOpen
            1.85 ping 5 of session 101, resolved
            1.89 ping 6 of session 101
            1.93 ping 7 of session 101
            1.97 no permit
            2.85 silence after 1 s
            2.85 the circuit is Open
            """);
    }

    [Fact]
    public void The_link_sends_nothing_until_it_is_told_of_a_state_change()
    {
        Send("a");
        Welcome();
        Trace();
        Step(CircuitInput.ForceOpen());
        Assert.Null(Link.NextDue(Now) is { } due && due <= Now ? due : null);
        StandStill(T / 5);
        Link.Advance(Now);
        Assert.Equal("", Trace());
        Assert.False(Link.HasRoomForAll);
    }

    [Fact]
    public void A_probe_carries_as_many_messages_as_one_acknowledgement_covers()
    {
        Advance();
        Welcome();
        Acknowledge(0);
        Trip();
        Pass(1.1 * T);
        Answer();
        Send(Enumerable.Range(0, 100).Select(i => $"{i}"));
        Frames.Clear();
        Answer();

        Assert.Equal([32], Frames.Select(frame => frame.Messages.Length));
        Assert.Equal(32, Link.Trickled);
        Assert.False(Link.HasRoomForAll);
    }

    [Fact]
    public void An_answer_to_an_unknown_ping_opens_no_session()
    {
        Advance();
        Pass(T / 4);
        Assert.True(Link.Knows(2));
        Welcome();
        Link.Abandon(Now);
        Trace();

        Assert.False(Link.Knows(1));
        Assert.False(Link.Welcome(1, Process, fits: true, Now));
        Assert.False(Link.IsEstablished);
        Assert.Equal("", Trace());
    }

    [Theory]
    [InlineData(false, Process)]
    [InlineData(true, Process + 1)]
    public void An_answer_with_other_keys_or_another_incarnation_begins_a_new_session(bool fits, long process)
    {
        Advance();
        Pass(T / 4);
        Welcome();
        Trace();

        Assert.True(Link.Welcome(1, process, fits, Now));
        Assert.False(Link.IsEstablished);
        Assert.StartsWith("0.25 no outcome\n0.25 session over", Trace(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_restart_is_detected_from_the_answer_to_the_first_ping_of_a_session()
    {
        Advance();
        Welcome();
        Link.Abandon(Now);
        Advance();
        Trace();
        Welcome(6);
        AssertTrace(
            """
            0 another process
            0 success after 0 s
            0 frame [] from 1 with marker 1
            """);
    }

    [Fact]
    public void A_replayed_authenticated_acknowledgement_brings_no_ping_forward()
    {
        Send("a");
        Welcome();
        Acknowledge(1);
        Trip();
        Trace();
        Link.Take(new(Link.Nonce, Process, 1, 1, [], []), isProven: true, Now);
        Advance();
        Assert.Equal("", Trace());

        Link.Take(new(Link.Nonce, Process, 2, 1, [], []), isProven: true, Now);
        Advance();
        AssertTrace(
            """
            2.64 late after 1.64 s
            2.64 ping 2 of session 101
            """);
    }

    [Fact]
    public void Without_a_free_permit_a_contradiction_fails_a_marker_in_flight()
    {
        Advance();
        Welcome();
        Acknowledge(0);
        Trip();
        Pass(1.1 * T);
        Answer();
        Command(CircuitInput.Admit(T));
        Command(CircuitInput.Admit(T));
        Answer();
        Trace();
        Acknowledge(99);
        AssertTrace(
            """
            3.74 no permit
            3.74 loss
            3.74 session over
            3.74 the circuit is Open
            """);
    }

    [Fact]
    public void A_lost_message_that_has_expired_is_not_sent_again()
    {
        Send("a", 10, new MessageLabel { ExpiresAt = T / 2 });
        Send("b");
        Welcome();
        Pass(T / 2);
        Trace();
        Acknowledge(0);
        AssertTrace(
            """
            0.5 loss
            0.5 success
            0.5 success after 0.02 s
            0.5 a ended: Expired
            0.5 frame [b] from 2
            """);

        StandStill(QueuePolicy.Default.MaxAge - (T / 2));
        Advance();
        Trace();
        Acknowledge(0);
        AssertTrace(
            """
            300 loss after 0 s
            300 b ended: Expired
            """);
    }

    [Fact]
    public void A_message_expires_on_time_while_there_is_no_session()
    {
        Send("a", 10, new MessageLabel { ExpiresAt = T / 2 });
        Trace();
        Pass(0.6 * T);
        AssertTrace(
            """
            0.16 ping 2 of session 101
            0.32 ping 3 of session 101
            0.48 ping 4 of session 101
            0.5 a ended: Expired
            """);
    }

    [Fact]
    public void A_ping_that_was_sent_before_an_operator_opened_the_circuit_has_no_outcome()
    {
        Advance();
        Command(CircuitInput.ForceOpen());
        Trace();
        Pass(1.1 * T);
        AssertTrace(
            """
            1 ping 2 of session 101
            """);
    }

    [Fact]
    public void An_acknowledgement_after_the_deadline_is_late_even_if_the_timer_has_not_fired()
    {
        Send("a");
        Welcome();
        Trace();
        StandStill(1.1 * T);
        Link.Take(new(Link.Nonce, Process, 1, 1, [], []), isProven: false, Now);
        AssertTrace(
            """
            1.1 silence after 1 s
            1.1 a ended: Delivered
            1.1 late after 1.1 s
            """);
    }

    [Fact]
    public void A_restart_is_a_failure_only_within_an_open_timeout_of_the_previous_restart()
    {
        StandStill(20 * T);
        Advance();
        Welcome();
        Acknowledge(0, process: 6);
        Welcome(6);
        Pass(T / 10);
        Trace();
        Acknowledge(0, process: 7);
        AssertTrace(
            """
            20.1 no outcome
            20.1 session over
            20.1 another process again
            20.1 loss
            """);

        StandStill(30 * T);
        Advance();
        Welcome(7);
        Trace();
        Acknowledge(0, process: 8);
        AssertTrace(
            """
            50.1 no outcome
            50.1 session over
            50.1 another process
            50.1 ping 4 of session 104, resolved
            """);
    }

    [Fact]
    public void A_lost_rate_limited_batch_earns_no_new_token()
    {
        Advance();
        Welcome();
        Command(CircuitInput.ForceOpen());
        Trace();
        Send(["a", "b", "c", "d", "e", "f"], bytes: 30_000);
        Pass(T / 10);
        Acknowledge(3);
        Pass(T);
        AssertTrace(
            """
            0 frame [a] from 1 with marker 2
            0 frame [b] from 1 with marker 3
            0 frame [c] from 1 with marker 4
            0 frame [d] from 1 with marker 5
            0.1 a ended: Delivered
            0.1 b ended: Delivered
            0.1 c ended: Delivered
            0.1 late
            0.1 late after 0.1 s
            1 frame [d] from 4 with marker 6
            1.1 woken for nothing
            """);

        Acknowledge(Highest);
        Pass(T);
        AssertTrace(
            """
            1.1 d ended: Delivered
            1.1 late after 0.1 s
            1.25 frame [e] from 5 with marker 7
            2.1 woken for nothing
            """);
    }

    [Fact]
    public void An_idle_session_applies_a_new_keep_alive_interval()
    {
        Advance();
        Welcome();
        Acknowledge(0);
        Link.Follow(SessionPolicy.Default with { MinTimeout = T, KeepAlive = 3 * T });
        Trace();
        Pass(3.5 * T);
        AssertTrace(
            """
            3 frame [] from 1 with marker 2
            3.16 frame [] from 1 with marker 3
            3.32 frame [] from 1 with marker 4
            3.48 frame [] from 1 with marker 5
            """);
    }

    [Fact]
    public void Retransmissions_respect_the_frame_size_limit()
    {
        Send(["a", "b", "c"], bytes: 15_000);
        Send("d", 100, MessageClass.Bulk);
        Welcome();
        Pass(T / 5);
        Acknowledge(0);
        AssertTrace(
            """
            0 ping 1 of session 101
            0 success after 0 s
            0 markers every 0.16 s
            0 frame [a b] from 1
            0 frame [c] from 1
            0 frame [d] from 1
            0 frame [] from 1 with marker 1
            0.16 frame [] from 1 with marker 2
            0.2 bulk lost
            0.2 loss
            0.2 success after 0.04 s
            0.2 frame [a b] from 1
            0.2 frame [c] from 1
            0.2 frame [d] from 1
            """);
    }

    [Fact]
    public void Up_to_128_messages_share_a_frame()
    {
        Advance();
        Welcome();
        Frames.Clear();
        Send(Enumerable.Range(0, 130).Select(i => $"{i}"));

        Assert.Equal([128, 2], Frames.Select(frame => frame.Messages.Length));
        Assert.Equal(Sent, Taken);
    }

    [Fact]
    public void The_age_of_a_message_counts_from_when_it_was_accepted()
    {
        StandStill(200 * T);
        Send("a");
        Welcome();
        Pass(T / 5);
        Acknowledge(0);

        Assert.Equal(["a", "a"], Sent);
    }

    [Fact]
    public void The_last_32_pings_are_known()
    {
        Pass(200 * T);
        var last = Hellos[^1].Ping;

        Assert.Equal([false, true, true], new[] { last - 32, last - 31, last }.Select(Link.Knows));
    }

    [Fact]
    public void A_contradiction_counts_no_failure_without_a_permit_or_a_marker_in_flight()
    {
        Advance();
        Welcome();
        Acknowledge(0);
        Trip();
        Pass(1.1 * T);
        Answer();
        Link.Welcome(Hellos[^1].Ping, Process, fits: true, Now);
        for (var i = 0; i < 3; i++)
            Assert.Equal(CircuitReply.Admitted, Step(CircuitInput.Admit(T)));
        Link.FailAndBegin(Now);

        Assert.Equal(CircuitState.HalfOpen, Circuit.State);
    }

    [Fact]
    public void A_lost_bulk_message_that_has_expired_is_not_sent_again()
    {
        Advance();
        Welcome();
        Send("bulk", 100, new MessageLabel { Class = MessageClass.Bulk, ExpiresAt = T / 4 });
        Pass(T / 2);
        Frames.RemoveAll(frame => frame.Marker == 0);
        Acknowledge(1, missing: new NumberRange(1, 1));

        Assert.Equal(PendingOutcome.Expired, Ends["bulk"]);
        Assert.All(Frames, frame => Assert.Empty(frame.Messages));
    }

    [Fact]
    public void A_stale_acknowledgement_does_not_release_new_messages_while_half_open()
    {
        Send("a");
        Welcome();
        Trip();
        Pass(1.1 * T);
        Answer();
        Send("b");
        Answer();
        Link.Take(new(Link.Nonce, Process, 0, 0, [], []), isProven: false, Now);
        Frames.Clear();
        Pass(T / 5);

        Assert.Empty(Sent);
        Assert.NotEmpty(Frames);
    }
}
