using Xunit.Abstractions;
using static ActorRaft.RaftProtocol;

namespace CretoAkka.Tests.Elections;

/// <summary>Compares the sample's Raft on circuits, set up as its README says, with plain Tells.</summary>
[Trait("Category", "CpuBound")]
[Trait("Category", "Long")]
public sealed class RaftProperties(ITestOutputHelper output)
{
    public static TheoryData<int> OtherSeeds => [.. Enumerable.Range(3, LongSeeds.Count(63))];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void The_sample_does_nowhere_clearly_worse_on_circuits_than_on_plain_tells(int seed)
    {
        var scenario = RaftScenario.Draw(seed);

        Assert.False(IsWorseOnCircuits(scenario), $"Circuits are clearly worse in {scenario}");
    }

    [Theory]
    [MemberData(nameof(OtherSeeds))]
    public void The_sample_does_no_worse_for_other_seeds(int seed) =>
        The_sample_does_nowhere_clearly_worse_on_circuits_than_on_plain_tells(seed);

    [Fact]
    [Trait("Category", "Release")]
    public void Entries_with_an_expiry_and_heartbeats_with_a_key_make_it_clearly_worse()
    {
        var scenarios = Enumerable.Range(0, 66).Select(RaftScenario.Draw);

        Assert.Contains(scenarios, s => IsWorseOnCircuits(s with { Setup = s.Setup with { DeclareTraits = Declare } }));

        static void Declare(PeerCircuits circuits)
        {
            var (expiring, sent) = (new MessageTraits { Expiry = Seconds(2) }, 0L);
            circuits.DeclareTraits<Append>(append =>
                append.Entries is [] ? expiring with { SupersedeKey = "heartbeat", Version = ++sent } : expiring);
        }
    }

    // An election that begins a moment sooner can change all that follows, in favour of either side. So circuits count
    // as worse only if they also are with two other sets of timers.
    private bool IsWorseOnCircuits(RaftScenario scenario) => Enumerable.Range(0, 3).All(attempt =>
    {
        var (plain, circuits) = (scenario.Run(RaftKind.Plain, attempt), scenario.Run(RaftKind.Guide, attempt));
        output.WriteLine($"{scenario}\n  plain Tells: {plain}\n  circuits:    {circuits}");
        return circuits.IsClearlyWorseThan(plain);
    });
}
