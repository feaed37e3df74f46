using Akka.Actor;
using CretoAkka.Core.Queues;
using CretoAkka.Sessions;
using CretoAkka.Tests.Support.Virtual;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Sessions.Legacy;

/// <summary>The nodes speak wire version 3, as they do while one of them is not upgraded yet.</summary>
public sealed class OldWireVersionTests : VirtualNetworkTest
{
    private const string AckProcessed = "creto.session.ack = processed";

    public OldWireVersionTests() => Network.WireVersion = 3;

    private VirtualNode Sender => Network.Nodes["a"];

    private VirtualNode Receiver => Network.Nodes["b"];

    private MessageStats Stats => Sender.Circuits.GetMessages(B);

    private List<Delivery> Deliveries => [.. Receiver.Received.Messages.OfType<Delivery>()];

    [Fact]
    public void An_unreadable_message_needs_no_confirmation_and_opens_no_circuit()
    {
        Start(AckProcessed);
        Sender.Circuits.RegisterMessage<Read<int>>();

        Sender.Circuits.Send("b", new Read<int>(1));
        Network.Pass(Ms(100));
        Assert.Equal((0, 0), (Stats.Ledger.Pending, Stats.Ledger.Delivered));
        Network.Pass(Ms(5000));

        Assert.Contains(Sender.Warnings, line => line.Contains("b does not know", StringComparison.Ordinal));
        Assert.Empty(Receiver.Received.Messages);
        Assert.Empty(Sender.EventsOf<CircuitOpened>());
    }

    [Fact]
    public void A_repeated_confirmation_acknowledges_only_its_own_message()
    {
        Start(AckProcessed);
        Sender.Circuits.Send("b", 0);
        Sender.Circuits.Send("b", 1);
        Network.Pass(Ms(50));

        Confirm(0);
        Confirm(0);

        Assert.Equal((1, 1), (Stats.Ledger.Pending, Stats.Ledger.Delivered));
    }

    [Fact]
    public void A_copy_of_an_unconfirmed_message_is_not_delivered_again()
    {
        Start(AckProcessed);
        Network.Wire("a", "b").Carries = message => message is SessionProtocol.Frame ? [message, message] : [message];

        Sender.Circuits.Send("b", 7);
        Network.Pass(Ms(100));

        Assert.Equal(7, Assert.Single(Deliveries).Payload);
    }

    [Fact]
    public void A_late_confirmation_does_not_acknowledge_a_message_of_the_restarted_sender()
    {
        Start(AckProcessed);
        Sender.Circuits.Send("b", 0);
        Network.Pass(Ms(50));
        Sender.Kill();
        Network.Start("a", hocon: AckProcessed).Circuits.AddPeer("b", VirtualNode.AddressOf("b"));
        Sender.Circuits.Send("b", 1);
        Network.PassUntil(() => Deliveries.Count == 2, Seconds(3));

        Confirm(0);
        Assert.Equal(0, Stats.Ledger.Delivered);

        Confirm(1);
        Assert.Equal(1, Stats.Ledger.Delivered);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public void A_message_for_a_missing_target_is_reported_to_its_sender(int bytes)
    {
        Start();
        Receiver.System.Stop(Receiver.Replica);
        Network.Settle();

        Sender.Circuits.Send("b", new byte[bytes], new MessageTraits { Class = MessageClass.Bulk });
        Network.PassUntil(() => Sender.Warnings.Count > 0 && Stats.Ledger.Pending == 0, Seconds(1));

        Assert.Equal(0, Stats.Ledger.Delivered);
        Assert.Contains(Sender.Warnings, line => line.Contains("no actor at /user/replica", StringComparison.Ordinal));
    }

    [Fact]
    public void SendAsync_delivers_to_an_old_node()
    {
        Start();

        var sends = Enumerable.Range(0, 3).Select(i => Sender.Circuits.SendAsync("b", i).AsTask()).ToList();
        Network.Pass(Ms(100));

        Assert.All(sends, send => Assert.True(send.IsCompletedSuccessfully));
        Assert.Equal([0, 1, 2], Receiver.Received.Messages);
    }

    [Fact]
    public void Only_a_bulk_message_behind_another_gets_the_receipt_Queued()
    {
        Start();
        var receipts = new RecordingRef(Sender.System);

        foreach (var of in new[] { MessageClass.Normal, MessageClass.Normal, MessageClass.Bulk, MessageClass.Bulk })
            Sender.Circuits.GetActor(B).Tell(new Send(B, 1, new() { Class = of }, Receipt: true), receipts);
        Network.Settle();

        Assert.Equal(
            [typeof(Sent), typeof(Sent), typeof(Sent), typeof(Queued)],
            receipts.Messages.Select(receipt => receipt.GetType()));
    }

    private void Start(string hocon = "")
    {
        Network.Start("a", hocon: hocon);
        Network.Start("b", hocon: hocon);
        Network.Introduce();
        Network.Pass(Ms(1000));
    }

    private void Confirm(int index)
    {
        Receiver.Circuits.GetActor("a").Tell(new Processed("a", Deliveries[index].Number));
        Network.Pass(Ms(50));
    }

    private sealed record Read<T>(T Key);
}
