using Akka.Actor;
using Akka.Configuration;

namespace CretoAkka.Rivals.Contenders;

internal sealed record Append(long Term, long Index, byte[] Entry);

internal sealed record Appended(long Term, long Index);

/// <summary>Akka.Remote with its own transport and serializer. An actor on the leader counts the replies.</summary>
internal class PlainAkka(Cluster cluster) : Contender
{
    protected static readonly Append Greeting = new(Term, EntryLog.Greeting, []);

    private IActorRef[] _followers = [];

    protected Cluster Cluster => cluster;

    protected ActorSystem System { get; private set; } = null!;

    protected IActorRef Replica { get; private set; } = ActorRefs.Nobody;

    protected virtual string Scheme => "akka.tcp";

    public override Task FollowAsync(int node, EntryLog log)
    {
        System = Create(node, $$"""
            akka { loglevel = ERROR, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{cluster.Ports[node]}} }
            """);
        Replica = System.ActorOf(Props.Create(() => new ReplicaActor(this, log)), "replica");
        return Task.CompletedTask;
    }

    public override async Task LeadAsync()
    {
        await FollowAsync(0, new());
        _followers = await Task.WhenAll(cluster.Followers().Select(FindAsync));
        await Task.WhenAll(_followers.Select(follower => follower.Ask<Appended>(Greeting, Timeout)));
    }

    public override Task RunAsync(Rounds rounds)
    {
        Replica.Tell(rounds);
        return rounds.Ended;
    }

    protected string AddressOf(int node) =>
        $"{Scheme}://{Cluster.NameOf(node)}@127.0.0.1:{cluster.Ports[node]}/user/replica";

    protected virtual ActorSystem Create(int node, string hocon) =>
        ActorSystem.Create(Cluster.NameOf(node), ConfigurationFactory.ParseString(hocon));

    protected virtual Task<IActorRef> FindAsync(int node) => System.ActorSelection(AddressOf(node)).ResolveOne(Timeout);

    protected virtual void Send(Append append)
    {
        foreach (var follower in _followers)
            follower.Tell(append, Replica);
    }

    private sealed class ReplicaActor(PlainAkka owner, EntryLog log) : UntypedActor
    {
        private Rounds? _rounds;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Append append:
                    log.Add(append.Index, append.Entry.Length);
                    Sender.Tell(new Appended(append.Term, append.Index));
                    break;
                case Appended reply:
                    _rounds!.OnReply(reply.Index);
                    break;
                case Rounds rounds:
                    _ = (_rounds = rounds).Start(index => owner.Send(new(Term, index, rounds.Entry)));
                    break;
            }
        }
    }
}
