using Akka.Actor;
using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares streams through circuits with default settings with plain Tell on DotNetty.</summary>
internal sealed class TransportCases(RemotePair sockets, RemotePair dotNetty) : IAsyncDisposable
{
    private static readonly (string Name, int Bytes, int Ahead, double Recorded)[] Streams =
    [
        ("100b", 100, 300, 0.32), ("1kb", 1_000, 300, 0.56), ("10kb", 10_000, 30, 0.8), ("70kb", 70_000, 4, 1.05),
        ("100kb", 100_000, 3, 0.6),
    ];

    public static async Task<StartedCases> Start()
    {
        var cases = new TransportCases(
            await RemotePair.Start(isSerialized: true, ahead: 1, CretoConfiguration.Reference.ToConfig()),
            await RemotePair.Start(isSerialized: true, ahead: 1));
        return new(Streams.Select(row => cases.Row(row.Name, row.Bytes, row.Ahead, row.Recorded)), cases);
    }

    public async ValueTask DisposeAsync()
    {
        await sockets.DisposeAsync();
        await dotNetty.DisposeAsync();
    }

    private Comparison Row(string name, int bytes, int ahead, double recorded)
    {
        var message = Proposal.Of(bytes);
        return new(
            $"transport/{name}",
            $"messages of {bytes} bytes, acknowledged",
            Workload.Async("circuits on sockets", times =>
                sockets.Arrivals.SendAll(times, _ => sockets.Circuits.Send(sockets.Peer, message), ahead)),
            Workload.Async("Tell on DotNetty", times =>
                dotNetty.Arrivals.SendAll(times, _ => dotNetty.Target.Tell(message, ActorRefs.NoSender), ahead)),
            recorded);
    }
}
