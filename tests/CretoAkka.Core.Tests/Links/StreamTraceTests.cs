using CretoAkka.Core.Circuits;
using CretoAkka.Core.Queues;

namespace CretoAkka.Core.Tests.Links;

/// <summary>
/// Golden traces of the scenarios that are particular to the current wire version. A frame shows its stream unless that
/// is the normal one, and a chunk shows its offset and length. After an intended change of the rules, copy the new
/// trace from the output of the failed test.
/// </summary>
[Trait("Rule", "resending")]
public sealed class StreamTraceTests : LinkWorld
{
    public StreamTraceTests() => Open();

    [Fact]
    public void After_a_loss_everything_from_the_first_missing_message_on_is_sent_again()
    {
        SendEach(["a", "b", "c"]);
        Lose("b");
        Pass(T / 5);
        Acknowledge();
        Acknowledge();
        AssertTrace(
            """
            0 frame [a] from 1
            0 frame [b] from 1
            0 frame [c] from 1
            0.16 frame [] from 1 with marker 2
            0.2 a ended: Delivered
            0.2 loss after 0.04 s
            0.2 frame [b c] from 2
            0.2 b ended: Delivered
            0.2 c ended: Delivered
            """);
    }

    [Fact]
    public void A_loss_in_one_class_does_not_hold_up_the_other_classes()
    {
        Send("bulk", 100, MessageClass.Bulk);
        Send("vote");
        Send("urgent", of: MessageClass.Critical);
        Lose("bulk");
        Pass(T / 5);
        Acknowledge();
        Acknowledge();
        AssertTrace(
            """
            0 bulk frame [bulk] from 1
            0 frame [vote] from 1
            0 critical frame [urgent] from 1
            0.16 frame [] from 1 with marker 2
            0.2 urgent ended: Delivered
            0.2 vote ended: Delivered
            0.2 bulk lost
            0.2 success after 0.04 s
            0.2 bulk frame [bulk] from 1
            0.2 bulk ended: Delivered
            0.2 bulk arrived
            """);
    }

    [Fact]
    public void Only_the_first_missing_message_uses_up_a_retry()
    {
        Send(["a", "b"]);
        for (var i = 0; i <= QueuePolicy.Default.MaxRetries; i++)
        {
            Lose("a");
            Pass(T / 5);
            Acknowledge();
        }
        Acknowledge();
        AssertTrace(
            """
            0 frame [a b] from 1
            0.16 frame [] from 1 with marker 2
            0.2 loss after 0.04 s
            0.2 frame [a b] from 1
            0.32 frame [] from 1 with marker 3
            0.4 loss after 0.08 s
            0.4 frame [a b] from 1
            0.48 frame [] from 1 with marker 4
            0.6 loss after 0.12 s
            0.6 frame [a b] from 1
            0.64 frame [] from 1 with marker 5
            0.8 frame [] from 1 with marker 6
            0.8 a ended: Exhausted
            0.8 loss
            0.8 success after 0 s
            0.8 frame [b] from 2
            0.8 b ended: Delivered
            """);
    }

    [Fact]
    public void A_peer_that_answers_a_ping_gets_the_first_two_probes_at_once()
    {
        Send("a");
        Trip();
        Send(["b", "c"]);
        Pass(1.5 * T);
        Lose();
        Trace();
        Answer();
        Pass(T / 10);
        Answer();
        Acknowledge();
        Pass(T / 10);
        Acknowledge();
        AssertTrace(
            """
            3.3 late after 0.5 s
            3.3 answer in generation 1
            3.3 the circuit is HalfOpen
            3.3 ping 3 of session 101, resolved
            3.3 frame [] from 1 with marker 14
            3.4 success after 0.1 s
            3.4 late
            3.4 success after 0.1 s
            3.4 the circuit is Closed
            3.4 frame [a b c] from 1
            3.46 frame [] from 1 with marker 15
            3.5 a ended: Delivered
            3.5 b ended: Delivered
            3.5 c ended: Delivered
            3.5 success after 0.04 s
            """);
    }

    [Fact]
    public void After_an_open_period_no_frame_is_sent_until_the_first_probe_is_answered()
    {
        Trip();
        Pass((30 * T) - (T / 10));
        Trace();
        Pass(T / 5);
        Answer();
        AssertTrace(
            """
            32.64 the circuit is HalfOpen
            32.64 ping 31 of session 101, resolved
            32.74 success after 0.1 s
            32.74 frame [] from 1 with marker 13
            """);
    }

