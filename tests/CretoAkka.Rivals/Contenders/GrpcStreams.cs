using System.Threading.Channels;
using Grpc.Core;

namespace CretoAkka.Rivals.Contenders;

/// <summary>gRPC with one stream to each follower. A stream takes one write at a time, so each has a queue.</summary>
internal sealed class GrpcStreams(Cluster cluster) : GrpcCalls(cluster)
{
    private readonly List<ChannelWriter<Protobuf.Append>> _queues = [];
    private volatile Rounds? _rounds;

    public override async Task LeadAsync()
    {
        await base.LeadAsync();
        foreach (var stream in Followers.Select(follower => follower.Stream()))
        {
            var queue = Channel.CreateUnbounded<Protobuf.Append>(
                new() { SingleReader = true, AllowSynchronousContinuations = true });
            _queues.Add(queue.Writer);
            _ = Task.WhenAll(WriteAsync(queue.Reader, stream.RequestStream), ReadAsync(stream.ResponseStream));
        }
    }

    public override Task RunAsync(Rounds rounds) => (_rounds = rounds).Start(index =>
    {
        var append = AppendOf(index, rounds);
        foreach (var queue in _queues)
            queue.TryWrite(append);
    });

    private static async Task WriteAsync(
        ChannelReader<Protobuf.Append> queue, IClientStreamWriter<Protobuf.Append> stream)
    {
        await foreach (var append in queue.ReadAllAsync())
        {
            stream.WriteOptions = queue.TryPeek(out _) ? MoreFollows : null;
            await stream.WriteAsync(append);
        }
    }

    private async Task ReadAsync(IAsyncStreamReader<Protobuf.Appended> stream)
    {
        while (await stream.MoveNext())
            _rounds!.OnReply(stream.Current.Index);
    }
}
