using CretoAkka.Configuration;
using CretoAkka.TestSupport.Dashboard;
using CretoAkka.Testing;

namespace CretoAkka.EndToEnd.Tests.Dashboard;

/// <summary>Four members in virtual time, each with a page that shows all of them.</summary>
internal sealed class VirtualGroup(VirtualNetwork network) : IAsyncDisposable
{
    public static readonly string[] Names = ["node-1", "node-2", "node-3", "node-4"];

    private readonly Dictionary<string, DashboardHost> _hosts = [];

    public VirtualNetwork Network => network;

    public PeerCircuits this[string name] => network.Nodes[name].Circuits;

    public static async Task<VirtualGroup> StartAsync(string hocon = "")
    {
        var members = string.Join(", ", Names.Select(name => $"{name} = 1"));
        var group = new VirtualGroup(new() { Hocon = $"creto.quorum.members {{ {members} }}\n{hocon}" });
        var options = new List<CretoAkka.Dashboard.CircuitDashboardOptions>();
        foreach (var name in Names)
        {
            var node = group.Network.Start(name);
            group._hosts[name] = await DashboardHost.StartAsync(
                configure: options.Add, system: node.System, time: node.Time);
        }
        var settings = DashboardSettings.ReadOnly with
        {
            Nodes = [.. group._hosts.Values.Select(host => host.Url.GetLeftPart(UriPartial.Authority))],
            AllowControl = true,
            Token = DashboardHost.Token,
        };
        options.ForEach(one => one.Settings = settings);
        group.Network.Introduce();
        group.Network.Pass(Seconds(6));
        return group;
    }

    public Uri PageOf(string name) => new(_hosts[name].Url, "/circuits#token=" + DashboardHost.Token);

    public async ValueTask DisposeAsync()
    {
        network.Dispose();
        foreach (var host in _hosts.Values)
            await host.DisposeAsync();
    }
}
