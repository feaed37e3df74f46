using System.Collections.Concurrent;
using System.Net;
using CretoAkka.Configuration;
using CretoAkka.Dashboard.Http;
using CretoAkka.TestSupport.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Dashboard.Tests.Http;

/// <summary>Who may read a page.</summary>
public sealed class AccessTests
{
    private const string Other = "http://node-2.example";
    private const string Nodes = "creto.dashboard.nodes = [\"http://NODE-2.example:80\"]\n";
    private const string Control = $"creto.dashboard {{ allow-control = on, token = {DashboardHost.Token} }}\n";

    private readonly ConcurrentQueue<string> _log = [];

    private Uri Link => new(_log.Single().Split(' ')[^1]);

    private string LoggedToken => Link.Fragment["#token=".Length..];

    [Theory]
    [InlineData("")]
    [InlineData(Nodes)]
    [InlineData(Control)]
    public async Task Only_the_token_of_the_logged_link_reads_the_state_and_the_stream(string hocon)
    {
        await using var host = await StartAsync(hocon);

        Assert.Equal(new Uri(host.Url, "/admin/circuits"), Link);
        foreach (var path in (string[])["/admin/api/circuits", "/admin/api/circuits/stream"])
        {
            Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, path, LoggedToken));
            Assert.Equal(HttpStatusCode.NotFound, await StatusAsync(host, $"{path}?instance=x", LoggedToken));
            Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, $"{path}?instance=x", token: null));
            foreach (var wrong in (string?[])[null, "", LoggedToken[..^1], $"read-{new string('0', 32)}"])
                Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, path, wrong));
        }
    }

    [Fact]
    public async Task The_configured_token_reads_too_but_is_never_logged_and_the_logged_one_runs_no_command()
    {
        await using var host = await StartAsync(Control);
        host.Circuits.AddPeer("node-2");

        using var command = await host.ActAsync("node-2", "force-open", LoggedToken, api: "/admin/api/circuits");

        Assert.Equal(HttpStatusCode.Unauthorized, command.StatusCode);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, "/admin/api/circuits", DashboardHost.Token));
        Assert.DoesNotContain(DashboardHost.Token, _log.Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Control, HttpStatusCode.OK)]
    [InlineData("creto.dashboard.token = another-token-than-that", HttpStatusCode.Unauthorized)]
    [InlineData("", HttpStatusCode.Unauthorized)]
    public async Task A_link_reads_the_other_nodes_that_have_the_same_token(string hocon, HttpStatusCode status)
    {
        await using var first = await StartAsync(Control);
        var token = LoggedToken;
        await using var second = await StartAsync(hocon);

        Assert.Equal(status, await StatusAsync(second, "/admin/api/circuits", token));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_page_whose_readers_the_application_chooses_has_no_token(bool isAnonymous)
    {
        await using var host = await StartAsync(Control, group => _ = isAnonymous
            ? group.AllowAnonymous()
            : group.RequireAuthorization());

        await using var stream = await EventReader.OpenAsync(host.Http, new(host.Url, "/admin/api/circuits/stream"));

        Assert.Null((await stream.UntilAsync("hello")).GetProperty("token").GetString());
        Assert.Empty(_log);
    }

    [Theory]
    [InlineData(Other, true)]
    [InlineData("http://other.example", false)]
    public async Task Only_the_page_of_a_listed_node_may_send_a_token_and_read_a_refusal(string origin, bool isListed)
    {
        await using var host = await StartAsync(Nodes);
        host.Http.DefaultRequestHeaders.Add("Origin", origin);

        using var question = new HttpRequestMessage(HttpMethod.Options, "/admin/api/circuits/stream");
        using var leave = await host.Http.SendAsync(question);
        using var refusal = await host.Http.GetAsync(question.RequestUri);

        Assert.Equal(["Authorization, Creto-Token"], leave.Headers.GetValues("Access-Control-Allow-Headers"));
        Assert.Equal("Bearer", $"{refusal.Headers.WwwAuthenticate}");
        Assert.All(
            [leave, refusal], one => Assert.Equal(isListed, one.Headers.Contains("Access-Control-Allow-Origin")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_cors_policy_of_the_host_does_not_hide_the_node_from_the_other_pages(bool hasAuthorization)
    {
        await using var host = await StartInHostAsync(
            Nodes, page => _ = hasAuthorization ? page.RequireAuthorization() : page);
        using var question = new HttpRequestMessage(HttpMethod.Options, "/api/circuits/stream")
        {
            Headers = { { "Origin", Other }, { "Access-Control-Request-Method", "GET" } },
        };

        using var leave = await host.Http.SendAsync(question);

        Assert.Equal([Other], leave.Headers.GetValues("Access-Control-Allow-Origin"));
    }

    [Fact]
    public async Task The_token_takes_the_place_of_the_fallback_policy_only_for_the_page()
    {
        await using var host = await StartInHostAsync("");

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, Link.AbsolutePath, token: null));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, "/api/circuits", LoggedToken));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, "/api/circuits", token: null));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, "/orders", LoggedToken));
    }

    [Fact]
    public async Task A_page_that_requires_authorization_is_not_opened_by_a_token()
    {
        await using var host = await StartInHostAsync(Control, page => page.RequireAuthorization());

        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, "/api/circuits", DashboardHost.Token));
    }

    [Fact]
    public async Task The_link_names_the_host_that_the_page_requires()
    {
        await using var host = await StartInHostAsync("", page => page.RequireHost("admin.example:8081"));

        Assert.Equal("admin.example:8081", Link.Authority);
    }

    [Theory]
    [InlineData(DashboardHost.Token, HttpStatusCode.OK)]
    [InlineData("another-token-than-that", HttpStatusCode.Unauthorized)]
    public async Task A_token_can_travel_beside_the_password_of_a_proxy(string token, HttpStatusCode status)
    {
        await using var host = await StartAsync(Control);
        host.Circuits.AddPeer("node-2");
        host.Http.DefaultRequestHeaders.Authorization = new("Basic", "dXNlcjpwYXNzd29yZA==");
        host.Http.DefaultRequestHeaders.Add("Creto-Token", token);

        using var command = await host.ActAsync("node-2", "force-open", token: null, api: "/admin/api/circuits");

        Assert.Equal((status, status), (command.StatusCode, await StatusAsync(host, "/admin/api/circuits", null)));
    }

    [Fact]
    public async Task A_reader_with_the_configured_token_is_told_the_one_for_the_other_nodes()
    {
        await using var host = await StartAsync(Control);
        host.Http.DefaultRequestHeaders.Authorization = new("Bearer", DashboardHost.Token);

        await using var stream = await EventReader.OpenAsync(host.Http, new(host.Url, "/admin/api/circuits/stream"));

        Assert.Equal(LoggedToken, (await stream.UntilAsync("hello")).GetProperty("token").GetString());
    }

    [Fact]
    public async Task An_instance_with_a_token_of_its_own_is_read_with_that_token_or_with_the_link()
    {
        const string Own = "the-token-of-the-instance";
        await using var host = await StartAsync($"creto.instances.bulk.dashboard.token = {Own}");
        PeerCircuits.Get(host.System, "bulk");

        Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, "/admin/api/circuits?instance=bulk", Own));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(host, "/admin/api/circuits?instance=bulk", LoggedToken));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(host, "/admin/api/circuits", Own));
    }

    [Fact]
    public void Without_a_configured_token_neither_an_empty_one_nor_its_derivation_is_accepted()
    {
        var request = new DefaultHttpContext().Request;

        foreach (var token in (string[])["", Tokens.ForReading("")])
        {
            request.Headers.Authorization = $"Bearer {token}";
            Assert.False(PageAccess.Allows(request.HttpContext, DashboardSettings.ReadOnly));
        }
    }

    [Theory]
    [InlineData("read-and-command-with-this")]
    [InlineData("a-token-of-thirty-seven-characters-xx")]
    public void A_configured_token_that_resembles_one_for_reading_is_not_sent_as_it_is(string token) =>
        Assert.NotEqual(token, Tokens.ForReading(token));

    [Theory]
    [InlineData("http://0.0.0.0:8080", "*", "http://localhost:8080")]
    [InlineData("https://[::]:443 http://127.0.0.1:1", "*", "https://localhost:443")]
    [InlineData("http://unix:/page.sock http://pipe:/page http://[::1]:1", "*", "http://[::1]:1")]
    [InlineData("http://unix:/page.sock", "*", "")]
    [InlineData("https://[::]:443 http://[::]:8081", "*:8081", "http://localhost:8081")]
    [InlineData("http://[::]:80", "admin.example", "http://admin.example:80")]
    [InlineData("http://[::]:80", "admin.example:*", "http://admin.example:80")]
    public void The_link_has_an_address_that_a_browser_can_open(string addresses, string required, string origin) =>
        Assert.Equal(origin, PageLink.OriginOf(addresses.Split(' '), required));

    // A host with a CORS policy for its own shop, in which every endpoint needs a user who has signed in.
    private Task<DashboardHost> StartInHostAsync(string hocon, Action<IEndpointConventionBuilder>? convention = null) =>
        DashboardHost.StartAsync(
            hocon,
            services: services =>
            {
                services.AddSingleton<ILoggerProvider>(new PageLog(_log));
                services.AddCors(cors => cors.AddDefaultPolicy(policy => policy.WithOrigins("http://shop.example")));
                services.AddDataProtection().UseEphemeralDataProtectionProvider();
                services.AddAuthentication().AddBearerToken();
                services.AddAuthorization(all => all.FallbackPolicy = all.DefaultPolicy);
            },
            map: app =>
            {
                app.UseCors().UseAuthentication().UseAuthorization();
                app.MapGet("/orders", () => "none");
                var page = app.MapCircuitDashboard();
                convention?.Invoke(page);
            });

    private Task<DashboardHost> StartAsync(string hocon, Action<IEndpointConventionBuilder>? convention = null) =>
        DashboardHost.StartAsync(
            hocon,
            services: services => services.AddSingleton<ILoggerProvider>(new PageLog(_log)),
            map: app =>
            {
                app.Use((context, next) =>
                {
                    context.Items["__AuthorizationMiddlewareWithEndpointInvoked"] = true; // It has let the request in.
                    return next(context);
                });
                var group = app.MapGroup("/admin");
                group.MapCircuitDashboard();
                convention?.Invoke(group);
            });

    private static async Task<HttpStatusCode> StatusAsync(DashboardHost host, string path, string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        if (token is not null)
            request.Headers.TryAddWithoutValidation("Authorization", $"Bearer {token}");
        using var answer = await host.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.StatusCode;
    }

    private sealed class PageLog(ConcurrentQueue<string> lines) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => categoryName == "CretoAkka.Dashboard"
            ? this
            : Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception,
            Func<TState, Exception?, string> formatter) => lines.Enqueue(formatter(state, exception));

        public void Dispose()
        {
        }
    }
}
