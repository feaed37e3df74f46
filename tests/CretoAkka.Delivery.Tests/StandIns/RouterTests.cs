using Akka.Actor;
using CretoAkka.Core.Circuits;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.StandIns;

/// <summary>Messages that another peer may answer or relay, while b is cut off.</summary>
[Trait("Rule", "stand-ins")]
public sealed class RouterTests : TwoNodes
{
    private const string ShortOpenPeriod =
        "creto.circuit-breaker { timeout = 1s, adaptive-timeout.base-timeout = 1s }";

    private static readonly MessageTraits AnyPeer = new() { Substitutable = true };

    private VirtualNode C => Network.Nodes["c"];

    private MessageStats Held => A.Circuits.GetHeldMessages();

    [Fact]
    public void A_watermark_drops_the_held_messages_of_earlier_instances()
    {
        StartWithOpen("b");
        Send(1, 1, AnyPeer with { Lane = "log", Instance = 1 });
        Send(3, 1, AnyPeer with { Lane = "log", Instance = 3 });

        A.Circuits.AdvanceWatermark("log", 2);
        Network.Settle();

        Assert.Equal(1, Held.Queued);
        Reset("b");
        Assert.Equal([3], Numbers);
    }

    [Fact]
    public void A_message_that_expires_just_before_its_peer_recovers_counts_as_expired()
    {
        StartWithOpen("b");
        Send(0, 1, AnyPeer with { Expiry = Seconds(0.2) });
        Pass(0.5);

        Reset("b");

        Assert.Empty(Numbers);
        Assert.Equal(1, Held.Ledger.Expired);
    }

    [Fact]
    public void A_held_vote_is_relayed_by_the_first_peer_that_recovers()
    {
        StartWithOpen("bc");
        A.Circuits.Relay("b", 1);
        Network.Settle();

        Reset("c");

        Assert.Equal([1], Numbers);
    }

    [Fact]
    public void A_vote_is_not_given_to_a_peer_without_a_session()
    {
        StartWithOpen("b");
        var plain = AddPlainPeer("c");

        A.Circuits.Relay("b", 1);
        Pass(0.1);
        Reset("b");

        Assert.Empty(plain.Messages);
        Assert.Equal([1], Numbers);
    }

    [Fact]
    public void Several_batches_of_votes_return_promptly_to_their_peer()
    {
        StartWithOpen("b", "creto.circuit-breaker.fallback.max-queue-size = 40");
        for (var i = 0; i < 40; i++)
            A.Circuits.Relay("b", i);
        Network.Settle();

        Reset("b");

        Assert.Equal(Enumerable.Range(0, 40), Numbers);
    }

    [Fact]
    public void A_relaying_peer_gets_a_backlog_of_votes_at_one_batch_a_second()
    {
        StartWithOpen("bc", "creto.circuit-breaker.fallback.max-queue-size = 40");
        for (var i = 0; i < 40; i++)
            A.Circuits.Relay("b", i);
        Network.Settle();

        Reset("c");
        Assert.Equal(Enumerable.Range(0, 10), Numbers);
        Pass(1);

        Assert.Equal(Enumerable.Range(0, 20), Numbers);
    }

    [Fact]
    public void A_relayed_vote_does_not_supersede_a_message_for_the_relaying_peer()
    {
        Start("creto.session.window.messages = 1", "abc");
        A.Circuits.ForceOpen("b");
        A.Circuits.Send("c", "fills the window");
        A.Circuits.Send("c", "own", new() { SupersedeKey = "vote", Version = 1 });
        Network.Settle();

        A.Circuits.Relay("b", 1, new() { SupersedeKey = "vote", Version = 2 });
        Pass(0.3);

        Assert.Equal(["fills the window", "own"], C.Received.Messages);
        Assert.Equal([1], Numbers);
    }

