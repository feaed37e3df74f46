using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Serialization;

namespace CretoAkka.Tests.Sessions;

[Trait("Decision", "D28")]
public sealed class LackOfMemoryTests
{
    [Theory]
    [InlineData(100)]
    [InlineData(1_000_000)]
    public void Messages_that_the_heap_cannot_take_now_arrive_later_once_and_in_order(int bytes)
    {
        using var network = new VirtualNetwork
        {
            Seed = 1,
            Hocon = $"""
                akka.actor.serializers.blocks = "{typeof(BlockSerializer).AssemblyQualifiedName}"
                akka.actor.serialization-bindings."{typeof(Block).AssemblyQualifiedName}" = blocks
                """,
        };
        var numbers = new List<int>();
        var (a, t) = (network.Start("a"), network.Start("t", replica: _ => Props.Create(() => new Reader(numbers))));
        network.Introduce();
        network.Pass(Seconds(1));
        var serializer = (BlockSerializer)t.System.Serialization.FindSerializerForType(typeof(Block));
        serializer.Room = 2;

        for (byte i = 0; i < 6; i++)
            a.Circuits.Send("t", new Block([i, .. new byte[bytes]]));
        network.Pass(Seconds(30));
        Assert.Equal([0, 1], numbers);
        serializer.Room = 100;
        network.Pass(Seconds(10));

        Assert.Equal(Enumerable.Range(0, 6), numbers);
        Assert.Equal(0, a.Circuits.GetStats("t").Trips);
        Assert.Contains(a.Warnings, line => line.Contains("has no room", StringComparison.Ordinal));
        Assert.Single(t.Warnings, line => line.Contains("no memory for it", StringComparison.Ordinal));
        Assert.Empty(t.Errors);
    }

    private sealed record Block(byte[] Bytes);

    private sealed class Reader : ReceiveActor
    {
        public Reader(List<int> numbers) => Receive<Block>(block => numbers.Add(block.Bytes[0]));
    }

    private sealed class BlockSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        /// <summary>How many more messages the heap takes. The sender's has no room to read its own either.</summary>
        public int Room { get; set; }

        public override int Identifier => 4712;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => ((Block)obj).Bytes;

        [SuppressMessage("Usage", "CA2201", Justification = "It stands for a full heap.")]
        [SuppressMessage("Design", "MA0012", Justification = "It stands for a full heap.")]
        public override object FromBinary(byte[] bytes, Type type) =>
            Room-- > 0 ? new Block(bytes) : throw new OutOfMemoryException();
    }
}
