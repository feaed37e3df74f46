using System.Net;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.AspNetCore.Builder;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>Who may read a page. A middleware gives a request the address in its header <c>From</c>.</summary>
public sealed class AccessTests
{
    private const string Far = "2001:db8::7"; // For documentation only. Nothing connects to it.

    [Theory]
    [InlineData("From", Far)]
    [InlineData("From", "0.0.0.0")] // An IPv4 address that is no loopback address.
    [InlineData("Host", "other.example")]
    [InlineData("X-Forwarded-For", "127.0.0.1")]
    [InlineData("X-Original-For", "127.0.0.1")]
    [InlineData("X-Real-IP", Far)]
    [InlineData("Forwarded", $"for={Far}")]
    public async Task Another_machine_another_site_and_a_proxy_are_told_what_to_add(string header, string value)
    {
        await using var host = await StartAsync();

        foreach (var path in (string[])["/circuits", "/api/circuits", "/api/circuits/stream"])
        {
            using var answer = await GetAsync(host, path, header, value);
            Assert.Equal(HttpStatusCode.Forbidden, answer.StatusCode);
            Assert.Contains(
                "RequireAuthorization or AllowAnonymous",
                await answer.Content.ReadAsStringAsync(),
                StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_proxy_that_adds_no_header_is_known_by_its_protocol()
    {
        await using var host = await StartAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/api/circuits") { Version = HttpVersion.Version10 };

        Assert.Equal(HttpStatusCode.Forbidden, (await host.Http.SendAsync(request)).StatusCode);
    }

    [Theory]
    [InlineData("Host", "LocalHost:80")]
    [InlineData("Host", "[::1]:80")]
    [InlineData("From", "::ffff:127.0.0.1")]
    public async Task This_machine_reads_the_page(string header, string value)
    {
        await using var host = await StartAsync();

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(host, "/api/circuits", header, value)).StatusCode);
    }

    [Theory]
    [InlineData("http://localhost:5081", false, HttpStatusCode.Forbidden)]
    [InlineData("http://127.0.0.1:5081", false, HttpStatusCode.Forbidden)]
    [InlineData("http://node-2.example:5080", false, HttpStatusCode.OK)]
    [InlineData("http://127.0.0.1:5081", true, HttpStatusCode.OK)]
    public async Task Another_machine_reads_a_page_that_is_anonymous_or_lists_other_machines(
        string node, bool isAnonymous, HttpStatusCode expected)
    {
        await using var host = await StartAsync($"creto.dashboard.nodes = [\"{node}\"]", isAnonymous);

        Assert.Equal(expected, (await GetAsync(host, "/api/circuits", "From", Far)).StatusCode);
    }

    [Fact]
    public async Task A_page_with_authorization_leaves_the_decision_to_the_application()
    {
        await using var host = await StartAsync(needsAuthorization: true);

        Assert.Equal(HttpStatusCode.OK, (await GetAsync(host, "/api/circuits", "From", Far)).StatusCode);
    }

    private static Task<DashboardHost> StartAsync(
        string hocon = "", bool isAnonymous = false, bool needsAuthorization = false) =>
        DashboardHost.StartAsync(hocon, map: app =>
        {
            app.Use((context, next) =>
            {
                if (context.Request.Headers.From is [{ } from])
                    context.Connection.RemoteIpAddress = IPAddress.Parse(from);
                context.Items["__AuthorizationMiddlewareWithEndpointInvoked"] = true; // It has let the request in.
                return next(context);
            });
            var page = app.MapCircuitDashboard();
            if (isAnonymous)
                page.AllowAnonymous();
            if (needsAuthorization)
                page.RequireAuthorization();
        });

    private static async Task<HttpResponseMessage> GetAsync(DashboardHost host, string path, string name, string value)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.TryAddWithoutValidation(name, value);
        return await host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
