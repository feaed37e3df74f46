using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;
using CretoAkka.Configuration;
using CretoAkka.Core.Queues;

namespace CretoAkka.Tests.Sessions;

/// <summary>Node a sends 5 MB to a slow worker of node t, whose mailboxes may hold 1 MB of one peer.</summary>
[Trait("Rule", "mailboxes")]
public sealed class MailboxLimitTests : IDisposable
{
    private const int Jobs = 500;

    private readonly VirtualNetwork _network = new() { Seed = 1 };
    private readonly List<int> _done = [];
    private IActorRef _worker = null!;
    private int _mostWaiting;

    private VirtualNode A => _network.Nodes["a"];

    private VirtualNode T => _network.Nodes["t"];

    private IEnumerable<int> Blocks => _done.Where(number => number >= 0);

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData("target", "")]
    [InlineData("target", "akka.actor.deployment.\"/replica\".mailbox = akka.actor.mailbox.creto-fair")]
    [InlineData("target", "creto.session.stuck-timeout = 0s")]
    [InlineData("path", "")]
    public void Beyond_the_limit_messages_wait_at_their_sender_and_then_arrive_in_order(string way, string hocon)
    {
        Start(hocon, helper: _ => null, isTarget: way == "target");

        SendAll(way == "target" ? A.Circuits.GetActor("t") : A.Circuits.GetActor("t", "/user/worker"), Seconds(15));

        Assert.InRange(_mostWaiting, 90, 110);
        Assert.Equal(0, A.Circuits.GetStats("t").Trips);
        Assert.Contains(T.Warnings, line => line.Contains("a must keep its further", StringComparison.Ordinal));
        Assert.DoesNotContain(A.Warnings, line => line.Contains("no actor", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replies_pass_the_messages_that_wait_at_their_sender(bool isReplyToActor)
    {
        Start("", helper: node => isReplyToActor
            ? node.System.ActorOf(Props.Create(() => new Messenger(node.Circuits.GetActor("a"))))
            : node.Circuits.GetActor("a"));

        SendAll(A.Circuits.GetActor("t"), Seconds(40));

        Assert.InRange(_mostWaiting, 90, 110);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 0)]
    [InlineData(3, 0)]
    [InlineData(4, 50)]
    [InlineData(5, 150)]
    [InlineData(6, 400)]
    public void Replies_to_an_actor_arrive_once_and_in_order_although_frames_are_lost_or_late(int seed, int maxDelay)
    {
        Start("", helper: _ => null);
        var (random, replies, asked) = (new Random(seed), new RecordingRef(T.System), 0);
        _network.Wire("a", "t").Loses = _ => random.Next(50) == 0;
        _network.Wire("a", "t").Delay = _ => Ms(5 + random.Next(maxDelay));

        _network.Pass(Seconds(2.5), () =>
        {
            T.Circuits.GetActor("a").Tell(asked, replies);
            A.Circuits.Send("t", Job(2 * asked));
            A.Circuits.Send("t", Job((2 * asked++) + 1));
        });
        _network.PassUntil(() => _done.Count == Jobs && replies.Messages.Count >= asked, Seconds(60));

        Assert.Equal(Enumerable.Range(0, asked), replies.Messages.Cast<int>());
        Assert.Equal(Enumerable.Range(0, Jobs), _done);
    }

    [Fact]
    public void Other_peers_still_get_through_and_a_new_process_of_the_peer_gets_no_new_allowance()
    {
        Start("", helper: _ => null, cost: 1000);
        Send(A.Circuits.GetActor("t"));
        _network.Pass(Seconds(1));

        _network.Start("a").Circuits.AddPeer("t", VirtualNode.AddressOf("t"));
        Send(A.Circuits.GetActor("t"));
        var other = _network.Start("b").Circuits;
        other.AddPeer("t", VirtualNode.AddressOf("t"));
        other.Send("t", Job(0));
        _network.Pass(Seconds(2), Measure);

        Assert.InRange(_mostWaiting, 90, 110);
        Assert.Equal(1, other.GetMessages("t").Ledger.Delivered);
    }

    [Theory]
    [InlineData(MessageClass.Bulk, MessageClass.Normal)]
    [InlineData(MessageClass.Bulk, MessageClass.Critical)]
    [InlineData(MessageClass.Normal, MessageClass.Critical)]
    public void A_higher_class_passes_the_messages_that_wait_at_their_sender(MessageClass flood, MessageClass urgent)
    {
        Start("", helper: _ => null, cost: 1000);
        for (var i = 0; i < Jobs; i++)
            A.Circuits.Send("t", Job(i), new MessageTraits { Class = flood });
        _network.Pass(Seconds(2.5));
        var before = A.Circuits.GetMessages("t").Ledger.Delivered;

        for (var i = 0; i < 20; i++)
            A.Circuits.Send("t", Vote(), new MessageTraits { Class = urgent });
        _network.Pass(Ms(50));

        Assert.InRange(before, 90, 110);
        Assert.InRange(A.Circuits.GetMessages("t").Ledger.Delivered - before, 20, 22);
    }

    [Fact]
    public void Nothing_expires_while_the_peer_needs_longer_than_the_maximum_age_to_make_room()
    {
        Start("", helper: _ => null, cost: 100, sender: "creto.circuit-breaker.fallback.max-queue-time = 2s");

        for (var i = 0; i < 8000; i++)
            A.Circuits.Send("t", BitConverter.GetBytes(i), new MessageTraits { Class = MessageClass.Critical });
        A.Circuits.Send("t", Vote());
        _network.PassUntil(() => A.Circuits.GetMessages("t").Ledger.Delivered == 8001, Seconds(120));

        Assert.Contains(T.Warnings, line => line.Contains("a must keep", StringComparison.Ordinal));
        Assert.Equal(0, A.Circuits.GetMessages("t").Ledger.Expired);
    }

    [Fact]
    public async Task Behind_an_actor_that_hangs_messages_expire_and_SendAsync_ends()
    {
        const string Sender = "creto.circuit-breaker.fallback { max-queue-time = 10s, max-queue-size = 10 }";
        Start("", helper: _ => null, isTarget: false, cost: 3_600_000, sender: Sender);
        Send(A.Circuits.GetActor("t", "/user/worker"));
        _network.Pass(Seconds(1));
        var calls = Enumerable.Range(0, 20).Select(i => A.Circuits.SendAsync("t", Job(i)).AsTask()).ToList();

        _network.Pass(Seconds(15));

        Assert.True(calls[^1].IsCompleted);
        await Assert.ThrowsAsync<TimeoutException>(() => calls[^1]);
        Assert.InRange(A.Circuits.GetMessages("t").Ledger.Expired, 300, Jobs);
    }

    [Fact]
    public void Messages_for_a_target_that_is_missing_still_expire()
    {
        _network.Start("t", hocon: "creto.session.delivery-timeout = 1m", replica: _ => Props.Create(() => new Echo()));
        _network.Start("a", hocon: "creto.circuit-breaker.fallback.max-queue-time = 5s");
        _network.Introduce();
        T.System.Stop(T.Replica);
        _network.Pass(Seconds(1));

        A.Circuits.Send("t", Vote());
        _network.Pass(Seconds(8));

        Assert.Equal(1, A.Circuits.GetMessages("t").Ledger.Expired);
    }

    [Fact]
    public void The_limit_holds_for_all_actors_together()
    {
        Start("", helper: _ => null, cost: 1000);
        var second = T.System.ActorOf(Props.Create(() => new Worker(T.Time, Ms(1000), null, _done)), "second");

        for (var i = 0; i < Jobs; i++)
            A.Circuits.GetActor("t", i % 2 == 0 ? "/user/replica" : "/user/second").Tell(Job(i));
        _network.Pass(Seconds(2));

        Assert.InRange(Waiting(_worker) + Waiting(second), 90, 110);
    }

    [Theory]
    [InlineData(typeof(LargeFirstMailbox), true)]
    [InlineData(typeof(LargeFirstMailbox), false)]
    [InlineData(typeof(OwnQueueMailbox), true)]
    [InlineData(typeof(OwnQueueMailbox), false)]
    public void In_a_priority_mailbox_the_limit_stops_a_flood_but_no_peer_that_passes_a_backlog(
        Type mailbox, bool isFlood)
    {
        Start(MailboxOf(mailbox), helper: _ => null, cost: 2);
        for (var i = 0; i < 3000 && !isFlood; i++)
            _worker.Tell(Vote());
        var sent = 0;

        _network.Pass(Seconds(2), () =>
        {
            for (var i = 0; i < (isFlood ? 20 : 2); i++)
                A.Circuits.Send("t", Job(sent++));
        });

        Assert.Equal(isFlood, T.Warnings.Any(line => line.Contains("a must keep", StringComparison.Ordinal)));
        Assert.InRange(isFlood ? Waiting(_worker) : sent - Blocks.Count(), 0, 110);
    }

    [Fact]
    public void Blocks_that_pass_their_senders_own_votes_in_a_priority_mailbox_no_longer_count()
    {
        Start(MailboxOf(typeof(LargeFirstMailbox)), helper: _ => null, cost: 5);
        var sent = 0;

        _network.Pass(Seconds(4), () =>
        {
            A.Circuits.Send("t", Job(sent++));
            A.Circuits.Send("t", Job(sent++));
            A.Circuits.Send("t", Vote());
        });

        Assert.InRange(Waiting(_worker), 300, 500);
        Assert.DoesNotContain(T.Warnings, line => line.Contains("must keep", StringComparison.Ordinal));
    }

    [Fact]
    public void In_a_priority_mailbox_the_limit_stops_a_shared_object_that_many_actors_send_twice()
    {
        Start(MailboxOf(typeof(LargeFirstMailbox)), helper: _ => null, cost: 5000);
        _worker.Tell(Vote());

        _network.Pass(Seconds(2), () =>
        {
            for (var i = 0; i < 40; i++)
            {
                var sender = new RecordingRef(A.System);
                A.Circuits.GetActor("t").Tell("", sender);
                A.Circuits.GetActor("t").Tell("", sender);
            }
        });

        Assert.InRange(Waiting(_worker) * QueueSizes.MessageOverhead, 700_000, 1_200_000);
    }

    [Fact]
    public void A_peer_goes_on_when_its_own_messages_have_left_a_priority_mailbox_that_stays_full()
    {
        Start(MailboxOf(typeof(LargeFirstMailbox)), helper: _ => null);
        for (var i = 0; i < 10_000; i++)
            _worker.Tell(Vote());

        Send(A.Circuits.GetActor("t"));
        _network.PassUntil(() => Blocks.Count() == Jobs, Seconds(15));

        Assert.Contains(T.Warnings, line => line.Contains("a must keep", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_that_is_the_same_object_for_all_peers_counts_only_for_its_sender()
    {
        Start(MailboxOf(typeof(LargeFirstMailbox)), helper: _ => null);
        var other = _network.Start("b").Circuits;
        other.AddPeer("t", VirtualNode.AddressOf("t"));
        for (var i = 0; i < 1000; i++)
            _worker.Tell(Vote());
        var sent = 0;

        _network.Pass(Seconds(4), () =>
        {
            A.Circuits.Send("t", Job(sent++));
            if (sent % 100 == 1)
                A.Circuits.Send("t", "");
            for (var i = 0; i < 50; i++)
                other.Send("t", "");
        });

        Assert.Contains(T.Warnings, line => line.Contains("b must keep", StringComparison.Ordinal));
        Assert.DoesNotContain(T.Warnings, line => line.Contains("a must keep", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("akka.actor.serialize-messages = on")]
    [InlineData("creto.session.ack = processed")]
    public void In_a_priority_mailbox_the_limit_holds_for_messages_that_are_copied_or_wrapped(string hocon)
    {
        Start($"{MailboxOf(typeof(LargeFirstMailbox))}\n{hocon}", helper: _ => null, cost: 1000);
        _worker.Tell(Vote());
        A.Circuits.DeclareTraits<string>(_ => new() { Class = MessageClass.Bulk }); // Needs no confirmation.

        for (var i = 0; i < Jobs; i++)
            A.Circuits.Send("t", new string('x', 10_000));
        _network.Pass(Seconds(0.9), Measure);

        Assert.InRange(_mostWaiting, 90, 110);
    }

    private static string MailboxOf(Type type) => $"""
        own.mailbox-type = "{type.AssemblyQualifiedName}"
        akka.actor.deployment."/replica".mailbox = own
        akka.actor.deployment."/worker".mailbox = own
        """;

    private static byte[] Vote() => BitConverter.GetBytes(-1);

    private static int Waiting(IActorRef actor) => ((ActorRefWithCell)actor).Underlying.NumberOfMessages;

    private void Start(
        string hocon, Func<VirtualNode, IActorRef?> helper, bool isTarget = true, int cost = 10, string sender = "")
    {
        var settings = CretoConfiguration.Reference.WithText(hocon, "t.conf").ToSettings();
        settings = settings with { Fallback = settings.Fallback with { MemoryBytes = 1_765_000 } };
        Props WorkerOf(VirtualNode node) => Props.Create(() => new Worker(node.Time, Ms(cost), helper(node), _done));
        _network.Start("t", settings, hocon, isTarget ? WorkerOf : null);
        _worker = isTarget ? T.Replica : T.System.ActorOf(WorkerOf(T), "worker");
        _network.Start("a", hocon: sender, replica: _ => Props.Create(() => new Echo()));
        _network.Introduce();
        _network.Pass(Seconds(1));
    }

    private static void Send(IActorRef worker)
    {
        for (var i = 0; i < Jobs; i++)
            worker.Tell(Job(i), ActorRefs.NoSender);
    }

    private void SendAll(IActorRef worker, TimeSpan within)
    {
        Send(worker);
        _network.PassUntil(() => _done.Count == Jobs, within, Measure);
        Assert.Equal(Enumerable.Range(0, Jobs), _done);
    }

    private void Measure() => _mostWaiting = Math.Max(_mostWaiting, Waiting(_worker));

    private static byte[] Job(int number) => [.. BitConverter.GetBytes(number), .. new byte[10_000]];

    private sealed class Worker : ReceiveActor
    {
        public Worker(TimeProvider time, TimeSpan cost, IActorRef? helper, List<int> done) =>
            ReceiveAsync<byte[]>(async job =>
            {
                if (helper is not null)
                    await helper.Ask<string>("key?", Timeout.InfiniteTimeSpan);
                var worked = new TaskCompletionSource();
                time.CreateTimer(_ => worked.SetResult(), null, cost, Timeout.InfiniteTimeSpan);
                await worked.Task;
                done.Add(BitConverter.ToInt32(job));
            });
    }

    private sealed class LargeFirstMailbox(Settings settings, Config config)
        : UnboundedStablePriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => message is byte[] { Length: > 4 } ? 0 : 1;
    }

    // Serves large messages first, from a queue of its own.
    private sealed class OwnQueueMailbox(Settings settings, Config config)
        : MailboxType(settings, config), IProducesMessageQueue<OwnQueue>
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new OwnQueue();
    }

    private sealed class OwnQueue : BlockingMessageQueue
    {
        private readonly PriorityQueue<Envelope, bool> _queue = new();

        protected override int LockedCount => _queue.Count;

        protected override void LockedEnqueue(Envelope envelope) =>
            _queue.Enqueue(envelope, envelope.Message is not byte[] { Length: > 4 });

        protected override bool LockedTryDequeue(out Envelope envelope) => _queue.TryDequeue(out envelope, out _);
    }

    // Passes a question on in its own name, and the answer back.
    private sealed class Messenger(IActorRef peer) : UntypedActor
    {
        private IActorRef? _asker;

        protected override void OnReceive(object message)
        {
            (_asker ?? peer).Tell(message);
            _asker = _asker is null ? Sender : null;
        }
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
