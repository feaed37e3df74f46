using Akka.Actor;
using CretoAkka.Tests.Support;

namespace CretoAkka.Tests.Restarts;

/// <summary>Messages sent before a node stops still arrive, over real Akka.Remote on loopback.</summary>
[Trait("Category", "Long")]
public sealed class OrderlyEndTests : RemoteNetworkTest
{
    private const int Times = 200;

    [Fact]
    public async Task Messages_told_just_before_the_system_stops_arrive()
    {
        var (a, b) = (Node("a"), Node("b"));
        var target = CreateTestProbe(b, "target");
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        for (var i = 0; i < Times; i++)
            a.Circuits.Send("b", i);
        await a.System.Terminate();

        for (var i = 0; i < Times; i++)
            await target.ExpectMsgAsync(i, TimeSpan.FromSeconds(20));
        Assert.Equal(Times, a.Circuits.GetMessages("b").Ledger.Delivered);
    }

    [Theory]
    [InlineData("[mine]", false)]
    [InlineData("[mine]", true)] // As with Akka.Cluster, which fixes the phases before the circuits start.
    [InlineData("[before-actor-system-terminate, mine]", false)]
    public async Task Messages_told_in_the_applications_own_last_phase_arrive(string last, bool isCreatedFirst)
    {
        var phases = $$"""
            akka.coordinated-shutdown.phases {
              mine.depends-on = [before-actor-system-terminate]
              actor-system-terminate.depends-on = {{last}}
            }
            """;
        var a = Node("a", more: phases, before: system => _ = isCreatedFirst ? CoordinatedShutdown.Get(system) : null);
        var b = Node("b");
        var target = CreateTestProbe(b, "target");
        a.Circuits.AddPeer("b", b.AddressOf("target"));
        CoordinatedShutdown.Get(a.System).AddTask("mine", "goodbye", async () =>
        {
            a.Circuits.Send("b", -1);
            await target.ExpectMsgAsync(-1, TimeSpan.FromSeconds(20));
            for (var i = 0; i < Times; i++)
                a.Circuits.Send("b", new byte[4000]);
            return Akka.Done.Instance;
        });

        await a.System.Terminate();

        Assert.Equal(1 + Times, a.Circuits.GetMessages("b").Ledger.Delivered);
    }
}