    [Fact]
    public void A_new_connection_asks_at_once_what_arrived_and_the_order_holds()
    {
        Send("lost");
        Lose();
        Link.Reconnected(Now);
        Send("next");
        Acknowledge();
        Acknowledge();
        AssertTrace(
            """
            0 frame [lost] from 1
            0 frame [next] from 1 with marker 2
            0 loss after 0 s
            0 frame [lost next] from 1
            0 lost ended: Delivered
            0 next ended: Delivered
            """);
        Assert.Equal(["lost", "next"], Peer.Delivered);
    }

    [Fact]
    public void A_circuit_that_is_forced_open_sends_at_a_limited_rate_with_markers()
    {
        Command(CircuitInput.ForceOpen());
        Send("b");
        Send(["c", "d", "e", "f"], bytes: 20_000);
        Pass(T / 10);
        Acknowledge();
        Pass(T / 2);
        Send("urgent", of: MessageClass.Critical);
        Pass(2 * T);
        AssertTrace(
            """
            0 the circuit is Open
            0 frame [b] from 1 with marker 2
            0 frame [c] from 1 with marker 3
            0 frame [d] from 1 with marker 4
            0 frame [e] from 1 with marker 5
            0.1 b ended: Delivered
            0.1 c ended: Delivered
            0.1 d ended: Delivered
            0.1 e ended: Delivered
            0.1 late
            0.1 late after 0.1 s
            0.25 frame [f] from 5 with marker 6
            1.1 woken for nothing
            1.25 critical frame [urgent] from 1 with marker 7
            2.1 woken for nothing
            """);
    }

    [Fact]
    public void A_circuit_that_is_forced_open_resends_lost_messages_except_bulk_messages()
    {
        Send("bulk", of: MessageClass.Bulk);
        Send("a");
        Lose();
        Command(CircuitInput.ForceOpen());
        Pass(T / 10);
        Acknowledge();
        Acknowledge();
        Pass(T / 10);
        Command(CircuitInput.Reset());
        AssertTrace(
            """
            0 bulk frame [bulk] from 1
            0 frame [a] from 1
            0 the circuit is Open
            0 frame [] from 1 with marker 2
            0.1 bulk lost
            0.1 late after 0.1 s
            0.1 frame [a] from 1 with marker 3
            0.1 a ended: Delivered
            0.1 late after 0 s
            0.1 frame [] from 2 with marker 4
            0.2 the circuit is Closed
            0.2 bulk frame [bulk] from 1
            """);
    }

    [Fact]
    public void A_lost_rate_limited_batch_earns_no_new_token()
    {
        Command(CircuitInput.ForceOpen());
        Send(["a", "b", "c", "d", "e"], bytes: 30_000);
        Pass(T / 10);
        Lose("d");
        Acknowledge();
        Pass(2 * T);
        Acknowledge();
        Pass(T / 2);
        AssertTrace(
            """
            0 the circuit is Open
            0 frame [a] from 1 with marker 2
            0 frame [b] from 1 with marker 3
            0 frame [c] from 1 with marker 4
            0 frame [d] from 1 with marker 5
            0.1 a ended: Delivered
            0.1 b ended: Delivered
            0.1 c ended: Delivered
            0.1 late
            0.1 late after 0.1 s
            1 frame [e] from 4 with marker 6
            1.1 woken for nothing
            2.1 late
            2.1 late after 1.1 s
            2.1 frame [d] from 4 with marker 7
            """);
    }

    [Fact]
    public void A_half_open_circuit_sends_at_a_limited_rate_while_calls_hold_all_permits()
    {
        Trip();
        Pass(1.1 * T);
        Answer();
        Trace();
        Command(CircuitInput.Admit(T));
        Pass(T / 2);
        Send("d");
        Pass(T / 4);
        AssertTrace(
            """
            3.9 no permit
            4.24 frame [d] from 1 with marker 14
            4.38 no permit
            """);
    }

    [Fact]
    public void A_large_message_is_sent_in_chunks_and_ends_with_its_last_chunk()
    {
        Send("large", 70_000);
        Send("small");
        AcknowledgeFrames(2);
        Pass(T / 10);
        Acknowledge();
        AssertTrace(
            """
            0 frame [large 0+32768] from 1
            0 frame [large 32768+32768] from 1
            0 frame [large 65536+4464] from 1
            0 frame [small] from 1
            0.1 large ended: Delivered
            0.1 small ended: Delivered
            """);
    }

    [Fact]
    public void Higher_classes_pass_between_the_chunks_of_a_bulk_message()
    {
        Send("state", 100_000, MessageClass.Bulk);
        Send("vote");
        Pass(T / 10);
        Acknowledge();
        Send("urgent", of: MessageClass.Critical);
        AssertTrace(
            """
            0 bulk frame [state 0+16384] from 1
            0 frame [vote] from 1
            0.1 vote ended: Delivered
            0.1 bulk arrived
            0.1 bulk frame [state 16384+16384] from 2
            0.1 critical frame [urgent] from 1
            """);
    }

