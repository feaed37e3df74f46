using System.Net;
using System.Net.Sockets;

namespace CretoAkka.Sockets.Tests;

public sealed class SilentPeerTests(Certificates certificates) : TransportTest(certificates)
{
    [LinuxTheory]
    [InlineData(10)]
    [InlineData(100_000)] // Fills the buffer of the peer that hangs.
    public async Task Only_a_connection_that_a_firewall_has_forgotten_is_closed(int bytes)
    {
        var node = await ListenAsync(
            Driver.Sockets, Tcp.Set("acknowledgement-timeout = 1ms, connection-timeout = 40d"));
        using TcpListener reachable = new(IPAddress.Loopback, 0), unreachable = new(IPAddress.Loopback, 0);
        var (toHung, hung) = await DialAsync(node, reachable);
        var (toCut, cut) = await DialAsync(node, unreachable);
        var (toForgotten, forgotten) = await DialAsync(node, reachable);
        using var caller = Tcp.Dial(node.Address);
        var toCaller = await node.AcceptAsync();
        unreachable.Stop();
        Array.ForEach([cut, forgotten, caller.Client], PacketFilter.DropAll);
        var frames = Enumerable.Repeat(ConnectionEnd.Payload(bytes), 200).ToList();

        Array.ForEach([toHung, toCut, toCaller, toForgotten], end => end.Write(frames));

        await AdvanceUntilAsync(toForgotten.EndsAsync());
        Assert.True(node.Log.Says("has acknowledged no packet"));
        Array.ForEach([cut, caller.Client], PacketFilter.Remove);
        foreach (var (near, far) in new[] { (toHung, hung), (toCut, cut), (toCaller, caller.Client) })
        {
            near.Write([frames[0]]);
            await using var stream = new NetworkStream(far, ownsSocket: true);
            await stream.ReadExactlyAsync(new byte[201 * (bytes + Framing.HeaderLength)]);
        }
        forgotten.Dispose();
    }

    [LinuxTheory]
    [InlineData(2_000, 900_000)]
    public void Pauses_are_short_only_during_a_stall_and_the_connection_still_lasts(int pause, int givesUpAfter)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        var (pauses, usual) = (new ResendPauses(socket), Read());

        pauses.Shorten(isOn: true);
        pauses.Shorten(isOn: true);
        Assert.Equal(usual.Pause is null ? usual : (pause, givesUpAfter), Read());

        pauses.Shorten(isOn: false);
        Assert.Equal(usual, Read());

        (int? Pause, int? GivesUpAfter) Read() =>
            (Option(ResendPauses.MaxPauseOption), Option(ResendPauses.UserTimeoutOption));

        // Null on a kernel that lacks the option.
        int? Option(int name)
        {
            var value = new byte[sizeof(int)];
            return Record.Exception(() => socket.GetRawSocketOption((int)ProtocolType.Tcp, name, value)) is null
                ? BitConverter.ToInt32(value)
                : null;
        }
    }

    [LinuxTheory]
    [InlineData(2, 500)] // Linux retransmits after 200 ms at the earliest, and then doubles the pause.
    public async Task The_silence_counts_from_the_last_acknowledgement(int retransmits, uint minSilence)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using var far = await listener.AcceptSocketAsync();
        PacketFilter.DropAll(far);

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

    private static async Task<(ConnectionEnd Near, Socket Far)> DialAsync(BareTransport node, TcpListener listener)
    {
        listener.Start();
        var near = await node.DialAsync(node.Address.WithPort(((IPEndPoint)listener.LocalEndpoint).Port));
        return (near, await listener.AcceptSocketAsync());
    }
}
