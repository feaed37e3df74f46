using Akka.Actor;
using CretoAkka.Configuration;
using CretoAkka.Quorums;

namespace CretoAkka.Rivals.Contenders;

/// <summary>The actors and the records of <see cref="PlainAkka"/>, through circuits.</summary>
internal class Circuits(Cluster cluster) : PlainAkka(cluster)
{
    public bool Broadcasts { get; init; }

    public bool HasKeys { get; init; }

    public bool HasTls { get; init; }

    protected PeerCircuits Peers { get; private set; } = null!;

    protected override string Scheme => HasTls ? "akka.ssl.tcp" : base.Scheme;

    protected override ActorSystem Create(int node, string hocon)
    {
        var setup = new PeerCircuitsSetup { Authenticator = HasKeys ? Cluster.KeysOf(node) : null };
        var peers = from peer in node == 0 ? Cluster.Nodes() : [0, node]
                    select $"creto.circuit-breaker.peers.{Cluster.NameOf(peer)}.address = \"{AddressOf(peer)}\"";
        var system = CretoConfiguration.Reference
            .WithText(string.Join('\n', [hocon, HasTls ? Cluster.TlsOf(node) : "", .. peers]), "rivals")
            .CreateNode(Cluster.NameOf(node), setup);
        Peers = PeerCircuits.Get(system);
        return system;
    }

    protected override Task<IActorRef> FindAsync(int node) => Task.FromResult(Peers.GetActor(Cluster.NameOf(node)));

    protected override void Send(Append append)
    {
        if (Broadcasts)
            Peers.Broadcast(append);
        else
            base.Send(append);
    }
}

/// <summary>Each round is a call of <c>AskQuorum</c>, which asks the leader's own replica too.</summary>
internal sealed class QuorumCalls(Cluster cluster) : Circuits(cluster)
{
    private static readonly AskQuorumOptions<Appended> OfAll = new() { Needed = rule => rule.Total, Timeout = Timeout };

    public override async Task LeadAsync()
    {
        await base.LeadAsync();
        Peers.SetMembership(1, Cluster.Nodes().Select(node => (PeerId)Cluster.NameOf(node)));
    }

    public override async Task RunAsync(Rounds rounds)
    {
        await rounds.Start(index => _ = AskAsync(index, rounds));

        // A call hides the late replies. Each member answers in order, so one more call to all waits for them.
        await Peers.AskQuorum(Greeting, OfAll);
    }

    protected override ActorSystem Create(int node, string hocon) =>
        base.Create(node, $"{hocon}\ncreto.quorum.fault-model = crash");

    private async Task AskAsync(long index, Rounds rounds)
    {
        try
        {
            var reply = (await Peers.AskQuorum<Appended>(new Append(Term, index, rounds.Entry))).Values.First();
            for (var follower = 0; follower < rounds.Followers; follower++)
                rounds.OnReply(reply.Index);
        }
        catch (NoQuorumException e)
        {
            rounds.Fail(e);
        }
    }
}
