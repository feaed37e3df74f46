using System.Diagnostics;
using System.Threading.Channels;
using CretoAkka.Core.Queues;

namespace CretoAkka.Benchmarks.Links;

/// <summary>Sends blocks of 1 MB as a rotating proposer does, with a second of votes before each block.</summary>
internal static class Bursts
{
    private const int Blocks = 9;
    private const int Parts = 10;
    private const int PartBytes = 100_000;
    private const int VotesPerRest = 4;

    private static readonly TimeSpan VoteInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Returns how long each block took to arrive.</summary>
    public static async Task<TimeSpan[]> RunAsync(bool usesCircuit, MessageClass kind, string hocon)
    {
        var arrivals = Channel.CreateUnbounded<long>();
        await using var nodes = await LinkedNodes.StartAsync(usesCircuit, hocon, message =>
        {
            if (message is byte[])
                arrivals.Writer.TryWrite(Stopwatch.GetTimestamp());
        });
        var times = new TimeSpan[Blocks];
        for (var block = 0; block < Blocks; block++)
        {
            await RestAsync(nodes);
            var start = Stopwatch.GetTimestamp();
            for (var part = 0; part < Parts; part++)
                await nodes.SendAsync(new byte[PartBytes], kind);
            using var limit = new CancellationTokenSource(LinkedNodes.Limit);
            for (var part = 0; part < Parts; part++)
                times[block] = Stopwatch.GetElapsedTime(start, await arrivals.Reader.ReadAsync(limit.Token));
        }
        return times;
    }

    private static async Task RestAsync(LinkedNodes nodes)
    {
        using var timer = new PeriodicTimer(VoteInterval);
        for (var vote = 0; vote < VotesPerRest; vote++)
        {
            nodes.Tell(vote);
            await timer.WaitForNextTickAsync();
        }
    }
}
