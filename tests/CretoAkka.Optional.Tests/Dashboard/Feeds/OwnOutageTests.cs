using System.Text.Json;
using CretoAkka.TestSupport.Dashboard;
using CretoAkka.Testing;

namespace CretoAkka.Dashboard.Tests.Feeds;

/// <summary>A node that is cut off itself does not call its peers flapping.</summary>
public sealed class OwnOutageTests
{
    private const string Members = "creto.quorum.members { node-1 = 1, node-2 = 1, node-3 = 1, node-4 = 1 }";

    [Theory]
    [InlineData(Members, 3)]
    [InlineData(Members, 20)]
    [InlineData("", 3)]
    [InlineData("", 8)]
    public async Task Only_the_outages_of_a_peer_count_against_it(string hocon, int seconds)
    {
        using var network = new VirtualNetwork { Hocon = hocon };
        var nodes = Enumerable.Range(1, 4).Select(number => network.Start($"node-{number}")).ToList();
        await using var host = await DashboardHost.StartAsync(system: nodes[0].System, time: nodes[0].Time);
        network.Introduce();
        nodes[0].Circuits.AddPeer("node-1", nodes[0].Replica); // A node always reaches itself.
        network.Pass(Seconds(6));

        Hang("node-3", times: 3);
        Hang("node-1", times: 4);
        Assert.Empty(await FlappingAsync());

        Hang("node-3", times: 1);
        Assert.Equal(["node-3"], await FlappingAsync());

        void Hang(string node, int times)
        {
            for (var i = 0; i < times; i++)
            {
                network.Freeze(node);
                network.Pass(Seconds(node == "node-1" ? seconds : 8));
                network.Freeze(node, false);
                network.Pass(Seconds(30));
            }
        }

        async Task<IEnumerable<string?>> FlappingAsync() =>
            JsonElement.Parse(await host.Http.GetStringAsync("/api/circuits")).GetProperty("circuits").EnumerateArray()
                .Where(one => one.GetRawText().Contains("CircuitFlapping", StringComparison.Ordinal))
                .Select(one => one.GetProperty("peer").GetString());
    }
}
