using Akka.Actor;
using CretoAkka.Authentication;
using CretoAkka.Core.Queues;
using CretoAkka.Delivery.Tests.Support;
using Recipes;
using static CretoAkka.Circuits.CircuitProtocol;

namespace CretoAkka.Delivery.Tests.Raft;

/// <summary>Checks the section "Changing members" of docs/members.md, with the settings of its recipe.</summary>
[Trait("Category", "Long")]
[Trait("Category", "CpuBound")]
public sealed class ChangingMembersTests : IDisposable
{
    private const int Chunks = 200;

    private static readonly string[] Voters = ["a", "b", "c"];

    private readonly VirtualNetwork _network = new() { Seed = 1, Hocon = RaftGroup.Hocon };
    private readonly List<IActorRef> _sendersAtA = [];

    private VirtualNode A => _network.Nodes["a"];

    private VirtualNode B => _network.Nodes["b"];

    public void Dispose() => _network.Dispose();

    [Fact]
    public void A_leader_that_was_not_added_is_answered_through_Sender_but_not_through_GetActor()
    {
        StartVoters();
        var leader = Start("d");
        TellA(leader);

        A.Circuits.GetActor("d").Tell("through GetActor");
        Assert.Single(_sendersAtA).Tell("through Sender");
        _network.Pass(Seconds(1));

        Assert.Equal(["through Sender"], leader.Received.Messages);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_new_leader_is_heard_only_by_a_member_that_has_its_key(bool hasKey, int heard)
    {
        UseKeys(known: hasKey ? [.. Voters, "d"] : Voters);
        StartVoters();

        TellA(Start("d"));

        Assert.Equal(heard, _sendersAtA.Count);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "b")]
    public void A_member_at_a_new_address_is_heard_but_gets_no_reply_until_UpdatePeer(bool hasKeys, string? proven)
    {
        if (hasKeys)
            UseKeys(known: Voters);
        StartVoters();
        B.Kill();
        var moved = Start("b", host: "elsewhere");
        TellA(moved);

        Assert.Single(_sendersAtA).Tell("reply");
        _network.Pass(Seconds(5));
        Assert.Empty(moved.Received.Messages);
        Assert.Equal(proven, PeerCircuits.ProvenSender(_sendersAtA[0])?.Value);

        A.Circuits.UpdatePeer("b", VirtualNode.AddressOf("elsewhere"));
        _network.Pass(Seconds(1));
        Assert.Equal(["reply"], moved.Received.Messages);
    }

    [Theory]
    [InlineData("Tell", 64)]
    [InlineData("SendAsync", Chunks)]
    [InlineData("Ask", Chunks)]
    public void A_large_snapshot_survives_a_hang_only_if_its_sender_waits(string method, int arrived)
    {
        StartVoters();
        var chunks = new HashSet<int>();
        var learner = _network.Start("d", replica: _ => Act.On((chunk, context) =>
        {
            chunks.Add(((Chunk)chunk).Number);
            context.Sender.Tell("stored");
        }));
        learner.Circuits.RegisterMessages(typeof(Chunk).Assembly);
        A.Circuits.RegisterMessages(typeof(Chunk).Assembly);
        A.Circuits.DeclareTraits<Chunk>(_ => new() { Class = MessageClass.Bulk });
        A.Circuits.AddPeer("d", VirtualNode.AddressOf("d"));
        _network.Pass(Seconds(3));

        learner.IsPaused = true;
        A.System.ActorOf(Props.Create(() => new SnapshotSender(A))).Tell(method);
        _network.Pass(Seconds(8));
        learner.IsPaused = false;
        _network.Pass(Seconds(30));

        Assert.Equal(arrived, chunks.Count);
    }

    [Fact]
    public void Advice_can_replace_a_living_leader_within_the_shortest_election_timeout()
    {
        using var group = new RaftGroup(seed: 1, hasCircuits: true);
        var steps = new RaftOperator(group);
        steps.Bootstrap(Voters);
        Array.ForEach(Voters, group.Start);
        group.Pass(Seconds(10));
        var (leader, began) = (steps.Leader, group.Now);

        group.Cut(leader, isCut: true);
        group.PassUntil(() => steps.Leader != leader);

        Assert.InRange(group.Now - began, TimeSpan.Zero, Seconds(0.95));
    }

    [Fact]
    public void A_failed_node_is_announced_by_CircuitOpened_or_beyond_the_budget_by_IsolationRefused()
    {
        StartVoters();

        foreach (var name in Voters[1..])
        {
            _network.Nodes[name].Kill();
            _network.Pass(Seconds(3));
        }

        Assert.Equal(["b"], A.EventsOf<CircuitOpened>().Select(e => e.Peer.Value).Distinct());
        Assert.Contains(A.EventsOf<IsolationRefused>(), e => e.Peer == "c");
    }

    private void UseKeys(string[] known)
    {
        var keys = Voters.Append("d").ToDictionary(name => name, _ => Ed25519PeerAuthenticator.CreateKeyPair());
        keys["elsewhere"] = keys["b"];
        _network.Authenticators = host => new Ed25519PeerAuthenticator(
            keys[host].PrivateKey, known.ToDictionary(name => (PeerId)name, name => keys[name].PublicKey));
    }

    private void StartVoters()
    {
        Start("a", replica: _ => Act.On((_, context) => _sendersAtA.Add(context.Sender)));
        Start("b");
        Start("c");
        _network.Pass(Seconds(3));
    }

    private VirtualNode Start(string name, string? host = null, Func<VirtualNode, Props>? replica = null)
    {
        var node = _network.Start(host ?? name, hocon: $"creto.node = {name}", replica: replica);
        var addresses = Voters.Union([name]).ToDictionary(voter => (PeerId)voter, VirtualNode.AddressOf);
        new RaftPeers(node.Circuits).OnConfiguration(addresses, [.. addresses.Keys]);
        return node;
    }

    private void TellA(VirtualNode from)
    {
        from.Circuits.GetActor("a").Tell("request", from.Replica);
        _network.Pass(Seconds(1));
    }

    public sealed record Chunk(int Number, byte[] Bytes);

    private sealed class SnapshotSender : ReceiveActor
    {
        public SnapshotSender(VirtualNode node) => ReceiveAsync<string>(method => method != "stored", async method =>
        {
            var (learner, bytes) = (node.Circuits.GetActor("d"), new byte[1024 * 1024 - 100]);
            foreach (var chunk in Enumerable.Range(0, Chunks).Select(number => new Chunk(number, bytes)))
            {
                if (method == "Tell")
                    learner.Tell(chunk);
                else if (method == "SendAsync")
                    await node.Circuits.SendAsync("d", chunk);
                else
                    await learner.Ask<string>(chunk);
            }
        });
    }
}
