using System.Net;
using CretoAkka.Testing;

namespace CretoAkka.Http.Tests;

[Trait("Rule", "health-checks")]
public sealed class UnavailableStatusTests
{
    [Theory]
    [InlineData(500, 30)]
    [InlineData(502, 1)]
    [InlineData(503, 1)]
    [InlineData(504, 1)]
    [InlineData(503, 1, "10")]
    [InlineData(503, 30, "11")]
    [InlineData(503, 1, "Tue, 01 Jan 2030 00:00:10 GMT")]
    [InlineData(503, 30, "Tue, 01 Jan 2030 00:00:11 GMT")]
    [InlineData(503, 1, "soon")]
    public async Task In_each_outage_only_the_statuses_of_an_absent_server_earn_an_early_probe(
        int status, int secondsOpen, string? retryAfter = null)
    {
        using var network = new VirtualNetwork { Seed = 1 };
        using var proxy = new Proxy(retryAfter);
        using var http = new HttpClient(new PeerCircuitHandler(network.Start("a").Circuits) { InnerHandler = proxy });
        var address = new Uri("http://127.0.0.1:1/work");
        for (var outage = 0; outage < 2; outage++)
        {
            proxy.Status = (HttpStatusCode)status;
            for (var i = 0; i < 5; i++)
                (await http.GetAsync(address)).Dispose();
            proxy.Status = HttpStatusCode.OK;

            network.Pass(TimeSpan.FromSeconds(secondsOpen - 0.1));
            await Assert.ThrowsAnyAsync<HttpRequestException>(() => http.GetStringAsync(address));
            network.Pass(TimeSpan.FromSeconds(0.2));
            for (var i = 0; i < 5; i++)
                Assert.Empty(await http.GetStringAsync(address));
        }
    }

    private sealed class Proxy(string? retryAfter) : HttpMessageHandler
    {
        public HttpStatusCode Status { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = new HttpResponseMessage(Status) { Headers = { Date = new(2030, 1, 1, 0, 0, 0, default) } };
            if (retryAfter is not null)
                response.Headers.TryAddWithoutValidation("Retry-After", retryAfter);
            return Task.FromResult(response);
        }
    }
}
