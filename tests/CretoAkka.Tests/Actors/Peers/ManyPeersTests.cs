using CretoAkka.Budget;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using CretoAkka.Core.Quorums;
using CretoAkka.Gates;
using CretoAkka.StandIns;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Peers;

/// <summary>
/// Ten times the peers cost at most 15 times the work. Work is counted, as lookups or as the bytes that the whole
/// process allocates, so no other test may run meanwhile.
/// </summary>
[Collection("alone")]
[Trait("Rule", "peers")]
public sealed class ManyPeersTests
{
    private const int Few = 200;

    [Fact]
    public void Opening_closing_forwarding_and_changing_settings_allocate_in_proportion_to_the_peers()
    {
        Allocations(Few / 10); // Warm up, to exclude one-time allocations.
        var (few, many) = (Allocations(Few), Allocations(10 * Few));

        Assert.All(few, step => Assert.InRange(many[step.Key], 0, 15 * step.Value));
    }

    [Fact]
    public void Opening_and_closing_all_members_looks_them_up_in_proportion_to_their_number() =>
        Assert.InRange(Lookups(10 * Few), 0, 15 * Lookups(Few));

    [Fact]
    public void With_many_peers_a_held_message_soon_finds_the_one_that_has_closed()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (node, peers, target) = Start(network, Few);
        peers.ForEach(peer => node.Circuits.ForceOpen(peer));
        node.Circuits.Send(peers[0], "request", new() { Substitutable = true });
        network.Settle();

        node.Circuits.Reset(peers[^1]);

        network.PassUntil(() => target.Messages.Count == 1, TimeSpan.FromMilliseconds(150));
    }

    [Fact]
    public void With_many_peers_no_message_goes_to_one_that_was_cut_off_or_removed_since_the_last()
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (node, peers, target) = Start(network, Few);
        node.Circuits.ForceOpen(peers[0]);
        void Forward()
        {
            node.Circuits.Send(peers[0], "request", new() { Substitutable = true });
            network.Settle();
        }

        Forward(); // To p1: equally healthy peers are ordered by name.
        node.Circuits.ForceOpen("p1");
        node.Circuits.RemovePeer("p10");
        Forward();

        Assert.Equal(2, target.Messages.Count);
        Assert.Equal(1, node.Circuits.GetMessages("p100").Ledger.Accepted);
    }

    [Fact]
    public void A_slow_ranking_is_still_reused_until_it_is_too_old()
    {
        var (time, checks) = (new ManualTime(), 0);
        var clock = new NodeClock(time);
        var gates = Names(Few).ConvertAll(name => new CircuitGate(name, TestSettings.Peer, clock, null));
        var ranking = new Ranking(gates, clock, _ =>
        {
            time.Advance(Ranking.MaxAge / 50);
            return ++checks > 0;
        }, isBusy: _ => false);

        for (var i = 0; i < 10; i++)
            ranking.Best();
        Assert.Equal(Few + 10, checks);

        time.Advance(Ranking.MaxAge);
        ranking.Best();
        Assert.False(ranking.WasReused);
    }

    private static (VirtualNode Node, List<PeerId> Peers, RecordingRef Target) Start(VirtualNetwork network, int count)
    {
        var node = network.Start("a", TestSettings.Of(TestSettings.Peer, maxPeers: count));
        var (peers, target) = (Names(count).ConvertAll(name => (PeerId)name), new RecordingRef(node.System));
        peers.ForEach(peer => node.Circuits.AddPeer(peer, target));
        network.Settle();
        return (node, peers, target);
    }

    private static List<string> Names(int count) => [.. Enumerable.Range(0, count).Select(i => $"p{i}")];

    private static Dictionary<string, long> Allocations(int count)
    {
        using var network = new VirtualNetwork { Seed = 1 };
        var (node, peers, target) = Start(network, count);
        var (circuits, allocated) = (node.Circuits, new Dictionary<string, long>());
        void Count(string step, IEnumerable<PeerId> of, Action<PeerId> act)
        {
            var before = GC.GetTotalAllocatedBytes(precise: true);
            foreach (var peer in of)
                act(peer);
            network.Settle();
            allocated[step] = GC.GetTotalAllocatedBytes(precise: true) - before;
        }
        void Trip(PeerId peer)
        {
            for (var i = 0; i < TestSettings.Peer.Circuit.FailureThreshold; i++)
                circuits.RecordFailure(peer);
        }

        var slower = TestSettings.Peer with { RequestTimeout = 2 * TestSettings.RequestTimeout };
        Count("settings", peers[..1], _ => circuits.UpdateSettings(slower));
        Count("opening", peers[..(count / 2)], Trip);
        Count("forwarding", peers[..(count / 2)], peer => circuits.Send(peer, 1, new() { Substitutable = true }));
        Assert.Equal(count / 2, target.Messages.Count);
        Count("closing", peers[..(count / 2)], peer => circuits.Reset(peer));
        return allocated;
    }

    // A third of the circuits open. The budget refuses the rest, because no peer has held its slot for long enough.
    private static long Lookups(int count)
    {
        var (names, gates) = (new CountingComparer(), new Dictionary<string, CircuitGate>());
        var budget = new SharedBudget(
            new IsolationPolicy(null, TestSettings.OpenTimeout),
            gates.GetValueOrDefault,
            new LocalIsolation(() => gates.Values, TimeSpan.FromSeconds(1), static _ => { }));
        var clock = new NodeClock(new ManualTime());
        foreach (var name in Names(count).Skip(1))
            gates[name] = new(name, TestSettings.Peer, clock, null, null, budget);
        budget.Declare(new(1, "p0", Names(count).ToDictionary(name => name, _ => 1L), FaultModel.Byzantine, names));

        foreach (var gate in gates.Values)
        {
            for (var i = 0; i < TestSettings.Peer.Circuit.FailureThreshold; i++)
            {
                Assert.True(gate.TryAdmit(gate.Now, TestSettings.RequestTimeout, out var admission));
                gate.Complete(admission, Outcome.Failure, FailureCause.Exception, gate.Now);
            }
        }
        Assert.Equal((count - 1) / 3, budget.Now.Used);
        foreach (var gate in gates.Values)
            gate.Apply(CircuitInput.Reset());
        Assert.Equal(0, budget.Now.Used);
        return names.Lookups;
    }

    private sealed class CountingComparer : IEqualityComparer<string>
    {
        public long Lookups { get; private set; }

        public bool Equals(string? x, string? y) => string.Equals(x, y, StringComparison.Ordinal);

        public int GetHashCode(string obj)
        {
            Lookups++;
            return obj.GetHashCode(StringComparison.Ordinal);
        }
    }
}
