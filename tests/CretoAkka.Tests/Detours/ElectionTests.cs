using Akka.Actor;
using CretoAkka.Tests.References;
using Xunit.Abstractions;

namespace CretoAkka.Tests.Detours;

/// <summary>A Raft of three that knows nothing of circuits, while the link between the leader and a follower is cut.</summary>
[Trait("Decision", "D26")]
public sealed class ElectionTests(ITestOutputHelper output)
{
    private static readonly string[] Names = ["a", "b", "c"];

    [Fact]
    public void A_cut_link_causes_no_election_with_detours_and_nearly_always_one_without() => Check(runs: 6);

    [Fact]
    [Trait("Category", "Long")]
    public void Detours_prevent_elections_after_a_cut_link_for_fifty_seeds() => Check(runs: 50);

    private void Check(int runs)
    {
        Assert.Equal(0, CountElections("on", runs));
        Assert.InRange(CountElections("off", runs), runs - (runs / 25), runs);
    }

    private int CountElections(string detours, int runs)
    {
        var elections = Enumerable.Range(1, runs).Count(seed => HasElection(detours, seed));
        output.WriteLine($"detours = {detours}: an election in {elections} of {runs} runs");
        return elections;
    }

    private static bool HasElection(string detours, int seed)
    {
        var random = new Random(seed);
        using var network = new VirtualNetwork { Seed = seed, Hocon = $"creto.session.detours = {detours}\ncreto.quorum.fault-model = crash" };
        var campaigns = Start(network, random);
        network.Nodes["a"].Replica.Tell(new Raft.Campaign());
        network.Pass(TimeSpan.FromMilliseconds(random.Next(1500, 2000)));
        Assert.Equal([new Raft.Campaigned(1)], campaigns.Messages);

        var (follower, directions) = (Names[random.Next(1, 3)], random.Next(2));
        network.Wire("a", follower).IsCut = true;
        network.Wire(follower, "a").IsCut = directions == 1;
        network.Pass(TimeSpan.FromSeconds(3));
        return campaigns.Messages.Count > 1;
    }

    private static RecordingRef Start(VirtualNetwork network, Random random)
    {
        foreach (var name in Names)
        {
            var timeouts = new Random(random.Next());
            var circuits = network.Start(name, replica: _ => Props.Create(() => new Raft(timeouts))).Circuits;
            circuits.RegisterMessage<Raft.RequestVote>();
            circuits.RegisterMessage<Raft.Vote>();
            circuits.RegisterMessage<Raft.Append>();
            circuits.RegisterMessage<Raft.Appended>();
            circuits.RegisterMessage<Raft.Put>();
            circuits.RegisterMessage<Raft.Delete>();
            circuits.SetMembership(1, Names.Select(member => (PeerId)member));
            foreach (var other in Names)
                network.Wire(name, other).Latency = TimeSpan.FromMilliseconds(random.Next(1, 30));
        }
        network.Introduce();
        var campaigns = new RecordingRef(network.Nodes["a"].System);
        foreach (var node in network.Nodes.Values)
        {
            node.System.EventStream.Subscribe(campaigns, typeof(Raft.Campaigned));
            var peers = Names.Where(name => name != node.Name).Select(name => node.Circuits.GetActor(name));
            node.Replica.Tell(new Raft.Peers([.. peers]), node.Received);
        }
        return campaigns;
    }
}
