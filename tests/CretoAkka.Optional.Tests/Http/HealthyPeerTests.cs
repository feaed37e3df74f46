using System.Net;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http.Resilience;

namespace CretoAkka.Http.Tests;

/// <summary>
/// Sends each kind of request to a healthy peer with and without the handler, and compares the results.
/// </summary>
[Trait("Category", "Long")]
public sealed class HealthyPeerTests : HttpTest, IDisposable
{
    // Each kind of request, with its outcome without the handler.
    private static readonly Dictionary<string, (string Ends, Func<HealthyPeerTests, HttpClient, Task<string>> Send)>
        Kinds = new()
    {
        ["fast"] = ("200", (_, client) => PostAsync(client, "/ok")),
        ["not found"] = ("404", (_, client) => PostAsync(client, "/missing")),
        ["synchronous"] =
            ("200", (_, client) => ResultAsync(() => Task.FromResult(client.Send(new(HttpMethod.Post, "/ok"))))),
        ["slow"] = ("200", (test, client) => test.HoldAsync(client, "/hold", 0.6)),
        ["slow, of a seventeenth kind"] = ("200", (test, client) => test.SeventeenthKindAsync(client)),
        ["burst through four connections"] =
            ("200", (test, client) => test.HoldAsync(client, "/hold", 0.6, requests: 40)),
        ["slow body"] = ("200 streamed", (test, client) => test.StreamAsync(client)),
        ["cancelled early"] = ("cancelled", (test, client) => test.HoldAsync(client, "/hold", 0.5, cancels: true)),
        ["cancelled poll"] = ("cancelled", (test, client) => test.HoldAsync(client, "/hold?poll", 5, cancels: true)),
        ["body that is no JSON"] = ("ArgumentException", (_, client) => PostAsync(client, "/ok", NotANumber())),
        ["body that cannot be read"] =
            ("HttpRequestException", (_, client) => PostAsync(client, "/ok", new UnreadableContent())),
        ["redirect to a dead host"] =
            ("HttpRequestException", (test, client) => PostAsync(client, $"/redirect?to={test._dead.Address}")),
        ["redirect to a failing host"] =
            ("503", (test, client) => PostAsync(client, $"/redirect?to={test._leader.At("/fail")}")),
        ["redirect to a hung host"] =
            ("cancelled", (test, client) =>
                test.HoldAsync(client, $"/redirect?to={test._leader.At("/hold")}", 1.5, cancels: true)),
        ["another handler throws"] = ("InvalidOperationException", (_, client) => PostAsync(client, "/ok?throw")),
        ["another handler misses a file"] = ("FileNotFoundException", (_, client) => PostAsync(client, "/ok?file")),
        ["another handler cannot get a token"] =
            ("HttpRequestException", (_, client) => PostAsync(client, "/ok?token")),
        ["beyond the limit of peers"] = ("200", (test, client) => test.BeyondLimitAsync(client)),
    };

    private readonly DeadPort _dead = new();
    private volatile TaskCompletionSource _release = new();
    private Server _leader = null!;
    private int _held;

    public enum Build
    {
        ByHand,
        Factory,
        BesideResilienceHandler,
    }

    public static IEnumerable<object[]> Rows =>
        from kind in Kinds.Keys from build in Enum.GetValues<Build>() select new object[] { kind, build };

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task A_request_to_a_healthy_peer_ends_as_it_would_without_the_handler(string kind, Build build)
    {
        await using var leader = _leader = await Server.StartAsync(Map);

        var plain = await RunAsync(kind, build, hasHandler: false);
        var ours = await RunAsync(kind, build, hasHandler: true);

        Assert.StartsWith(Kinds[kind].Ends, plain[0], StringComparison.Ordinal);
        Assert.Equal(plain, ours);
        Assert.Equal(0, Stats.Failures);
        Assert.InRange(Stats.Successes, 21, long.MaxValue);
    }

    public void Dispose() => _dead.Dispose();

    private protected override Task<Server> StartServerAsync() => Server.StartAsync(Map);

