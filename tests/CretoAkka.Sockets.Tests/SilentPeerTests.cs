using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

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

    // Each check gives TCP's failed attempts before a trial connection and after it. A dash is a trial that fails.
    [Theory]
    [InlineData("3/3 3/3 4/4 5/5", 15, 4)]
    [InlineData("3/3 3/3 4/4 5/5", 14, 0)]
    [InlineData("3/- 5/- 9/- 15/-", 900, 0)]
    [InlineData("8/- 9/9 10/10 0/-", 900, 0)]
    [InlineData("3/3 4/4 5/- 6/6 7/7 8/8", 15, 6)]
    [InlineData("3/3 4/4 5/0 3/3 4/4 5/5", 15, 6)]
    [InlineData("3/4 5/6 6/6", 15, 3)]
    public void A_connection_is_forgotten_if_two_more_attempts_fail_while_all_trials_connect(
        string checks, uint silentSeconds, int decisive)
    {
        var evidence = new StallEvidence(Seconds(15));

        var verdicts = checks.Split(' ').Select(check => check.Split('/'))
            .Select(check => evidence.Add(InfoOf(check[0]), InfoOf(check[1])));

        Assert.Equal(decisive, verdicts.ToList().IndexOf(true) + 1);

        TcpInfo InfoOf(string attempts) => attempts == "-"
            ? default
            : new() { Retransmits = byte.Parse(attempts, null), MillisecondsSinceAck = silentSeconds * 1000 };
    }

    [LinuxTheory]
    [InlineData(2_000)]
    public async Task The_watch_shortens_the_pauses_until_an_outage_is_over(int pause)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var near = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using var far = await listener.AcceptSocketAsync();
        using var ended = new CancellationTokenSource();
        var (settings, peer) = (TransportSettings.Read(Config.Empty, "port = 0"), Address.AllSystems);
        var watch = new StallWatch(
                near.Client, new(new(settings), Time), settings, Time, new(NoLogger.Instance, Time))
            .RunAsync(new(peer, peer, near.GetStream(), near.GetStream(), settings), isDialled: false, ended.Token);
        var usual = Option(near.Client, ResendPauses.MaxPauseOption);

        PacketFilter.DropAll(far);
        await near.Client.SendAsync(new byte[10]);
        await AwaitPauseAsync(usual is null ? null : pause);
        PacketFilter.Remove(far);
        await AwaitPauseAsync(usual);

        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);

        Task AwaitPauseAsync(int? expected) => Await.ThatAsync(
            () =>
            {
                Time.Advance(Seconds(1));
                return Option(near.Client, ResendPauses.MaxPauseOption) == expected;
            },
            $"the longest pause is {expected} ms");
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
            (Option(socket, ResendPauses.MaxPauseOption), Option(socket, ResendPauses.UserTimeoutOption));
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

    // Null on a kernel that lacks the option.
    private static int? Option(Socket socket, int name)
    {
        var value = new byte[sizeof(int)];
        return Record.Exception(() => socket.GetRawSocketOption((int)ProtocolType.Tcp, name, value)) is null
            ? BitConverter.ToInt32(value)
            : null;
    }

    private static async Task<(ConnectionEnd Near, Socket Far)> DialAsync(BareTransport node, TcpListener listener)
    {
        listener.Start();
        var near = await node.DialAsync(node.Address.WithPort(((IPEndPoint)listener.LocalEndpoint).Port));
        return (near, await listener.AcceptSocketAsync());
    }
}
