namespace CretoAkka.Rivals.Contenders;

/// <summary>One way to run a round, with that library's default settings unless its class says otherwise.</summary>
internal abstract class Contender
{
    protected const long Term = 1;

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static readonly Dictionary<string, (string Title, Func<Cluster, Contender> Create)> All = new()
    {
        ["tell"] = ("CretoAkka with Tell", cluster => new Circuits(cluster)),
        ["broadcast"] = ("CretoAkka with Broadcast", cluster => new Circuits(cluster) { Broadcasts = true }),
        ["keys"] = ("CretoAkka with keys", cluster => new Circuits(cluster) { HasKeys = true }),
        ["tls"] = ("CretoAkka with TLS", cluster => new Circuits(cluster) { HasTls = true }),
        ["ask-quorum"] = ("CretoAkka with AskQuorum", cluster => new QuorumCalls(cluster)),
        ["orleans"] = ("Orleans", cluster => new Grains(cluster)),
        ["grpc-stream"] = ("gRPC streams", cluster => new GrpcStreams(cluster)),
        ["grpc-call"] = ("gRPC calls", cluster => new GrpcCalls(cluster)),
        ["proto-actor"] = ("Proto.Actor", cluster => new ProtoActors(cluster)),
        ["akka"] = ("plain Akka.NET", cluster => new PlainAkka(cluster)),
    };

    /// <summary>Starts a follower, which adds each entry to its log and then replies.</summary>
    public abstract Task FollowAsync(int node, EntryLog log);

    /// <summary>Starts the leader, and waits until each follower has answered it.</summary>
    public abstract Task LeadAsync();

    /// <summary>Starts the rounds, and passes their replies on until they have ended.</summary>
    public abstract Task RunAsync(Rounds rounds);
}