    [Fact]
    public void Messages_for_a_missing_target_wait_at_the_sender_and_use_up_no_retry()
    {
        Peer.Target.Exists = false;
        Send(["a", "b"]);
        Exchange(0.9 * T);
        Peer.Target.Exists = true;
        Exchange(0.2 * T);
        AssertTrace(
            """
            0 frame [a b] from 1
            0.1 deferred: NoTarget
            0.16 frame [] from 1 with marker 2
            0.2 success after 0.04 s
            0.2 frame [a] from 1
            0.32 frame [] from 1 with marker 3
            0.4 success after 0.08 s
            0.4 frame [a] from 1
            0.48 frame [] from 1 with marker 4
            0.5 success after 0.02 s
            0.5 frame [a] from 1
            0.64 frame [] from 1 with marker 5
            0.7 success after 0.06 s
            0.7 frame [a] from 1
            0.8 frame [] from 1 with marker 6
            0.8 success after 0 s
            0.8 frame [a] from 1
            0.96 frame [] from 1 with marker 7
            1 success after 0.04 s
            1 frame [a] from 1
            1.1 a ended: Delivered
            1.1 frame [b] from 2 with marker 8
            """);
    }

    [Fact]
    public void An_undeliverable_message_is_reported_with_its_reason()
    {
        (Peer.Target.Exists, Peer.TargetTimeout) = (false, TimeSpan.Zero);
        Send("a");
        Arrive();
        Peer.Target.Exists = true;
        Peer.Unreadable.UnionWith(["b", "c"]);
        Send(["b", "c", "d"]);
        Acknowledge();
        AssertTrace(
            """
            0 frame [a] from 1
            0 frame [b c d] from 1
            0 a had no target
            0 a ended: Exhausted
            0 b was not readable
            0 b ended: Exhausted
            0 c was not readable
            0 c ended: Exhausted
            0 d ended: Delivered
            """);
    }

    [Fact]
    public void A_lost_message_that_has_expired_is_not_sent_again()
    {
        Send("a", 10, new MessageLabel { ExpiresAt = T / 4 });
        Send("b");
        Lose();
        Pass(T / 4);
        Acknowledge();
        Acknowledge();
        AssertTrace(
            """
            0 frame [a] from 1
            0 frame [b] from 1
            0.16 frame [] from 1 with marker 2
            0.25 a ended: Expired
            0.25 loss after 0.09 s
            0.25 frame [b] from 2
            0.25 b ended: Delivered
            """);
    }

    [Fact]
    public void Retransmissions_respect_the_frame_size_limit()
    {
        Send(["a", "b", "c"], bytes: 15_000);
        Lose();
        Pass(T / 5);
        Acknowledge();
        AssertTrace(
            """
            0 frame [a b] from 1
            0 frame [c] from 1
            0.16 frame [] from 1 with marker 2
            0.2 loss after 0.04 s
            0.2 frame [a b] from 1
            0.2 frame [c] from 1
            """);
    }

    [Fact]
    public void A_target_that_confirms_nothing_opens_the_circuit()
    {
        (Peer.NeedsConfirmation, Peer.Target.IsPaused) = (true, true);
        Send("a");
        Exchange(T);
        Trace();
        Exchange(T);
        Peer.Process(1, Now);
        Acknowledge();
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
            1.76 frame [] from 1 with marker 12
            1.8 silence after 1 s
            1.8 the circuit is Open
            1.96 woken for nothing
            2 a ended: Delivered
            2 late
            2 late after 0.24 s
            2 ping 2 of session 101
            """);
    }

    [Fact]
    public void A_stuck_target_opens_the_circuit_until_it_takes_a_message()
    {
        Peer.Target.IsPaused = true;
        Send("a");
        while (Circuit.State == CircuitState.Closed)
            Exchange(T / 10);
        Trace();
        Send("waits");
        Send("urgent", of: MessageClass.Critical);
        Pass(T);
        Answer();
        Peer.Process(1, Now);
        Exchange(T / 10);
        Answer();
        AssertTrace(
            """
            10.2 critical frame [urgent] from 1 with marker 14
            11.2 ping 2 of session 101
            11.2 frame [] from 2 with marker 15
            11.2 late after 0 s
            11.3 urgent ended: Delivered
            11.3 late
            11.3 late after 0.1 s
            11.3 ping 3 of session 101
            11.3 frame [waits] from 2 with marker 16
            11.3 late after 0 s
            11.3 answer in generation 1
            11.3 the circuit is HalfOpen
            11.3 ping 4 of session 101, resolved
            11.3 frame [] from 2 with marker 17
            """);
    }
}
