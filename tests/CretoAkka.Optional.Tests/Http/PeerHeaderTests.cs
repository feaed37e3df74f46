using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;

namespace CretoAkka.Http.Tests;

public sealed class PeerHeaderTests : HttpTest
{
    private readonly ConcurrentDictionary<string, string?> _names = [];

    [Theory]
    [InlineData("only called", false)]
    [InlineData("tuned in code", false)]
    [InlineData("added", true)]
    [InlineData("in the settings", true)]
    [InlineData("in the options", true)]
    [InlineData("a member", true)]
    [InlineData("named by PeerOf", true)]
    public async Task Requests_and_checks_name_this_node_only_to_its_peers(string host, bool isTold)
    {
        var options = new PeerCircuitHandlerOptions { HealthCheckPath = "/health" };
        var settings = Circuits.Settings;
        Action declare = host switch
        {
            "tuned in code" => () => Circuits.UpdateSettings(Called(), settings.Default with { EarlyProbes = false }),
            "added" => () => Circuits.AddPeer(Server.Peer),
            "in the settings" => () =>
                Circuits.UpdateSettings(settings with { Peers = settings.Peers.Add(Server.Peer, settings.Default) }),
            "in the options" => () => options.Peers.Add(Server.Address),
            "a member" => () => Circuits.SetMembership(1, [Circuits.Self, Server.Peer]),
            "named by PeerOf" => () => options.PeerOf = _ => "node-2",
            _ => () => Called(),
        };
        declare();
        using var client = Client(options);
        client.DefaultRequestHeaders.Add("Creto-Peer", "of an earlier attempt");

        await client.GetAsync("/status/200");
        Pass(0.25);
        await Await.ThatAsync(() => _names.ContainsKey("/health"), "a check has arrived");

        var expected = isTold ? Uri.EscapeDataString(Circuits.Self.Value) : null;
        Assert.Equal((expected, expected), (_names["/status/200"], _names["/health"]));
    }

    private protected override Task<Server> StartServerAsync() => Server.StartAsync(app => app.Use((context, next) =>
    {
        _names[context.Request.Path] = context.Request.Headers["Creto-Peer"];
        return next(context);
    }));

    private PeerId Called()
    {
        Circuits.RecordSuccess(Server.Peer);
        return Server.Peer;
    }
}
