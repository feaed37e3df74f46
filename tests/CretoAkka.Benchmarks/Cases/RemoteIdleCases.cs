using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>
/// Measures the CPU time that an idle peer costs a node over Akka.Remote. The peers run in another process, so that
/// their own time does not count.
/// </summary>
internal static class RemoteIdleCases
{
    public const string Command = "idle-peers";

    private const int Peers = 30;
    private const string Plain = "plain";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static IEnumerable<Comparison> All() =>
    [
        new(
            "idle-remote/peer", "CPU time per second for each of 30 idle peers",
            Workload.Custom("circuits", _ => CpuTimePerPeer("circuits")),
            Workload.Custom("plain actors with heartbeats", _ => CpuTimePerPeer(Plain)), null)
        {
            Bare = Workload.Custom("no peers", _ => CpuTimePerPeer(kind: null)),
            Times = 1,
            IsWarmedUp = true,
            MaxRounds = 5,
        },
    ];

    /// <summary>Runs the peers of a node, prints their addresses, and ends when its input is closed.</summary>
    public static async Task Serve(string kind, string node)
    {
        for (var i = 0; i < Peers; i++)
        {
            var system = Start($"peer-{i}");
            var target = system.ActorOf(Props.Create(() => new Heartbeats()), "target");
            if (kind == Plain)
                target.Tell(await system.ActorSelection(node).ResolveOne(Patience));
            else
                PeerCircuits.Get(system).AddPeer("node", node);
            Console.WriteLine(TargetOf(system));
        }
        await Console.In.ReadToEndAsync();
    }

    private static async Task<double> CpuTimePerPeer(string? kind)
    {
        using var node = Start("node");
        node.ActorOf(Props.Create(() => new Heartbeats()), "target");
        if (kind is null)
            return await IdleCases.ProcessorTime(Period) / Peers;
        var circuits = kind == Plain ? null : PeerCircuits.Get(node);
        string[] arguments = [typeof(RemoteIdleCases).Assembly.Location, Command, kind, TargetOf(node)];
        using var peers = Process.Start(new ProcessStartInfo("dotnet", arguments)
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        for (var i = 0; i < Peers; i++)
        {
            var address = await peers.StandardOutput.ReadLineAsync()
                ?? throw new InvalidOperationException("The process of the peers has ended.");
            if (circuits is not null)
                circuits.AddPeer($"peer-{i}", address);
            else
                node.ActorOf(Props.Create(() => new Heartbeats()))
                    .Tell(await node.ActorSelection(address).ResolveOne(Patience));
        }
        var time = await IdleCases.ProcessorTime(Period);
        if (circuits?.GetPeers().Count(peer => peer.Messages.IsEstablished) is not (null or Peers))
            throw new InvalidOperationException("Not every peer has a session.");
        peers.StandardInput.Close();
        await peers.WaitForExitAsync();
        return time / Peers;
    }

    private static ActorSystem Start(string name) => ActorSystem.Create(
        name,
        CretoConfiguration.Reference.WithText(RemotePair.Quiet, "benchmark")
            .WithValue("akka.loglevel", "OFF").WithValue("akka.stdout-loglevel", "OFF").ToConfig());

    private static string TargetOf(ActorSystem system) =>
        $"{((ExtendedActorSystem)system).Provider.DefaultAddress}/user/target";
}
