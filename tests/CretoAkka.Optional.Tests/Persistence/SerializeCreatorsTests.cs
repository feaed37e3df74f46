using CretoAkka.Core.Circuits;
using CretoAkka.TestSupport.Dashboard;

namespace CretoAkka.Persistence.Tests;

/// <summary>Applications check their own props with Akka's <c>serialize-creators</c>.</summary>
public sealed class SerializeCreatorsTests : RestartTest
{
    private const string Checked = "akka.actor.serialize-creators = on";

    protected override string Store => $"creto.memory.directory = \"{Folder}\"\n{Checked}";

    [Fact]
    public void A_node_delivers_stops_and_remembers_with_serialize_creators()
    {
        var (first, peer) = (Start(), Network.Start("node-2", hocon: Checked));
        Network.Introduce();
        first.Circuits.Send("node-2", "vote");
        Network.PassUntil(() => peer.Received.Messages is ["vote"], TimeSpan.FromSeconds(10));
        Trip(first, "store");
        first.Dispose();

        var second = Start();
        second.Circuits.AddPeer("store");

        Assert.Equal(CircuitState.Open, second.Circuits.GetState("store"));
        Assert.Empty(first.Errors.Concat(second.Errors));
    }

    [Fact]
    public async Task The_page_records_events_with_serialize_creators()
    {
        await using var host = await DashboardHost.StartAsync(Checked);
        host.Circuits.AddPeer("node-2");
        await using var stream = await host.StreamAsync();

        host.Circuits.ForceOpen("node-2");

        var entries = await stream.UntilAsync("entries", some => some.GetArrayLength() > 0);
        Assert.Equal("ForcedOpen", entries[0].GetProperty("cause").GetString());
    }
}
