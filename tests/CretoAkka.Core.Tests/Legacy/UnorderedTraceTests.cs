using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;
using CretoAkka.Core.Sessions;

namespace CretoAkka.Core.Tests.Legacy;

/// <summary>Golden traces of the scenarios in which a link of wire version 3 differs from the current one.</summary>
[Trait("Decision", "D18")]
public sealed class UnorderedTraceTests : UnorderedLinkWorld
{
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
