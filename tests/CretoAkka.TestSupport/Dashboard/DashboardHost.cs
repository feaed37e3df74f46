using System.Net.Http.Headers;
using Akka.Actor;
using Akka.Configuration;
using CretoAkka.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.TestSupport.Dashboard;

/// <summary>An actor system with circuits, and a Kestrel server that serves its live page.</summary>
internal sealed class DashboardHost : IAsyncDisposable
{
    public const string Token = "a-token-of-the-tests";

    private readonly WebApplication _app;

    private DashboardHost(WebApplication app, ActorSystem system)
    {
        (_app, System) = (app, system);
        Url = new Uri(app.Urls.Single());
        Http = new HttpClient { BaseAddress = Url, Timeout = Timeout.InfiniteTimeSpan };
    }

    public ActorSystem System { get; }

    public Uri Url { get; }

    public HttpClient Http { get; }

    public PeerCircuits Circuits => PeerCircuits.Get(System);

    /// <summary>Starts a host.</summary>
    /// <param name="hocon">The settings of the actor system.</param>
    /// <param name="configure">Changes the options of the page.</param>
    /// <param name="port">The port on 127.0.0.1, or 0 for any free port.</param>
    /// <param name="map">Maps the endpoints. If it is null, everybody can read one page at <c>/circuits</c>.</param>
    /// <param name="system">The actor system to show. Null creates one.</param>
    /// <param name="time">The clock of the page. Null is the real one.</param>
    /// <param name="services">Adds services to the host.</param>
    public static async Task<DashboardHost> StartAsync(
        string hocon = "",
        Action<CircuitDashboardOptions>? configure = null,
        int port = 0,
        Action<WebApplication>? map = null,
        ActorSystem? system = null,
        TimeProvider? time = null,
        Action<IServiceCollection>? services = null)
    {
        var config = ConfigurationFactory.ParseString("akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n" + hocon);
        system ??= ActorSystem.Create("node-1", config);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls($"http://127.0.0.1:{port}");
        builder.Services.AddRoutingCore().AddSingleton(system).AddSingleton(time ?? TimeProvider.System);
        services?.Invoke(builder.Services);
        var app = builder.Build();
        if (map is null)
            app.MapCircuitDashboard("/circuits", configure).AllowAnonymous();
        else
            map(app);
        await app.StartAsync();
        return new DashboardHost(app, system);
    }

    /// <summary>Starts a host that accepts commands from clients with <see cref="Token"/>.</summary>
    public static Task<DashboardHost> WithControlAsync(
        string hocon = "",
        Action<CircuitDashboardOptions>? configure = null,
        Action<WebApplication>? map = null) => StartAsync(
        $$"""creto.dashboard { allow-control = on, token = "{{Token}}" }""" + "\n" + hocon, configure, map: map);

    /// <summary>Posts a command for a peer, as the page does.</summary>
    public async Task<HttpResponseMessage> ActAsync(
        string peer,
        string act,
        string? token = Token,
        string? origin = null,
        string? body = null,
        string query = "",
        string api = "/api/circuits")
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Post, new Uri(Url, $"{api}/{Uri.EscapeDataString(peer)}/{act}{query}"));
        if (token is not null)
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        if (origin is not null)
            request.Headers.Add("Origin", origin);
        if (body is not null)
            request.Content = new StringContent(body);
        return await Http.SendAsync(request);
    }

    /// <summary>Opens the stream of server-sent events.</summary>
    public Task<EventReader> StreamAsync(string? lastEvent = null, string query = "") =>
        EventReader.OpenAsync(Http, new Uri(Url, "/api/circuits/stream" + query), lastEvent);

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
        await System.Terminate();
    }
}
