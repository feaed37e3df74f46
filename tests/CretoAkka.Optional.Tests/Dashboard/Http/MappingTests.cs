using System.Net;
using CretoAkka.Core.Circuits;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>The page under different route prefixes, and behind a proxy.</summary>
public sealed class MappingTests
{
    private const string Section = "creto.instances.bulk { }";

    [Theory]
    [InlineData("/circuits", "/admin/circuits")]
    [InlineData("/circuits", "/admin/circuits/")]
    [InlineData("/ops/circuits", "/admin/ops/circuits")]
    [InlineData("/", "/admin")]
    [InlineData("/", "/admin/")]
    public async Task A_page_in_a_group_loads_its_files_and_uses_the_api_of_its_group(string pattern, string path)
    {
        await using var host = await DashboardHost.StartAsync(
            map: app => app.MapGroup("/admin").AllowAnonymous().MapCircuitDashboard(pattern));
        host.Circuits.AddPeer("node-2");

        Assert.Equal(["node-2"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, path)));
        Assert.Equal(
            new Uri(host.Url, "/admin").AbsoluteUri, await LinkedPage.OpenAsync(host.Http, new Uri(host.Url, path)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_page_works_below_a_path_base_whether_the_host_knows_it_or_a_proxy_removes_it(bool isKnown)
    {
        await using var host = await DashboardHost.StartAsync(map: app =>
        {
            if (isKnown)
                app.UsePathBase("/creto");
            else
                app.Use(RemovePrefix);
            app.UseRouting();
            app.MapCircuitDashboard().AllowAnonymous();
        });
        host.Circuits.AddPeer("node-2");

        Assert.Equal(["node-2"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, "/creto/circuits")));

        static Task RemovePrefix(HttpContext context, RequestDelegate next)
        {
            Assert.True(context.Request.Path.StartsWithSegments("/creto", StringComparison.Ordinal, out var rest));
            context.Request.Path = rest;
            return next(context);
        }
    }

    [Fact]
    public async Task Two_pages_in_one_host_each_show_and_change_their_own_circuits()
    {
        await using var host = await DashboardHost.WithControlAsync(Section, map: app =>
        {
            app.MapCircuitDashboard().AllowAnonymous();
            app.MapCircuitDashboard("/bulk", options => options.Circuits = () => Bulk(app.Services)).AllowAnonymous();
        });
        host.Circuits.AddPeer("node-2");
        PeerCircuits.Get(host.System, "bulk").AddPeer("node-3");

        Assert.Equal(["node-2"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, "/circuits")));
        Assert.Equal(["node-3"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, "/bulk")));
        using var first = await host.ActAsync("node-2", "force-open");
        using var second = await host.ActAsync("node-3", "force-open", api: "/bulk/api/circuits");
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.OK), (first.StatusCode, second.StatusCode));
        Assert.Equal(CircuitState.Open, PeerCircuits.Get(host.System, "bulk").GetState("node-3"));
    }

    [Fact]
    public async Task A_path_that_a_page_has_already_is_refused_when_it_is_mapped()
    {
        await using var host = await DashboardHost.StartAsync(map: app =>
        {
            app.MapCircuitDashboard().AllowAnonymous();
            AssertRefused(() => app.MapCircuitDashboard("Circuits/"), "already mapped to '/Circuits'");
            AssertRefused(() => app.MapCircuitDashboard("/"), "must be mapped before all others");
            app.MapGroup("/bulk").MapCircuitDashboard("/").AllowAnonymous();
        });
        host.Circuits.AddPeer("node-2");

        Assert.Equal(["node-2"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, "/circuits")));
        Assert.Equal(["node-2"], await LinkedPage.PeersAsync(host.Http, new Uri(host.Url, "/bulk")));
    }

    [Fact]
    public async Task The_stream_tells_nginx_not_to_hold_events_back()
    {
        await using var host = await DashboardHost.StartAsync();

        using var answer = await host.Http.GetAsync(
            new Uri(host.Url, "/api/circuits/stream"), HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal("no", Assert.Single(answer.Headers.GetValues("X-Accel-Buffering")));
    }

    [Theory]
    [InlineData(true, HttpStatusCode.OK)]
    [InlineData(false, HttpStatusCode.Forbidden)]
    [Trait("Rule", "modes")]
    public async Task Behind_a_proxy_that_ends_TLS_the_page_may_act_where_the_host_reads_forwarded_headers(
        bool isRead, HttpStatusCode status)
    {
        await using var host = await DashboardHost.WithControlAsync(map: app =>
        {
            if (isRead)
                app.UseForwardedHeaders(new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All });
            app.UseRouting();
            app.MapCircuitDashboard().AllowAnonymous();
        });
        host.Circuits.AddPeer("node-2");
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.1");
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-Host", "circuits.example");
        host.Http.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/creto");

        using var answer = await host.ActAsync("node-2", "force-open", origin: "https://circuits.example");

        Assert.Equal(status, answer.StatusCode);
    }

    private static PeerCircuits? Bulk(IServiceProvider services) =>
        PeerCircuits.Find((Akka.Actor.ActorSystem)services.GetService(typeof(Akka.Actor.ActorSystem))!, "bulk");

    private static void AssertRefused(Action map, string reason) =>
        Assert.Contains(reason, Assert.Throws<InvalidOperationException>(map).Message, StringComparison.Ordinal);
}
