using System.Net;
using CretoAkka.Core.Circuits;
using CretoAkka.Http;
using CretoAkka.Testing;

namespace CretoAkka.Persistence.Tests;

/// <summary>A node restarts while the circuit of a web service is open.</summary>
[Trait("Rule", "health-checks")]
public sealed class RememberedCircuitTests : RestartTest
{
    protected override string Store => $"creto.memory.directory = \"\"\"{Folder}\"\"\"";

    [Theory]
    [InlineData(HttpStatusCode.ServiceUnavailable, true)]
    [InlineData(HttpStatusCode.InternalServerError, false)]
    public async Task It_shows_as_open_and_probes_early_if_it_did_so_before(HttpStatusCode status, bool isEarly)
    {
        using (var first = Start())
        {
            while (first.Circuits.GetState("web") == CircuitState.Closed)
                await GetAsync(first, status);
        }

        var second = Start();
        Assert.Equal((CircuitState.Open, null), (second.Circuits.GetState("web"), second.Circuits.FindPeer("web")));
        Assert.False(await GetAsync(second, HttpStatusCode.OK));
        Network.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(isEarly, await GetAsync(second, HttpStatusCode.OK));
    }

    [Fact]
    public void A_quarantine_shows_before_the_peer_is_used()
    {
        Quarantine("liar");

        Assert.Equal(CircuitMode.Quarantined, Start().Circuits.GetStats("liar").Mode);
    }

    // Returns whether the circuit has admitted the request.
    private static async Task<bool> GetAsync(VirtualNode node, HttpStatusCode status)
    {
        using var http = new HttpClient(new PeerCircuitHandler(node.Circuits) { InnerHandler = new Answers(status) });
        return await Record.ExceptionAsync(() => http.GetAsync(new Uri("http://web/"))) is null;
    }

    private sealed class Answers(HttpStatusCode status) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage(status));
    }
}
