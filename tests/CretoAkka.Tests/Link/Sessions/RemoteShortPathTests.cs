using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Serialization;
using CretoAkka.Core.Circuits;
using CretoAkka.Tests.Support;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Tests.Sessions;

/// <summary>The short path on real threads and sockets.</summary>
[Trait("Rule", "queues")]
public sealed class RemoteShortPathTests : RemoteNetworkTest
{
    private const int Threads = 3, Messages = 6_000;

    [Fact]
    public async Task Messages_of_several_threads_arrive_once_whole_and_in_order_while_they_change_paths()
    {
        var (a, b) = (Node("a"), Node("b"));
        a.Circuits.RegisterMessage<Entry>();
        b.Circuits.RegisterMessage<Entry>();
        using var room = new SemaphoreSlim(60);
        var arrived = new ConcurrentQueue<Entry>();
        b.System.ActorOf(Props.Create(() => new Sink(arrived, room)), "replica");
        a.Circuits.AddPeer("b", b.AddressOf("replica"));
        b.Circuits.AddPeer("a", a.AddressOf("replica"));

        await Task.WhenAll(Enumerable.Range(0, Threads).Select(thread => Task.Run(async () =>
        {
            for (var number = 0; number < Messages; number++)
            {
                Assert.True(await room.WaitAsync(Await.Limit), $"{a.Circuits.GetMessages("b").Ledger}");
                // A message that wants a receipt never takes the short path.
                a.Circuits.GetActor("b").Tell(new Send("b", Entry.Of(thread, number), Receipt: number % 16 == 0));
            }
        })));
        await Await.ThatAsync(() => arrived.Count >= Threads * Messages, "all messages");

        Assert.All(
            arrived.GroupBy(entry => entry.Thread),
            all => Assert.Equal(Enumerable.Range(0, Messages), all.Select(Check)));
        Assert.NotEqual(0, a.Circuits.Parts.Peers.Find("b")!.Peer.Counters.ShortSends);
        Assert.NotEqual(0, b.Circuits.Parts.Peers.Find("a")!.Peer.Counters.ShortReceives);

        static int Check(Entry e) => e.Bytes.AsSpan().SequenceEqual(Entry.Of(e.Thread, e.Number).Bytes) ? e.Number : -1;
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_serializer_that_blocks_holds_up_no_caller_and_no_other_peer_or_actor(bool atSender)
    {
        var bound = $$"""
            akka.actor.serializers.blocking = "{{typeof(BlockingSerializer).AssemblyQualifiedName}}"
            akka.actor.serialization-bindings { "{{typeof(Blocking).AssemblyQualifiedName}}" = blocking }
            """;
        var (a, b, c) = (Node("a", more: bound), Node("b", more: bound), Node("c"));
        var (atB, atC, plain) = (CreateTestProbe(b, "replica"), CreateTestProbe(c, "replica"), CreateTestProbe(b, "x"));
        a.Circuits.AddPeer("b", b.AddressOf("replica"));
        a.Circuits.AddPeer("c", c.AddressOf("replica"));
        for (var i = 0; a.Circuits.Parts.Peers.Find("b")!.Peer.Counters.ShortSends < 10; i++)
        {
            a.Circuits.Send("b", i);
            await atB.ExpectMsgAsync(i, Await.Limit);
        }
        using var entered = Blocking.Entered = new(0);
        using var released = Blocking.Released = new();

        a.Circuits.Send("b", new Blocking(atSender));
        Assert.True(await entered.WaitAsync(Await.Limit));
        a.Circuits.Send("b", "behind it");
        a.Circuits.Send("c", "to another peer");
        a.System.ActorSelection(b.AddressOf("x")).Tell("on the same connection");

        await atC.ExpectMsgAsync("to another peer", Await.Limit);
        await plain.ExpectMsgAsync("on the same connection", Await.Limit);
        Assert.Equal(CircuitState.Closed, a.Circuits.GetState("c"));
        released.Set();
        await atB.ExpectMsgAsync<Blocking>(Await.Limit);
        await atB.ExpectMsgAsync("behind it", Await.Limit);
    }

    private sealed record Entry(int Thread, int Number, byte[] Bytes)
    {
        // Some fill the connection's buffer, and some need chunks.
        public static Entry Of(int thread, int number) => new(thread, number, [.. Enumerable
            .Range(number + thread, number % 997 == 0 ? 150_000 : number % 101 == 0 ? 20_000 : number % 200)
            .Select(i => (byte)i)]);
    }

    private sealed class Sink(ConcurrentQueue<Entry> arrived, SemaphoreSlim room) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            room.Release();
            arrived.Enqueue((Entry)message);
        }
    }

    private sealed record Blocking(bool AtSender)
    {
        public static SemaphoreSlim? Entered { get; set; }

        public static ManualResetEventSlim? Released { get; set; }
    }

    [SuppressMessage("Performance", "CA1812", Justification = "Akka creates it from the configuration.")]
    private sealed class BlockingSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 169;

        public override string Manifest(object o) => "blocking";

        public override byte[] ToBinary(object obj) => [BlockIf(((Blocking)obj).AtSender) ? (byte)1 : (byte)0];

        public override object FromBinary(byte[] bytes, string manifest) => new Blocking(!BlockIf(bytes is [0]));

        private static bool BlockIf(bool blocks) =>
            blocks && Blocking.Entered!.Release() >= 0 && Blocking.Released!.Wait(Await.Limit);
    }
}
