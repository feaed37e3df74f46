using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace CretoAkka.Experiments.Proxies;

/// <summary>
/// Delays the IP packets of 127.0.0.1 and limits their rate, so that TCP's own window counts. The link drops nothing,
/// and lives as long as its process, which must have a network namespace of its own.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The device is open until the process ends.")]
internal sealed class DelayedLink
{
    public const int SenderPort = 2551;
    public const int ReceiverPort = 2552;

    private const nuint CreateDevice = 0x400454ca; // TUNSETIFF
    private const int MaxPacket = 1500;

    // A packet is local only once it has come back from the device.
    private const string Routes = """
        ip link set lo up
        ip link set far txqueuelen 20000 up
        ip address add 127.0.0.1/32 dev far
        cd /proc/sys/net/ipv4/conf
        echo 1 | tee far/route_localnet > far/accept_local
        echo 0 | tee far/rp_filter > all/rp_filter
        ip rule add priority 1 iif far lookup local
        ip rule delete priority 0
        ip route add 127.0.0.1 dev far src 127.0.0.1
        """;

    private readonly FileStream _device =
        new("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);

    public DelayedLink()
    {
        // The name, and then the flags IFF_TUN and IFF_NO_PI.
        if (Control(_device.SafeFileHandle, CreateDevice, [.. "far"u8, .. new byte[13], 0x01, 0x10, .. new byte[22]]) != 0)
            throw new IOException("Cannot create a TUN device.");
        if (Process.Run("sh", ["-ec", Routes]).ExitCode != 0)
            throw new IOException("Cannot configure the TUN device. Install iproute2.");
        StartThread(Read);
    }

    public static TimeSpan OneWayDelay { get; } = TimeSpan.FromMilliseconds(50);

    public int MegabitsPerSecond { get; set; } = 100;

    private static TimeSpan Now => Stopwatch.GetElapsedTime(0);

    private static void StartThread(ThreadStart work) => new Thread(work) { IsBackground = true }.Start();

    private static bool IsFromSender(ReadOnlySpan<byte> tcp) =>
        BinaryPrimitives.ReadUInt16BigEndian(tcp) == SenderPort
        || BinaryPrimitives.ReadUInt16BigEndian(tcp[2..]) == ReceiverPort;

    [DllImport("libc", EntryPoint = "ioctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Control(SafeFileHandle file, nuint request, byte[] argument);

    private void Read()
    {
        var (there, back) = (new Direction(this), new Direction(this));
        Span<byte> packet = new byte[MaxPacket];
        while (_device.Read(packet) is > 0 and var length)
        {
            if (packet[0] == 0x45) // IPv4 without options.
                (IsFromSender(packet[20..]) ? there : back).Add(packet[..length].ToArray());
        }
    }

    [SuppressMessage("Design", "CA1001", Justification = "Its thread reads the queue until the process ends.")]
    private sealed class Direction
    {
        private readonly BlockingCollection<(TimeSpan Due, byte[] Packet)> _packets = [];
        private readonly DelayedLink _link;
        private TimeSpan _freeAt;

        public Direction(DelayedLink link)
        {
            _link = link;
            StartThread(Write);
        }

        public void Add(byte[] packet)
        {
            _freeAt = (_freeAt > Now ? _freeAt : Now)
                + TimeSpan.FromMicroseconds(8.0 * packet.Length / _link.MegabitsPerSecond);
            _packets.Add((_freeAt + OneWayDelay, packet));
        }

        private void Write()
        {
            foreach (var (due, packet) in _packets.GetConsumingEnumerable())
            {
                if (due - Now is { TotalMilliseconds: >= 1 } wait)
                    Thread.Sleep(wait);
                _link._device.Write(packet);
            }
        }
    }
}
