using CretoAkka.Sockets.Tests.Support;

namespace CretoAkka.Tests.Transports;

/// <summary>A stream on real sockets, with faults at seeded places.</summary>
[Trait("Category", "Long")]
public sealed class DirectStreamProperties : DirectStreamTest
{
    private const int Count = 3000;

    public static TheoryData<string, int> Runs =>
        new() { { "", 1 }, { "", 2 }, { "keys", 3 }, { "keys", 4 }, { "tls", 5 }, { "tls", 6 } };

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task Each_entry_arrives_once_and_in_order_through_resets_and_stalls(string protection, int seed)
    {
        using Proxy toA = new() { ChunkSize = 999 }, toB = new() { ChunkSize = 9999 };
        var (a, b) = (StartBehind(toA, "a", protection), StartBehind(toB, "b", protection));
        Introduce(a, b);
        var random = new Random(seed);

        for (var number = 0; number < Count; number++)
        {
            await a.Circuits.SendAsync("b", Entry.Of(number));
            if (random.Next(Count / 10) > 0)
                continue;
            var (proxy, reached) = (random.Next(2) == 0 ? toA : toB, number - random.Next(100));
            await Await.ThatAsync(() => Arrived.Count >= reached, "the stream goes on");
            if (random.Next(2) == 0)
            {
                proxy.Stall();
                await a.Circuits.SendAsync("b", Entry.Of(++number));
            }
            proxy.Reset();
            proxy.Resume();
        }

        await Await.ThatAsync(() => Arrived.Count >= Count, "all entries arrive");
        Assert.Equal(Enumerable.Range(0, Count), Arrived.Take(Count));
    }

    [Theory]
    [MemberData(nameof(Runs))]
    public async Task The_next_process_goes_on_where_the_acknowledgements_of_a_vanished_one_ended(
        string protection, int seed)
    {
        using Proxy toB = new();
        var (a, port) = (Start("a", protection), NodeFiles.FreePort());
        var b = StartBehind(toB, "b", protection, port);
        Introduce(a, b);
        var endsAt = new Random(seed).Next(100, 900);
        var sending = SendAllAsync(a, 1000);
        await Await.ThatAsync(() => Arrived.Count >= endsAt, "the first process has enough");

        toB.Stall();
        await b.System.Terminate();
        var first = Arrived;
        b = Start("b", protection, $"akka.remote.dot-netty.tcp.public-port = {toB.Port}", port);
        toB.Reset();
        toB.Resume();
        Introduce(a, b);
        await sending;
        await a.Circuits.SendAsync("b", Entry.Of(1000));
        await Await.ThatAsync(() => Arrived.Contains(1000), "the last entry arrives");

        Assert.Equal(Enumerable.Range(0, first.Count), first);
        Assert.InRange(Arrived.First(), 0, first.Count);
        Assert.Equal(Enumerable.Range(Arrived.First(), 1001 - Arrived.First()), Arrived);
    }

    private static async Task SendAllAsync(RemoteNode a, int count)
    {
        for (var number = 0; number < count; number++)
            await a.Circuits.SendAsync("b", Entry.Of(number));
    }

    private RemoteNode StartBehind(Proxy proxy, string name, string protection, int? port = null)
    {
        port ??= NodeFiles.FreePort();
        var node = Start(name, protection, $"akka.remote.dot-netty.tcp.public-port = {proxy.Port}", port.Value);
        proxy.To(node.Address.WithPort(port));
        return node;
    }
}