    private static JsonContent NotANumber() =>
        JsonContent.Create(double.NaN, options: new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() });

    private static void Configure(PeerCircuitHandlerOptions options)
    {
        options.TimeoutOf = request => request.RequestUri!.Query == "?poll" ? Timeout.InfiniteTimeSpan : null;
        options.KindOf = request => request.RequestUri!.Query is ['?', 'k', ..] kind ? kind : null;
    }

    private static SocketsHttpHandler Sockets() => new() { UseProxy = false, MaxConnectionsPerServer = 4 };

    private static Task<string> PostAsync(
        HttpClient client, string path, HttpContent? body = null, CancellationToken token = default) =>
        ResultAsync(() => client.PostAsync(path, body, token));

    private static async Task<string> ResultAsync(Func<Task<HttpResponseMessage>> send)
    {
        try
        {
            using var response = await send();
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync()}";
        }
        catch (OperationCanceledException e)
        {
            return $"cancelled {e.GetType().Name} {e.CancellationToken.IsCancellationRequested}";
        }
        catch (Exception e)
        {
            return $"{e.GetType().Name} {(e as HttpRequestException)?.HttpRequestError} {e.Message} {e.InnerException?.GetType().Name}";
        }
    }

    // Fast requests train the timeout. Then send more than enough requests of the given kind to open the circuit, and
    // one more fast request.
    private async Task<List<string>> RunAsync(string kind, Build build, bool hasHandler)
    {
        await using var services = Services(build, hasHandler);
        using var client = build == Build.ByHand
            ? new HttpClient(ByHand(hasHandler))
            : services.GetRequiredService<IHttpClientFactory>().CreateClient("peers");
        client.BaseAddress = Server.Address;
        await TrainAsync(client, "/ok");
        List<string> results = [];
        for (var i = 0; i < 3; i++)
            results.Add(await Kinds[kind].Send(this, client));
        return [.. results, await PostAsync(client, "/ok")];
    }

    private DelegatingHandler ByHand(bool hasHandler)
    {
        var (options, other) =
            (new PeerCircuitHandlerOptions(), new OtherHandler(_dead.Address) { InnerHandler = Sockets() });
        Configure(options);
        return hasHandler ? new PeerCircuitHandler(Circuits, options) { InnerHandler = other } : other;
    }

    private ServiceProvider Services(Build build, bool hasHandler)
    {
        var services = new ServiceCollection().AddSingleton(System);
        var client = services.AddHttpClient("peers").ConfigurePrimaryHttpMessageHandler(Sockets);
        if (build == Build.BesideResilienceHandler)
            client.AddStandardResilienceHandler(options => options.Retry.DisableForUnsafeHttpMethods());
        if (hasHandler)
            client.AddPeerCircuitHandler(Configure);
        client.AddHttpMessageHandler(() => new OtherHandler(_dead.Address));
        return services.BuildServiceProvider();
    }

    private void Map(WebApplication app)
    {
        app.MapPost("/ok", () => "ok");
        app.MapPost("/fail", () => Results.StatusCode(503));
        app.MapPost("/redirect", (string to) => Results.Redirect(to, preserveMethod: true));
        app.MapPost("/hold", async (CancellationToken aborted) =>
        {
            var release = _release;
            Interlocked.Increment(ref _held);
            await release.Task.WaitAsync(aborted);
        });
        app.MapPost("/stream", async (HttpResponse response) =>
        {
            await response.Body.FlushAsync();
            await _release.Task;
            await response.WriteAsync("streamed");
        });
    }

    private async Task TrainAsync(HttpClient client, string path)
    {
        for (var i = 0; i < 20; i++)
            await PostAsync(client, path);
        Pass(0.2);
    }

    private async Task<string> HoldAsync(
        HttpClient client, string path, double seconds, int requests = 1, bool cancels = false)
    {
        using var caller = new CancellationTokenSource();
        (_release, _held) = (new(), 0);
        var results =
            Task.WhenAll(Enumerable.Range(0, requests).Select(_ => PostAsync(client, path, token: caller.Token)));
        await Await.ThatAsync(
            () => Volatile.Read(ref _held) >= Math.Min(requests, 4) || results.IsCompleted, "the requests are held");
        Pass(seconds);
        if (cancels)
            await caller.CancelAsync();
        else
            _release.SetResult();
        return string.Join(", ", (await results).Distinct());
    }

    private async Task<string> SeventeenthKindAsync(HttpClient client)
    {
        for (var kind = 1; kind <= 16; kind++)
            await PostAsync(client, $"/ok?k{kind}");
        await TrainAsync(client, "/ok?k17");
        return await HoldAsync(client, "/hold?k17", 0.6);
    }

    private Task<string> StreamAsync(HttpClient client) => ResultAsync(async () =>
    {
        _release = new();
        var response =
            await client.SendAsync(new(HttpMethod.Post, "/stream"), HttpCompletionOption.ResponseHeadersRead);
        Pass(5);
        _release.SetResult();
        return response;
    });

    private Task<string> BeyondLimitAsync(HttpClient client)
    {
        Array.ForEach([Server.Peer, "b", "c"], peer => Circuits.AddPeer(peer));
        return PostAsync(client, $"{_leader.At("/ok")}");
    }

    // A handler of the application that fails if the query asks for it.
    private sealed class OtherHandler(Uri tokenServer) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            switch (request.RequestUri!.Query)
            {
                case "?throw":
                    throw new InvalidOperationException("There is no current user.");
                case "?file":
                    throw new FileNotFoundException("There is no token file.");
                case "?token":
                    using (var tokens = new HttpClient(Sockets()))
                        await tokens.GetStringAsync(tokenServer, cancellationToken);
                    break;
            }
            return await base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class UnreadableContent : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await Task.Yield();
            throw new IOException("The disk has failed.");
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
