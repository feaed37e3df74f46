using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Configuration;

namespace CretoAkka.Tests.Sessions;

[Trait("Rule", "mailboxes")]
public sealed class LackOfMemoryTests : IDisposable
{
    private readonly VirtualNetwork _network = new()
    {
        Seed = 1,
        Hocon = $"""
            akka.actor.serializers.blocks = "{typeof(BlockSerializer).AssemblyQualifiedName}"
            akka.actor.serialization-bindings."{typeof(Block).AssemblyQualifiedName}" = blocks
            """,
    };

    private readonly List<int> _numbers = [];

    private VirtualNode A => _network.Nodes["a"];

    private VirtualNode T => _network.Nodes["t"];

    private BlockSerializer Heap => (BlockSerializer)T.System.Serialization.FindSerializerForType(typeof(Block));

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(100)]
    [InlineData(1_000_000)]
    public void Messages_that_the_heap_cannot_take_now_arrive_later_once_and_in_order(int bytes)
    {
        Start();
        Heap.Room = 2;

        Send(0, 6, bytes);
        _network.Pass(Seconds(20));
        Assert.Equal([0, 1], _numbers);
        Heap.Room = 2;
        _network.Pass(Seconds(20)); // Each message has a wait of its own.
        Heap.Room = 100;
        _network.Pass(Seconds(10));

        Assert.Equal(Enumerable.Range(0, 6), _numbers);
        Assert.Equal(0, A.Circuits.GetStats("t").Trips);
        Assert.Contains(A.Warnings, line => line.Contains("has no room", StringComparison.Ordinal));
        Assert.Single(T.Warnings, line => line.Contains("no memory for it", StringComparison.Ordinal));
        Assert.Empty(T.Errors);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1_000_000)]
    public void A_message_that_never_fits_is_refused_and_those_behind_it_arrive(int bytes)
    {
        Start();
        Heap.Room = 100;
        Heap.MaxBytes = 10;

        Send(0, 1, bytes);
        Send(1, 19, bytes: 1);
        _network.Pass(Seconds(35));

        Assert.Equal(Enumerable.Range(1, 19), _numbers);
        Assert.Equal(1, A.Circuits.FindPeer("t")!.LostMessages);
        Assert.Contains(T.Warnings, line => line.Contains("is dropped", StringComparison.Ordinal));
        Assert.Contains(A.Warnings, line => line.Contains("t has no memory for it", StringComparison.Ordinal));
    }

    [Fact]
    public void A_message_waits_for_as_long_as_the_backlog_before_it_takes_the_memory()
    {
        Start(cost: 10, "creto.circuit-breaker.fallback.max-queue-time = 25s");
        Heap.Room = 10;

        Send(0, 12, bytes: 200_000);
        _network.PassUntil(() => _numbers.Count == 9, Seconds(100));
        Heap.Room = 100;
        _network.Pass(Seconds(40));

        Assert.Equal(Enumerable.Range(0, 12), _numbers);
    }

    [Theory]
    [InlineData("1s")]
    [InlineData("1h")]
    public void A_message_waits_while_the_backlog_of_another_peer_shrinks(string keepAlive)
    {
        StartBesideBacklog(cost: 10, keepAlive: keepAlive);

        _network.PassUntil(() => _numbers.Count == 9, Seconds(100));
        Heap.Room = 100;
        _network.Pass(Seconds(40));

        Assert.Equal([.. Enumerable.Range(0, 10), 99], _numbers);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1000, true)]
    public void A_message_that_never_fits_is_refused_when_the_other_backlog_is_gone(int cost, bool removesPeer)
    {
        StartBesideBacklog(cost, "100s");
        if (removesPeer)
            T.Circuits.RemovePeer("flooder");

        _network.Pass(Seconds(60));

        Assert.Contains(T.Warnings, line => line.Contains("is dropped", StringComparison.Ordinal));
    }

    [Fact]
    public void The_sender_gives_up_if_the_other_backlog_does_not_shrink()
    {
        StartBesideBacklog(cost: 1000, "100s");

        _network.Pass(Seconds(90));
        Assert.Equal(0, A.Circuits.FindPeer("t")!.LostMessages);
        _network.Pass(Seconds(110));

        Assert.Equal(1, A.Circuits.FindPeer("t")!.LostMessages);
    }

    [Fact]
    public void The_sender_gives_up_if_the_other_backlog_only_comes_and_goes()
    {
        StartBesideBacklog(cost: 2);
        Heap.MaxBytes = 100_000;
        Heap.Room = int.MaxValue;

        for (var round = 0; round < 20; round++)
        {
            for (var i = 0; i < 5; i++)
                _network.Nodes["flooder"].Circuits.Send("t", new Block(new byte[100_000]));
            _network.Pass(Seconds(10));
        }

        Assert.Equal(1, A.Circuits.FindPeer("t")!.LostMessages);
    }

    private void StartBesideBacklog(int cost, string maxQueueTime = "25s", string keepAlive = "1s")
    {
        _network.Start("flooder", hocon: $"creto.session.keep-alive = {keepAlive}");
        Start(
            cost, $"creto.circuit-breaker.fallback.max-queue-time = {maxQueueTime}", noticesStuck: false, keepAlive);
        Heap.Room = 10;
        for (byte number = 0; number < 10; number++)
            _network.Nodes["flooder"].Circuits.Send("t", new Block([number, .. new byte[200_000]]));
        _network.Pass(Seconds(0.5));
        Send(99, 1, bytes: 200_000);
    }

    private void Start(int cost = 0, string sender = "", bool noticesStuck = true, string keepAlive = "1s")
    {
        var settings = CretoConfiguration.Reference
            .WithText($"creto.session.keep-alive = {keepAlive}", "test").ToSettings();
        settings = settings with { Fallback = settings.Fallback with { MemoryBytes = 25_600_000 } };
        if (!noticesStuck)
            settings = settings with { Session = settings.Session with { StuckTimeout = TimeSpan.Zero } };
        _network.Start("a", hocon: sender);
        _network.Start("t", settings, replica: t => Props.Create(() => new Reader(_numbers, t.Time, Seconds(cost))));
        _network.Introduce();
        _network.Pass(Seconds(1));
    }

    private void Send(byte first, int count, int bytes)
    {
        for (var number = first; number < first + count; number++)
            A.Circuits.Send("t", new Block([number, .. new byte[bytes]]));
    }

    private sealed record Block(byte[] Bytes);

    private sealed class Reader : ReceiveActor
    {
        public Reader(List<int> numbers, TimeProvider time, TimeSpan cost) => ReceiveAsync<Block>(async block =>
        {
            var worked = new TaskCompletionSource();
            time.CreateTimer(_ => worked.SetResult(), null, cost, Timeout.InfiniteTimeSpan);
            await worked.Task;
            numbers.Add(block.Bytes[0]);
        });
    }

    private sealed class BlockSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        /// <summary>How many more messages the heap takes. The sender's has no room to read its own either.</summary>
        public int Room { get; set; }

        public int MaxBytes { get; set; } = int.MaxValue;

        public override int Identifier => 4712;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => ((Block)obj).Bytes;

        [SuppressMessage("Usage", "CA2201", Justification = "It stands for a full heap.")]
        [SuppressMessage("Design", "MA0012", Justification = "It stands for a full heap.")]
        public override object FromBinary(byte[] bytes, Type type) =>
            bytes.Length <= MaxBytes && Room-- > 0 ? new Block(bytes) : throw new OutOfMemoryException();
    }
}
