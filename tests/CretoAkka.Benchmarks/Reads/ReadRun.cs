using System.Diagnostics;
using Akka.Actor;
using CretoAkka.Experiments.Proxies;
using CretoAkka.Quorums;

namespace CretoAkka.Benchmarks.Reads;

/// <summary>One way to read from a majority, with a group and a network of its own.</summary>
internal sealed class ReadRun : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private readonly ReadWay _way;
    private readonly List<Task<double>> _reads = [];
    private IActorRef? _plain;

    public ReadRun(ReadWay way)
    {
        _way = way;
        Group = new(way is ReadWay.Hedged or ReadWay.All, Network, "creto.session.detours = on");
    }

    public LinkNetwork Network { get; } = new(ReadGroup.Names, seed: 1);

    public ReadGroup Group { get; }

    public async Task Connect()
    {
        if (_way is ReadWay.Hedged or ReadWay.All)
            return;
        IActorRef[] replicas = [Group.Replicas[0], .. await Group.ResolveOthers()];
        _plain = Group.Reader.ActorOf(Props.Create(() => new PlainReader(replicas, _way == ReadWay.Careful, Timeout)));
    }

    public void BeginRead() => _reads.Add(Time());

    /// <summary>Leaves the reads so far out of the result.</summary>
    public void BeginMeasuring() => _reads.Clear();

    /// <summary>
    /// Returns the sorted times of the reads, in milliseconds. A read that failed took infinitely long.
    /// </summary>
    public async Task<double[]> Times() => [.. (await Task.WhenAll(_reads)).Order()];

    public async ValueTask DisposeAsync()
    {
        await Network.DisposeAsync();
        await Group.DisposeAsync();
    }

    private async Task<double> Time()
    {
        var started = Stopwatch.GetTimestamp();
        // On a busy machine, a timer may fire so late that a read succeeds after its time is up.
        return await Read() && Stopwatch.GetElapsedTime(started) is var took && took <= Timeout
            ? took.TotalMilliseconds
            : double.PositiveInfinity;
    }

    private async Task<bool> Read()
    {
        if (_plain is not null)
        {
            var result = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            _plain.Tell(result);
            return await result.Task;
        }
        try
        {
            await PeerCircuits.Get(Group.Reader)
                .AskQuorum<ReadValue>(new Read(0), new() { Timeout = Timeout, Hedge = _way == ReadWay.Hedged });
            return true;
        }
        catch (NoQuorumException)
        {
            return false;
        }
    }
}

internal enum ReadWay
{
    Naive,
    Careful,
    Hedged,
    All,
}
