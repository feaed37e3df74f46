using System.Diagnostics;
using System.Net.NetworkInformation;
using CretoAkka.Core.Queues;
using CretoAkka.Experiments.Proxies;
using static System.FormattableString;

namespace CretoAkka.Benchmarks.Links;

/// <summary><c>link [--dotnetty]</c>: measures transfers and bursts on a link whose packets are delayed.</summary>
internal static class LinkCommand
{
    private static readonly (int Megabits, int Megabytes)[] Loads = [(100, 50), (10, 15)];
    private static readonly (string Name, string Size)[] Buffers = [("Akka's", "256000b"), ("the kernel's", "0b")];
    private static readonly (string Name, bool UsesCircuit)[] Senders = [("Tell", false), ("circuit", true)];

    private static readonly (string Name, bool UsesCircuit, MessageClass Kind)[] BlockSenders =
    [
        ("Tell", false, MessageClass.Normal),
        ("circuit", true, MessageClass.Normal),
        ("circuit, as bulk", true, MessageClass.Bulk),
    ];

    public static async Task<int> Run(string[] args)
    {
        if (args is not ([] or ["--dotnetty"]) || !OperatingSystem.IsLinux())
        {
            await Console.Error.WriteLineAsync(
                "usage: link [--dotnetty]. It needs Linux, with unshare, ip and /dev/net/tun.");
            return 2;
        }

        // In a new namespace, no interface has an address yet.
        if (NetworkInterface.GetAllNetworkInterfaces()
            .Any(device => device.GetIPProperties().UnicastAddresses.Count > 0))
        {
            var inner = await Process.RunAsync(
                "unshare", ["-rn", "dotnet", typeof(LinkCommand).Assembly.Location, "link", .. args]);
            return inner.ExitCode;
        }
        var (link, transport) = (new DelayedLink(), args is [] ? "" : Remote.RemotePair.DotNetty);
        await new BulkTransfer(3, usesCircuit: true, transport).RunAsync(); // Warm-up.
        await MeasureTransfersAsync(link, transport);
        await MeasureBurstsAsync(link, transport);
        return 0;
    }

    private static async Task MeasureBurstsAsync(DelayedLink link, string transport)
    {
        link.MegabitsPerSecond = 100;
        Console.WriteLine("\nBlocks of 1 MB at 100 Mbit/s, ms:  first  second  median of the later ones");
        foreach (var (name, usesCircuit, kind) in BlockSenders)
        {
            var times = await Bursts.RunAsync(usesCircuit, kind, transport);
            var later = times[2..].Order().ToList();
            Console.WriteLine(
                Invariant($"{name,-33} {times[0].TotalMilliseconds,6:F0} {times[1].TotalMilliseconds,7:F0} ")
                + Invariant($"{later[later.Count / 2].TotalMilliseconds,7:F0}"));
        }
    }

    private static async Task MeasureTransfersAsync(DelayedLink link, string transport)
    {
        Console.WriteLine("Mbit/s  MB  Sender   Buffers       Bulk, s  Critical message, ms: median     p99");
        foreach (var (load, sender, buffers) in from l in Loads from s in Senders from b in Buffers select (l, s, b))
        {
            link.MegabitsPerSecond = load.Megabits;
            var hocon = $"{transport}\nakka.remote.dot-netty.tcp {{ send-buffer-size = {buffers.Size}, receive-buffer-size = {buffers.Size} }}";
            var (duration, latencies) = await new BulkTransfer(load.Megabytes, sender.UsesCircuit, hocon).RunAsync();
            var (median, p99) = (latencies[latencies.Length / 2], latencies[latencies.Length * 99 / 100]);
            Console.WriteLine(
                Invariant($"{load.Megabits,6} {load.Megabytes,3}  {sender.Name,-8} {buffers.Name,-13} {duration.TotalSeconds,7:F1} ")
                + Invariant($"{median.TotalMilliseconds,29:F0} {p99.TotalMilliseconds,7:F0}"));
        }
    }
}
