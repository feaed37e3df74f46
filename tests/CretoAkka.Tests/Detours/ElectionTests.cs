using Akka.Actor;
using CretoAkka.Tests.References;
using Xunit.Abstractions;

namespace CretoAkka.Tests.Detours;

/// <summary>A Raft of three that knows nothing of circuits, while the link between the leader and a follower is cut.</summary>
[Trait("Decision", "D26")]
public sealed class ElectionTests(ITestOutputHelper output)
{
    private const int Runs = 50;

    private static readonly string[] Names = ["a", "b", "c"];

    [Theory]
    [InlineData("on", 0, 0)]
    [InlineData("off", Runs - 2, Runs)]
    public void A_cut_link_causes_no_election_with_detours_and_nearly_always_one_without(string detours, int min, int max)
    {
        var disturbed = Enumerable.Range(1, Runs).Count(seed => HasElection(detours, new(seed)));

        output.WriteLine($"detours = {detours}: an election in {disturbed} of {Runs} runs");
        Assert.InRange(disturbed, min, max);
    }

    private static bool HasElection(string detours, Random random)
    {
        using var network = new VirtualNetwork { Hocon = $"creto.session.detours = {detours}\ncreto.quorum.fault-model = crash" };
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
            circuits.RegisterMessages(typeof(Raft).Assembly);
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