    [Fact]
    public void Steady_sending_does_not_keep_held_messages_from_a_new_peer()
    {
        StartWithOpen("b");
        Send(0, 1, AnyPeer);
        var added = AddPlainPeer("c");

        for (var i = 0; i < 6; i++, Pass(0.2))
            A.Circuits.Relay("b", "vote");

        Assert.Equal([0], added.Messages);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_sender_learns_that_its_held_message_was_forwarded_only_if_it_wants_receipts(bool wantsReceipts)
    {
        StartWithOpen("bc");
        var sender = new RecordingRef(A.System);
        A.Circuits.Supervisor.Tell(new Send("b", 1, AnyPeer, wantsReceipts), sender);
        Network.Settle();

        Reset("c");

        Assert.Equal([1], C.Received.Messages);
        Assert.Equal(wantsReceipts ? [new("b", "c")] : [], sender.Messages.OfType<Forwarded>());
    }

    [Fact]
    public async Task An_Ask_for_a_receipt_learns_the_stand_in()
    {
        Start(nodes: "abc");
        A.Circuits.ForceOpen("b");

        var receipt = A.Circuits.Supervisor.Ask(new Send("b", 1, AnyPeer, Receipt: true));
        Network.Settle();

        Assert.Equal(new Forwarded("b", "c"), await receipt.WaitAsync(Await.Limit));
    }

    [Theory]
    [InlineData("b")]
    [InlineData("c")]
    public void An_Ask_for_the_receipt_of_a_held_message_causes_no_dead_letter(string recovering)
    {
        StartWithOpen("bc");
        _ = A.Circuits.Supervisor.Ask(new Send("b", 1, AnyPeer, Receipt: true));
        Network.Settle();

        Reset(recovering);

        Assert.Equal([1], Network.Nodes[recovering].Received.Messages);
        Assert.Empty(A.DeadLetters.Messages);
    }

    [Fact]
    public void A_peer_is_probed_with_its_first_unexpired_message_and_the_sender_gets_no_unwanted_receipt()
    {
        Start(ShortOpenPeriod, "a");
        var (own, sender) = (AddPlainPeer("b"), new RecordingRef(A.System));
        Trip("b");
        Pass(0.5);
        Send(0, 1, AnyPeer with { Expiry = Seconds(1.1) });
        A.Circuits.Supervisor.Tell(new Send("b", 1, AnyPeer), sender);

        Pass(1.9);

        Assert.Equal([1], own.Messages);
        Assert.Equal(1, Held.Ledger.Expired);
        Assert.Empty(sender.Messages);
    }

    [Fact]
    public void A_peer_whose_held_messages_have_expired_is_not_probed_with_a_message_for_another()
    {
        Start(ShortOpenPeriod, "a");
        var own = AddPlainPeer("b");
        AddPlainPeer("c");
        A.Circuits.ForceOpen("c");
        Trip("b");
        Send(0, 1, AnyPeer with { Expiry = Seconds(0.1) });
        A.Circuits.Send("c", 1, AnyPeer);

        Pass(3);

        Assert.Empty(own.Messages);
        Assert.Empty(A.Errors);
    }

    [Theory]
    [InlineData(false, "c")]
    [InlineData(true, "b")]
    public void The_message_of_a_probing_call_goes_to_its_own_peer_only_if_no_stand_in_is_healthy(
        bool isStandInOpen, string recipient)
    {
        Start(ShortOpenPeriod, "abc");
        A.Circuits.DeclareTraits<int>(_ => AnyPeer);
        if (isStandInOpen)
            A.Circuits.ForceOpen("c");
        for (var i = 0; i < 5; i++)
            _ = A.Circuits.ExecuteAsync("b", _ => Task.FromException<int>(new IOException())).AsTask().Exception;
        Network.PassUntil(() => State == CircuitState.HalfOpen, Seconds(3));

        _ = A.Circuits.ExecuteAsync("b", token =>
        {
            _ = A.Circuits.GetActor("b").Ask(1, token);
            return new TaskCompletionSource<int>().Task;
        }).AsTask();
        Pass(0.3);

        Assert.Equal([1], Network.Nodes[recipient].Received.Messages);
    }

    [Fact]
    public void Among_many_peers_a_new_stand_in_gets_a_message_within_a_tenth_of_a_second()
    {
        Start(nodes: "a");
        for (var i = 0; i < 16; i++)
            A.Circuits.AddPeer($"only called {i}");
        AddPlainPeer("b");
        AddPlainPeer("c");
        A.Circuits.ForceOpen("b");
        Send(0, 1, AnyPeer);
        A.Circuits.ForceOpen("c");
        Send(1, 1, AnyPeer);

        var added = AddPlainPeer("d");
        Pass(0.11);

        Assert.Equal([1], added.Messages);
    }

    private void StartWithOpen(string peers, string hocon = "")
    {
        Start(hocon, $"a{peers}");
        foreach (var peer in peers)
            A.Circuits.ForceOpen($"{peer}");
    }

    private RecordingRef AddPlainPeer(string peer)
    {
        var target = new RecordingRef(A.System);
        A.Circuits.AddPeer(peer, target);
        return target;
    }

    private void Trip(string peer)
    {
        for (var i = 0; i < 5; i++)
            A.Circuits.RecordFailure(peer);
    }

    private void Reset(string peer)
    {
        A.Circuits.Reset(peer);
        Pass(0.3);
    }
}
