using CretoAkka.Benchmarks.Ratios;
using CretoAkka.Benchmarks.Remote;
using CretoAkka.Configuration;

namespace CretoAkka.Benchmarks.Cases;

/// <summary>Compares streams of messages through circuits on the socket transport and on DotNetty.</summary>
internal sealed class TransportCases(RemotePair sockets, RemotePair dotNetty) : IAsyncDisposable
{
    private const double Recorded = 0.88;

    private static readonly (string Name, int Bytes, int Ahead)[] Streams =
        [("100b", 100, 300), ("1kb", 1_000, 300), ("10kb", 10_000, 30), ("70kb", 70_000, 4), ("100kb", 100_000, 3)];

    public static async Task<StartedCases> Start()
    {
        var reference = CretoConfiguration.Reference;
        var cases = new TransportCases(
            await RemotePair.Start(isSerialized: true, ahead: 1, reference.WithProfile("sockets").ToConfig()),
            await RemotePair.Start(isSerialized: true, ahead: 1, reference.ToConfig()));
        return new(Streams.Select(stream => cases.Row(stream.Name, stream.Bytes, stream.Ahead)), cases);
    }

    public async ValueTask DisposeAsync()
    {
        await sockets.DisposeAsync();
        await dotNetty.DisposeAsync();
    }

    private Comparison Row(string name, int bytes, int ahead)
    {
        var message = Proposal.Of(bytes);
        return new($"transport/{name}", $"messages of {bytes} bytes, on sockets", On("sockets", sockets),
            On("DotNetty", dotNetty), Recorded);

        Workload On(string transport, RemotePair pair) => Workload.Async(
            $"circuits on {transport}",
            times => pair.Arrivals.SendAll(times, _ => pair.Circuits.Send(pair.Peer, message), ahead));
    }
}
