using System.Net;
using CretoAkka.Rivals.Contenders.Protobuf;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Rivals.Contenders;

/// <summary>gRPC with a call for each entry. It has large windows, and neither deadlines nor logging.</summary>
internal class GrpcCalls(Cluster cluster) : Contender
{
    /// <summary>Lets a message of a stream wait for the next one, so that they share a packet.</summary>
    protected static readonly WriteOptions MoreFollows = new(WriteFlags.BufferHint);

    protected Log.LogClient[] Followers { get; private set; } = [];

    /// <summary>Returns the Protobuf message of a round. It shares the bytes of the entry.</summary>
    public static Protobuf.Append AppendOf(long index, Rounds rounds) =>
        new() { Term = Term, Index = index, Entry = UnsafeByteOperations.UnsafeWrap(rounds.Entry) };

    public static Protobuf.Appended Answer(Protobuf.Append append, EntryLog log)
    {
        log.Add(append.Index, append.Entry.Length);
        return new() { Term = append.Term, Index = append.Index };
    }

    public static GrpcChannelOptions WithoutProxy() =>
        new() { HttpHandler = new SocketsHttpHandler { UseProxy = false } };

    public override Task FollowAsync(int node, EntryLog log)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server =>
        {
            server.Listen(IPAddress.Loopback, cluster.Ports[node], port => port.Protocols = HttpProtocols.Http2);
            var limits = server.Limits.Http2;
            (limits.MaxStreamsPerConnection, server.AddServerHeader) = (1024, false);
            (limits.InitialConnectionWindowSize, limits.InitialStreamWindowSize) = (4 << 20, 2 << 20);
        });
        builder.Services.AddSingleton(new Replica(log)).AddGrpc(grpc => grpc.IgnoreUnknownServices = true);
        var app = builder.Build();
        app.MapGrpcService<Replica>();
        return app.StartAsync();
    }

    public override async Task LeadAsync()
    {
        Followers =
        [
            .. from port in cluster.Ports.Skip(1)
               select new Log.LogClient(GrpcChannel.ForAddress($"http://127.0.0.1:{port}", WithoutProxy())),
        ];
        await Task.WhenAll(Followers.Select(follower => follower.CallAsync(new()).ResponseAsync));
    }

    public override Task RunAsync(Rounds rounds) => rounds.Start(index =>
    {
        var append = AppendOf(index, rounds);
        foreach (var follower in Followers)
            _ = CallAsync(follower, append, rounds);
    });

    // A call that fails leaves its round open, so the run times out.
    private static async Task CallAsync(Log.LogClient follower, Protobuf.Append append, Rounds rounds) =>
        rounds.OnReply((await follower.CallAsync(append)).Index);

    private sealed class Replica(EntryLog log) : Log.LogBase
    {
        public override Task<Protobuf.Appended> Call(Protobuf.Append request, ServerCallContext context) =>
            Task.FromResult(Answer(request, log));

        public override async Task Stream(
            IAsyncStreamReader<Protobuf.Append> requestStream,
            IServerStreamWriter<Protobuf.Appended> responseStream,
            ServerCallContext context)
        {
            var arrival = requestStream.MoveNext(CancellationToken.None);
            while (await arrival)
            {
                var reply = Answer(requestStream.Current, log);
                arrival = requestStream.MoveNext(CancellationToken.None);
                responseStream.WriteOptions = arrival.IsCompleted ? MoreFollows : null;
                await responseStream.WriteAsync(reply, CancellationToken.None);
            }
        }
    }
}
