using Akka.Actor;
using Akka.Event;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using CretoAkka.Peers;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Supervision;

public sealed class CircuitMessageTests : TwoNodes
{
    [Fact]
    public void A_message_that_waited_for_a_local_actor_keeps_its_sender()
    {
        var target = new RecordingRef(Network.Start("a").System);
        A.Circuits.AddPeer("b", target);
        A.Circuits.ForceOpen("b");
        var sender = A.System.ActorOf(Act.On((message, _) => A.Circuits.Send("b", message)));
        sender.Tell(1);
        Network.Settle();

        A.Circuits.Reset("b");
        Pass(0.1);

        Assert.Equal(sender.Path, Assert.Single(target.Senders).Path);
    }

    [Fact]
    public void Messages_keep_their_order_while_their_peer_is_being_added()
    {
        Network.Start("b");
        Network.Start("a").Circuits.AddPeer("b");
        var peer = A.Circuits.GetActor("b");
        Network.Settle();

        // Keep the supervisor busy, so that the first messages reach the circuit before the address does.
        for (var i = 0; i < 200; i++)
            A.Circuits.Supervisor.Tell(new GetState("c"));
        A.Circuits.Supervisor.Tell(new PeerProtocol.AddPeer("b", VirtualNode.AddressOf("b")));
        for (var i = 0; i < 600; i++)
            peer.Tell(i);
        Pass(1);

        Assert.Equal(Enumerable.Range(0, 600), Numbers);
    }

    [Fact]
    public void A_reply_of_the_protocol_that_is_told_to_a_peer_is_published_as_unhandled()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        var unhandled = new RecordingRef(A.System);
        A.System.EventStream.Subscribe(unhandled, typeof(UnhandledMessage));

        A.Circuits.GetActor("b").Tell(new Sent("b"));
        Network.Settle();

        var published = Assert.IsType<UnhandledMessage>(Assert.Single(unhandled.Messages));
        Assert.Equal(new Sent("b"), published.Message);
    }

    [Fact]
    public void The_warning_at_the_end_of_an_outage_counts_only_the_messages_lost_in_it()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);

        for (var outage = 0; outage < 2; outage++)
        {
            A.Circuits.ForceOpen("b");
            Send(0, 1037, Bulk);
            A.Circuits.Reset("b");
            Drain();
        }

        Assert.Contains("37", A.Warnings[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_longer_timeout_applies_to_a_running_session()
    {
        Start("creto.circuit-breaker.adaptive-timeout { base-timeout = 1s, max-timeout = 1s }");
        var settings = A.Circuits.GetSettings("b");

        A.Circuits.UpdateSettings("b", settings with { AdaptiveTimeout = null, RequestTimeout = Seconds(4) });
        Pass(2);

        Assert.Equal(Seconds(4), A.Circuits.FindPeer("b")!.SessionTimeout);
    }

    [Fact]
    public void An_Ask_for_a_receipt_causes_no_dead_letter_when_its_message_expires()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        A.Circuits.ForceOpen("b");

        _ = A.Circuits.Supervisor.Ask<IReply>(new Send("b", 1, Bulk with { Expiry = Seconds(0.2) }, Receipt: true));
        Pass(1.5);

        Assert.Equal(1, Stats.Ledger.Expired);
        Assert.DoesNotContain(A.DeadLetters.Messages, m => m is DeadLetter { Message: MessageEnded });
    }

    [Fact]
    public void A_later_Send_does_not_overtake_a_SendAsync_that_found_room()
    {
        Network.Start("a").Circuits.AddPeer("b", A.Replica);
        Network.Settle();

        _ = A.Circuits.SendAsync("b", 0).AsTask();
        Send(1, 1);

        Assert.Equal([0, 1], A.Received.Messages);
    }

    [Fact]
    public void The_backlog_of_a_failed_peer_moves_to_a_stand_in_in_batches()
    {
        Network.Start("a").Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        A.Circuits.AddPeer("c", A.Replica);
        Send(0, 3000, new() { Substitutable = true });

        A.Circuits.ForceOpen("b");
        Network.Settle();
        Assert.InRange(A.Received.Messages.Count, 0, 2999);
        Pass(2);

        Assert.Equal(Enumerable.Range(0, 3000), A.Received.Messages.Cast<int>());
    }

    [Fact]
    public void A_backlog_moves_to_a_new_stand_in_before_an_overdue_end_of_the_grace_period_drops_it()
    {
        Network.Start("a", hocon: "creto.circuit-breaker.fallback { max-queue-size = 8, grace-period = 1s }");
        A.Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Send(0, 20, new() { Substitutable = true });
        Network.PassUntil(() => State == CircuitState.Open, Seconds(60));
        A.IsPaused = true;
        Pass(2);

        A.Circuits.AddPeer("c", A.Replica);
        A.IsPaused = false;
        Pass(1);

        Assert.Equal(Enumerable.Range(0, 20), A.Received.Messages.Cast<int>());
    }

    [Fact]
    public void An_exception_from_the_target_of_SendAsync_is_logged()
    {
        var failure = new IOException();
        Network.Start("a").Circuits.AddPeer("b", new RecordingRef(A.System, _ => throw failure));

        _ = A.Circuits.SendAsync("b", 1).AsTask();
        Network.Settle();

        Assert.Contains(A.Warnings, warning => warning.Contains(failure.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(118)]
    [InlineData(119)]
    [InlineData(256)]
    public void The_actor_of_a_circuit_has_at_most_120_characters_of_the_escaped_peer_name(int letters)
    {
        var peer = new string('x', letters).PadRight(PeerId.MaxLength, '/');
        Network.Start("a").Circuits.AddPeer(peer, A.Replica);

        A.Circuits.Send(peer, 1);
        Network.Settle();

        Assert.Matches("^circuit-x{118,120}-1$", Assert.Single(A.Received.Senders).Path.Name);
    }
}
