namespace CretoAkka.Tests.FlowControl;

/// <summary>Blocks over a TCP connection that keeps its speed when it loses packets, as BBR does.</summary>
public sealed class LossyLinkTests : IDisposable
{
    private const int PartBytes = 50_000;
    private const int WarmUpBlocks = 4;

    private readonly VirtualNetwork _network = new() { Seed = 1 };

    public void Dispose() => _network.Dispose();

    [Theory]
    [InlineData(80, 0.02, 1_000_000)]
    [InlineData(150, 0.01, 2_000_000)]
    public void A_block_takes_about_as_long_as_its_bytes_take_alone(int roundTrip, double loss, int bytes)
    {
        var (a, b) = (_network.Start("a"), _network.Start("b"));
        a.Circuits.Connect("b", "/user/replica", new Connection(_network, a, b, new(roundTrip, loss)));
        b.Circuits.Connect("a", "/user/replica", new Connection(_network, b, a, new(roundTrip, loss)));
        var plain = new Tcp(roundTrip, loss);
        var alone = Enumerable.Range(0, 200).Select(i => TimeSpan.FromMinutes(i))
            .Average(at => (plain.Carry(bytes, at) - at).TotalSeconds);

        var times = Enumerable.Range(0, 16).Select(_ => SendBlock(a, b, bytes / PartBytes)).ToList();

        Assert.InRange(times.Skip(WarmUpBlocks).Average() / alone, 0.5, 1.5);
        Assert.Equal(0, a.Circuits.GetStats("b").Trips);
    }

    private double SendBlock(VirtualNode from, VirtualNode to, int parts)
    {
        _network.Pass(TimeSpan.FromSeconds(1));
        var (start, wanted) = (_network.Now, to.Received.Messages.Count + parts);
        for (var i = 0; i < parts; i++)
            from.Circuits.Send(to.Name, new byte[PartBytes]);
        _network.PassUntil(() => to.Received.Messages.Count == wanted, TimeSpan.FromMinutes(1));
        return (_network.Now - start).TotalSeconds;
    }

    /// <summary>One direction of 100 Mbit/s. A repair takes 1.25 round trips, and later bytes wait for it.</summary>
    private sealed class Tcp(int roundTripMilliseconds, double loss)
    {
        private const int PacketBytes = 1448;

        private static readonly TimeSpan PacketTime = TimeSpan.FromMicroseconds(120);

        private readonly TimeSpan _roundTrip = TimeSpan.FromMilliseconds(roundTripMilliseconds);
        private readonly Random _random = new(1);
        private TimeSpan _freeAt;
        private TimeSpan _readableAt;

        /// <summary>Returns when the receiver can read the last byte.</summary>
        public TimeSpan Carry(int bytes, TimeSpan now)
        {
            _freeAt = now > _freeAt ? now : _freeAt;
            for (var sent = 0; sent < bytes; sent += PacketBytes)
            {
                _freeAt += PacketTime;
                var arrival = _freeAt + (_roundTrip / 2);
                while (_random.NextDouble() < loss)
                    arrival += 1.25 * _roundTrip;
                _readableAt = arrival > _readableAt ? arrival : _readableAt;
            }
            return _readableAt += TimeSpan.FromMicroseconds(1);
        }
    }

    private sealed class Connection(VirtualNetwork network, VirtualNode from, VirtualNode to, Tcp tcp) : IPeerConnection
    {
        public void Send(ReadOnlyMemory<byte> frame) => to.System.Scheduler.Advanced.ScheduleOnce(
            tcp.Carry(frame.Length, network.Now) - network.Now, () => to.Circuits.Receive(from.Name, frame.Span));
    }
}
