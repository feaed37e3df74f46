using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace CretoAkka.Http.Tests;

/// <summary>A peer: Kestrel on a free port of the loopback address.</summary>
internal sealed class Server : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _requests = [];
    private WebApplication _app = null!;
    private volatile bool _hangs;

    public Uri Address => new(_app.Urls.Single());

    public PeerId Peer => Address.Authority;

    /// <summary>Whether requests get no answer from now on.</summary>
    public bool Hangs { get => _hangs; set => _hangs = value; }

    /// <summary>Starts a server that answers <c>/status/N</c> with status N, and <c>/health</c> with 200.</summary>
    public static async Task<Server> StartAsync(
        Action<WebApplication>? map = null,
        Action<IServiceCollection>? services = null,
        HttpProtocols protocols = HttpProtocols.Http1,
        int port = 0,
        Action<ListenOptions>? listen = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, options =>
        {
            options.Protocols = protocols;
            listen?.Invoke(options);
        }));
        services?.Invoke(builder.Services);
        var server = new Server { _app = builder.Build() };
        server._app.Use(server.ReceiveAsync);
        map?.Invoke(server._app);
        server._app.MapGet("/status/{status:int}", (int status) => Results.StatusCode(status));
        server._app.MapGet("/health", () => Results.Ok());
        await server._app.StartAsync();
        return server;
    }

    public Uri At(string path) => new(Address, path);

    /// <summary>How many requests for a path have arrived.</summary>
    public int Count(string path) => _requests.Count(requested => requested == path);

    public Task ReceivesAsync(string path, int times = 1) =>
        Await.ThatAsync(() => Count(path) >= times, $"{times} requests for {path}");

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync(new CancellationToken(canceled: true));
        await _app.DisposeAsync();
    }

    private Task ReceiveAsync(HttpContext context, RequestDelegate next)
    {
        var hangs = _hangs;
        _requests.Enqueue(context.Request.Path);
        return hangs ? new TaskCompletionSource().Task.WaitAsync(context.RequestAborted) : next(context);
    }
}
