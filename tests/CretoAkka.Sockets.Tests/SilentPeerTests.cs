using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace CretoAkka.Sockets.Tests;

public sealed class SilentPeerTests(Certificates certificates) : TransportTest(certificates)
{
    [LinuxTheory]
    [InlineData(10)]
    [InlineData(100_000)] // Fills the buffer of the peer that hangs.
    public async Task A_forgotten_connection_is_closed_and_that_of_a_hung_process_stays(int bytes)
    {
        var node = await ListenAsync(Driver.Sockets, Tcp.Set("acknowledgement-timeout = 1ms"));
        using var hung = Tcp.Dial(node.Address);
        var toHung = await node.AcceptAsync();
        using var forgotten = Tcp.Dial(node.Address);
        var toForgotten = await node.AcceptAsync();
        DropAllPackets(forgotten.Client);
        var frames = Enumerable.Repeat(ConnectionEnd.Payload(bytes), 200).ToList();

        toHung.Write(frames);
        toForgotten.Write(frames);

        await AdvanceUntilAsync(toForgotten.EndsAsync());
        Assert.True(node.Log.Says("has acknowledged no packet"));
        toHung.Write([frames[0]]);
        await hung.GetStream().ReadExactlyAsync(new byte[201 * (bytes + Framing.HeaderLength)]);
    }

    [LinuxTheory]
    [InlineData(2, 500)] // Linux retransmits after 200 ms at the earliest, and then doubles the pause.
    public async Task The_silence_counts_from_the_last_acknowledgement(int retransmits, uint minSilence)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using var far = await listener.AcceptSocketAsync();
        DropAllPackets(far);

        await near.Client.SendAsync(new byte[10]);

        await Await.ThatAsync(() => TcpInfo.Of(near.Client).Retransmits >= retransmits, "the data is sent again");
        Assert.InRange(TcpInfo.Of(near.Client).MillisecondsSinceAck, minSilence, 600_000u);
    }

    [Theory]
    [InlineData(3, 0, 15_000, true)]
    [InlineData(0, 3, 15_000, true)]
    [InlineData(9, 9, 14_999, false)]
    [InlineData(2, 2, 100_000, false)]
    public void Silence_counts_after_the_timeout_and_three_attempts(byte resent, byte probes, uint age, bool counts)
    {
        var info = new TcpInfo { Retransmits = resent, Probes = probes, MillisecondsSinceAck = age };

        Assert.Equal(counts, info.IsUnacknowledgedFor(Seconds(15)));
    }

    // Attaches a BPF program of one instruction, "return 0", so that the kernel drops packets as a firewall would.
    private static void DropAllPackets(Socket socket)
    {
        const int SocketLevel = 1, AttachFilter = 26;
        var program = GC.AllocateArray<byte>(8, pinned: true);
        program[0] = 6;
        nint[] header = [1, Marshal.UnsafeAddrOfPinnedArrayElement(program, 0)];
        socket.SetRawSocketOption(SocketLevel, AttachFilter, MemoryMarshal.AsBytes(header.AsSpan()));
        GC.KeepAlive(program);
    }
}
