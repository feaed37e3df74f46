using Proto;
using Proto.Remote;
using Proto.Remote.GrpcNet;

namespace CretoAkka.Rivals.Contenders;

/// <summary>Proto.Actor with Protobuf messages. An actor on the leader counts the replies.</summary>
internal sealed class ProtoActors(Cluster cluster) : Contender
{
    private const string Name = "replica";

    private readonly PID[] _followers =
        [.. cluster.Ports.Skip(1).Select(port => PID.FromAddress($"127.0.0.1:{port}", Name))];

    private IRootContext _root = null!;
    private PID _replica = null!;

    public override async Task FollowAsync(int node, EntryLog log)
    {
        var system = new ActorSystem().WithRemote(RemoteConfig.BindTo("127.0.0.1", cluster.Ports[node])
            .WithProtoMessages(Protobuf.LogReflection.Descriptor)
            .WithChannelOptions(GrpcCalls.WithoutProxy()));
        await system.Remote().StartAsync();
        _root = system.Root;
        _replica = _root.SpawnNamed(Props.FromProducer(() => new Replica(_followers, log)), Name);
    }

    public override async Task LeadAsync()
    {
        await FollowAsync(0, new());
        foreach (var follower in _followers)
            await _root.RequestAsync<Protobuf.Appended>(follower, new Protobuf.Append(), Timeout);
    }

    public override Task RunAsync(Rounds rounds)
    {
        _root.Send(_replica, rounds);
        return rounds.Ended;
    }

    private sealed class Replica(PID[] followers, EntryLog log) : IActor
    {
        private Rounds? _rounds;

        public Task ReceiveAsync(IContext context)
        {
            switch (context.Message)
            {
                case Protobuf.Append append:
                    context.Respond(GrpcCalls.Answer(append, log));
                    break;
                case Protobuf.Appended reply:
                    _rounds!.OnReply(reply.Index);
                    break;
                case Rounds rounds:
                    Start(rounds, context);
                    break;
            }
            return Task.CompletedTask;
        }

        private void Start(Rounds rounds, IContext context) => _ = (_rounds = rounds).Start(index =>
        {
            var append = GrpcCalls.AppendOf(index, rounds);
            foreach (var follower in followers)
                context.Request(follower, append);
        });
    }
}
