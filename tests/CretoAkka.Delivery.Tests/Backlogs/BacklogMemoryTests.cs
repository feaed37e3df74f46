using Akka.Event;
using CretoAkka.Delivery.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Backlogs;

[Trait("Rule", "queues")]
public sealed class BacklogMemoryTests : TwoNodes
{
    private const int Count = 900;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [Trait("Category", "Long")]
    public void A_backlog_keeps_the_bytes_of_its_messages_but_not_their_objects(bool isSubstitutable, bool hasReceipts)
    {
        Start();
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);

        var objects = SendBatches(new() { Substitutable = isSubstitutable }, hasReceipts ? new(A.System) : null);
        GC.Collect();
        Assert.InRange(objects.Count(batch => batch.IsAlive), 0, Count / 4);

        A.Circuits.ReleaseQuarantine("b");
        Pass(10);
        Assert.Equal(
            Enumerable.Range(0, Count), B.Received.Messages.Cast<Batch>().Select(batch => batch.Number).Order());
    }

    [Theory]
    [InlineData(false, "on")]
    [InlineData(true, "on")]
    [InlineData(false, "off")]
    public void Small_waiting_messages_keep_no_large_buffers_alive_also_in_a_second_outage(
        bool isSubstitutable, string session)
    {
        Start($"creto.circuit-breaker {{ peers.b.session = {session}, fallback.hold-while-open = on }}");
        A.Circuits.RegisterMessage<Vote>();
        B.Circuits.RegisterMessage<Vote>();
        for (var outage = 1; outage <= 2; outage++)
        {
            A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);

            var blocks = Enumerable.Range(0, 200).Select(SendVote).ToList();
            Network.Settle();
            GC.Collect();
            Assert.InRange(blocks.Count(block => block.IsAlive), 0, 20);

            A.Circuits.ReleaseQuarantine("b");
            A.Circuits.Reset("b");
            Pass(10);
            Assert.Equal(200 * outage, B.Received.Messages.OfType<Vote>().Count());
        }

        WeakReference SendVote(int number)
        {
            var vote = new Vote(number) { Block = new byte[1000] };
            A.Circuits.Send("b", vote, new() { Substitutable = isSubstitutable });
            return new(vote.Block);
        }
    }

    [Fact]
    public void The_event_for_a_dropped_message_of_a_backlog_has_a_copy_of_it()
    {
        Start();
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        SendBatches(null);
        var dropped = new RecordingRef(A.System);
        A.System.EventStream.Subscribe(dropped, typeof(Dropped));

        A.Circuits.Send("b", new Batch(7, "late"), new() { Expiry = Seconds(1) });
        Pass(2);

        Assert.Equal(new Batch(7, "late"), Assert.IsType<Dropped>(Assert.Single(dropped.Messages)).Message);
    }

    [Fact]
    public void The_receipt_for_a_message_of_a_backlog_names_the_very_object_that_its_sender_has_kept()
    {
        Start();
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        SendBatches(null);
        var (kept, receipts) = (new Batch(7, "late"), new RecordingRef(A.System));

        A.Circuits.GetActor("b").Tell(new Send("b", kept, new() { Expiry = Seconds(1) }, Receipt: true), receipts);
        Pass(2);

        Assert.Same(kept, Assert.Single(receipts.Messages.OfType<MessageEnded>()).Payload);
    }

    [Fact]
    [Trait("Category", "Long")]
    public void A_backlog_that_is_redirected_is_read_back_only_as_its_stand_in_has_room()
    {
        Start(nodes: "abc");
        Network.Nodes["c"].Circuits.RegisterMessage<Batch>();
        Network.Freeze("b");
        SendBatches(new() { Substitutable = true });
        var (sent, made) = (Stats.Outstanding, Batch.Made);

        A.Circuits.ForceOpen("b");
        Network.Settle();
        // The first messages still had their objects, and are serialized anew.
        Assert.InRange(Batch.Made - made, 0, Count / 4);

        Pass(10);
        Assert.Equal(
            Enumerable.Range(sent, Count - sent),
            Network.Nodes["c"].Received.Messages.Cast<Batch>().Select(batch => batch.Number));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_receipts_of_a_backlog_that_ends_at_once_are_read_back_only_when_they_are_used(bool isSubstitutable)
    {
        Start();
        A.Circuits.ReportEvidence("b", Quorums.EvidenceKind.Equivocation);
        var receipts = new RecordingRef(A.System);
        SendBatches(new() { Substitutable = isSubstitutable, Lane = "slot" }, receipts);
        GC.Collect();
        var made = Batch.Made;

        A.Circuits.AdvanceWatermark("slot", 1);
        Network.Settle();

        Assert.Equal(made, Batch.Made);
        var ended = receipts.Messages.OfType<MessageEnded>().ToList();
        Assert.Equal(Enumerable.Range(0, Count), ended.Select(receipt => ((Batch)receipt.Payload).Number));
        Assert.Equal(
            new("b", new Batch(Count - 1, new('x', 20_000)), Core.Queues.PendingOutcome.Superseded), ended[^1]);
    }

    [Fact]
    public void A_local_actor_gets_the_very_objects_that_were_held_for_it()
    {
        Start();
        A.Circuits.RemovePeer("b");
        var local = new RecordingRef(A.System);
        A.Circuits.AddPeer("b", local);
        A.Circuits.ForceOpen("b");
        var objects = SendBatches(new() { Substitutable = true });

        A.Circuits.Reset("b");
        Pass(5);

        Assert.True(local.Messages.ToHashSet(ReferenceEqualityComparer.Instance)
            .SetEquals(objects.Select(batch => batch.Target!)));
    }

    private List<WeakReference> SendBatches(MessageTraits? traits, RecordingRef? receipts = null)
    {
        A.Circuits.RegisterMessage<Batch>();
        B.Circuits.RegisterMessage<Batch>();
        List<WeakReference> objects = [];
        for (var i = 0; i < Count; i++)
        {
            var batch = new Batch(i, new('x', 20_000));
            objects.Add(new(batch));
            A.Circuits.GetActor("b").Tell(new Send("b", batch, traits, receipts is not null), receipts);
        }
        Network.Settle();
        return objects;
    }

    public sealed record Vote(int Number)
    {
        [Newtonsoft.Json.JsonIgnore]
        public byte[]? Block { get; init; }
    }

    public sealed record Batch
    {
        private static int _made;

        public Batch(int number, string text)
        {
            (Number, Text) = (number, text);
            Interlocked.Increment(ref _made);
        }

        public static int Made => Volatile.Read(ref _made);

        public int Number { get; }

        public string Text { get; }
    }
}
