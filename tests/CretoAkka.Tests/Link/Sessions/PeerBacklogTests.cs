using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using CretoAkka.Sessions.Inbound;

namespace CretoAkka.Tests.Sessions;

/// <summary>A peer's blocks wait in a mailbox that serves votes first. The actor takes a message in 1 ms.</summary>
[Trait("Rule", "mailboxes")]
public sealed class PeerBacklogTests : IDisposable
{
    private readonly VirtualNetwork _network = new()
    {
        Seed = 1, Hocon = $"votes-first.mailbox-type = \"{typeof(VotesFirst).AssemblyQualifiedName}\"",
    };

    private readonly List<object> _kept = [];
    private readonly IActorRef _actor;
    private readonly PeerBacklog _backlog;

    public PeerBacklogTests()
    {
        _actor = _network.Start(
            "t", replica: node => Props.Create(() => new Worker(node.Time, _kept)).WithMailbox("votes-first")).Replica;
        _network.Settle();
        _backlog = new("a", _actor, new(size: 2_048_000, new ProcessHeap())); // A sample stands for 1,000 bytes.
    }

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(100, 10_000)]
    [InlineData(10_000, 100)]
    public void Blocks_that_wait_behind_the_votes_of_others_count_whatever_their_size(int blocks, int bytes)
    {
        Vote(blocks + 100);
        Send(blocks, bytes);

        Assert.InRange(BytesAfter(blocks + 50), 750_000, 1_250_000);
    }

    [Fact]
    public void Blocks_that_have_left_do_not_count_although_the_mailbox_stays_full()
    {
        Send(100, 10_000);
        _network.Pass(Ms(90));
        Vote(1000);

        Assert.InRange(BytesAfter(100), 50_000, 150_000);
    }

    [Fact]
    public void Blocks_that_the_actor_keeps_count_no_more_than_its_mailbox_can_hold()
    {
        Send(100, 20_000);

        Assert.InRange(BytesAfter(90), 100_000, 300_000);
        Assert.Equal(0, BytesAfter(20));
    }

    private void Vote(int count)
    {
        for (var i = 0; i < count; i++)
            _actor.Tell(i);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Send(int count, int bytes)
    {
        for (var i = 0; i < count; i++)
        {
            var block = new byte[bytes];
            _actor.Tell(block);
            _backlog.Add(block, bytes);
            if (i % (count / 100) == 0)
                _backlog.Update(_network.Now);
        }
    }

    private long BytesAfter(int milliseconds)
    {
        _network.Pass(Ms(milliseconds));
        GC.Collect();
        _backlog.Update(_network.Now);
        return _backlog.Bytes;
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker(TimeProvider time, List<object> kept) => ReceiveAnyAsync(message =>
        {
            if (message is byte[] { Length: 20_000 })
                kept.Add(message);
            var worked = new TaskCompletionSource();
            time.CreateTimer(_ => worked.SetResult(), null, Ms(1), Timeout.InfiniteTimeSpan);
            return worked.Task;
        });
    }

    private sealed class VotesFirst(Settings settings, Config config) : UnboundedPriorityMailbox(settings, config)
    {
        protected override int PriorityGenerator(object message) => message is byte[] ? 1 : 0;
    }
}
