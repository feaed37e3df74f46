namespace CretoAkka.Rivals.Contenders;

/// <summary>One way to run a round, with that library's default settings unless its class says otherwise.</summary>
internal abstract class Contender
{
    protected const long Term = 1;

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static readonly Dictionary<string, Func<Cluster, Contender>> All = new()
    {
        ["tell"] = cluster => new Circuits(cluster),
        ["broadcast"] = cluster => new Circuits(cluster) { Broadcasts = true },
        ["keys"] = cluster => new Circuits(cluster) { HasKeys = true },
        ["tls"] = cluster => new Circuits(cluster) { HasTls = true },
        ["ask-quorum"] = cluster => new QuorumCalls(cluster),
        ["orleans"] = cluster => new Grains(cluster),
        ["grpc-stream"] = cluster => new GrpcStreams(cluster),
        ["grpc-call"] = cluster => new GrpcCalls(cluster),
        ["proto-actor"] = cluster => new ProtoActors(cluster),
        ["akka"] = cluster => new PlainAkka(cluster),
    };

    /// <summary>Starts a follower, which adds each entry to its log and then replies.</summary>
    public abstract Task FollowAsync(int node, EntryLog log);

    /// <summary>Starts the leader, and waits until each follower has answered it.</summary>
    public abstract Task LeadAsync();

    /// <summary>Starts the rounds, and passes their replies on until they have ended.</summary>
    public abstract Task RunAsync(Rounds rounds);
}
