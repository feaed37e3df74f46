using System.Diagnostics;
using System.Net.NetworkInformation;
using CretoAkka.Experiments.Proxies;
using static System.FormattableString;

namespace CretoAkka.Benchmarks.Links;

/// <summary><c>link [--sockets]</c>: compares sizes of socket buffers on a link whose packets are delayed.</summary>
internal static class LinkCommand
{
    private static readonly (int Megabits, int Megabytes)[] Loads = [(100, 50), (10, 15)];
    private static readonly (string Name, string Size)[] Buffers = [("Akka's", "256000b"), ("the kernel's", "0b")];
    private static readonly (string Name, bool UsesCircuit)[] Senders = [("Tell", false), ("circuit", true)];

    public static async Task<int> Run(string[] args)
    {
        if (args is not ([] or ["--sockets"]) || !OperatingSystem.IsLinux())
        {
            await Console.Error.WriteLineAsync(
                "usage: link [--sockets]. It needs Linux, with unshare, ip and /dev/net/tun.");
            return 2;
        }

        // In a new namespace, no interface has an address yet.
        if (NetworkInterface.GetAllNetworkInterfaces()
            .Any(device => device.GetIPProperties().UnicastAddresses.Count > 0))
        {
            using var inner = Process.Start(
                "unshare", ["-rn", "dotnet", typeof(LinkCommand).Assembly.Location, "link", .. args]);
            await inner.WaitForExitAsync();
            return inner.ExitCode;
        }
        await MeasureAsync(new DelayedLink(), args is [] ? "" : "include \"sockets\"");
        return 0;
    }

    private static async Task MeasureAsync(DelayedLink link, string transport)
    {
        await new BulkTransfer(3, usesCircuit: true, transport).RunAsync(); // Warm-up.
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
