using System.Net;
using System.Net.Sockets;
using CretoAkka.Core.Circuits;
using CretoAkka.Http;
using CretoAkka.Http.Tests;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Grpc.Tests;

/// <summary>The handler under a gRPC channel, with a server that speaks only HTTP/2.</summary>
public sealed class GrpcTests : HttpTest
{
    private const string Once = "/Echo/Once";

    private static readonly Word Hello = new() { Text = "hello" };

    [Fact]
    public async Task Calls_that_hang_open_the_circuit_and_the_next_is_refused_without_being_sent()
    {
        using var channel = Channel();
        var echo = new Echo.EchoClient(channel);
        Assert.Equal(Hello, await echo.OnceAsync(Hello));
        Server.Hangs = true;
        var hung = new[] { echo.OnceAsync(Hello).ResponseAsync, echo.OnceAsync(Hello).ResponseAsync };
        await Server.ReceivesAsync(Once, 3);

        Pass(2);

        foreach (var call in hung)
            await AssertFails<CircuitTimeoutException>(call);
        await AssertFails<CircuitOpenException>(echo.OnceAsync(Hello).ResponseAsync);
        Assert.Equal(3, Server.Count(Once));
    }

    [Fact]
    public async Task A_stream_in_both_directions_outlasts_the_timeout_and_an_open_circuit()
    {
        using var channel = Channel();
        using var chat = new Echo.EchoClient(channel).Chat();
        await Exchange(chat);

        Pass(5);
        Circuits.ForceOpen(Server.Peer);

        await Exchange(chat);
        await chat.RequestStream.CompleteAsync();
        Assert.False(await chat.ResponseStream.MoveNext());
        Assert.Equal((1, 0), (Stats.Successes, Stats.Failures));
    }

    [Fact]
    public async Task Unavailable_in_the_headers_of_a_response_is_a_failure()
    {
        using var channel = Channel();

        await Assert.ThrowsAsync<RpcException>(
            () => new Echo.EchoClient(channel).OnceAsync(new() { Text = "Unavailable" }).ResponseAsync);

        Assert.Equal(1, Stats.Failures);
    }

    [Fact]
    public async Task A_body_that_cannot_be_read_is_no_failure_over_HTTP_2()
    {
        using var client = Client();
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) =
            (new(2, 0), HttpVersionPolicy.RequestVersionExact);
        var body = new System.IO.Pipelines.Pipe();
        await body.Writer.CompleteAsync(new IOException("The disk has failed."));

        await Assert.ThrowsAsync<HttpRequestException>(
            () => client.PostAsync(Once, new StreamContent(body.Reader.AsStream())));

        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Theory]
    [InlineData(9000, 0)]
    [InlineData(0, 2000)]
    public async Task A_request_or_response_beyond_a_limit_is_no_failure_over_HTTP_2(int query, int responseHeader)
    {
        await using var peer = await Server.StartAsync(
            app => app.MapGet(
                "/large", (HttpResponse response) => { response.Headers["Large"] = new string('x', responseHeader); }),
            protocols: HttpProtocols.Http2);
        var sockets = new SocketsHttpHandler { UseProxy = false, MaxResponseHeadersLength = 1 };
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = sockets });
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) =
            (new(2, 0), HttpVersionPolicy.RequestVersionExact);

        await Assert.ThrowsAsync<HttpRequestException>(
            () => client.GetAsync(peer.At($"/large?{new string('x', query)}")));

        Assert.Equal(0, Circuits.GetStats(peer.Peer).Failures);
    }

    [Fact]
    public async Task A_request_in_a_version_that_the_peer_does_not_speak_is_no_failure()
    {
        await using var peer = await Server.StartAsync(protocols: HttpProtocols.Http1);
        using var client = new HttpClient(
            new PeerCircuitHandler(Circuits) { InnerHandler = new SocketsHttpHandler { UseProxy = false } });
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) =
            (new(2, 0), HttpVersionPolicy.RequestVersionExact);

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(peer.At("/ok")));

        Assert.Equal(0, Circuits.GetStats(peer.Peer).Failures);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_keep_alive_ping_that_times_out_is_a_failure_of_a_request_without_a_timeout()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        var second = TimeSpan.FromSeconds(1);
        var sockets =
            new SocketsHttpHandler { UseProxy = false, KeepAlivePingDelay = second, KeepAlivePingTimeout = second };
        using var client = new HttpClient(
            new PeerCircuitHandler(Circuits, new() { TimeoutOf = _ => Timeout.InfiniteTimeSpan })
            {
                InnerHandler = sockets
            });
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) =
            (new(2, 0), HttpVersionPolicy.RequestVersionExact);

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync($"http://{frozen.LocalEndpoint}"));

        Assert.Equal(1, Circuits.GetStats($"{frozen.LocalEndpoint}").Failures);
    }

    [Fact]
    public async Task A_connection_that_ends_during_an_upload_is_a_failure_over_HTTP_2()
    {
        await using var dying = await Server.StartAsync(protocols: HttpProtocols.Http2);
        var (peer, address) = (dying.Peer, dying.At("/upload"));
        using var client = Client();
        (client.DefaultRequestVersion, client.DefaultVersionPolicy) =
            (new(2, 0), HttpVersionPolicy.RequestVersionExact);
        dying.Hangs = true;
        var upload = client.PostAsync(address, new ByteArrayContent(new byte[8_000_000]));
        await dying.ReceivesAsync("/upload");

        await dying.DisposeAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.Equal(1, Circuits.GetStats(peer).Failures);
    }

    [Fact]
    public async Task A_health_check_speaks_the_HTTP_version_of_the_calls()
    {
        using var channel = Channel(new() { HealthCheckPath = "/health" });
        await new Echo.EchoClient(channel).OnceAsync(Hello);

        Pass(0.25);

        await Await.ThatAsync(() => Stats.Successes == 2, "the check succeeds");
        Assert.Equal((1, CircuitState.Closed), (Server.Count("/health"), Stats.State));
    }

    private protected override Task<Server> StartServerAsync() =>
        Server.StartAsync(app => app.MapGrpcService<EchoService>(), s => s.AddGrpc(), HttpProtocols.Http2);

    private static async Task Exchange(AsyncDuplexStreamingCall<Word, Word> chat)
    {
        await chat.RequestStream.WriteAsync(Hello);
        Assert.True(await chat.ResponseStream.MoveNext());
        Assert.Equal(Hello, chat.ResponseStream.Current);
    }

    private static async Task AssertFails<TCause>(Task call)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.IsType<TCause>(error.Status.DebugException?.InnerException);
        Assert.Equal(StatusCode.Internal, error.StatusCode); // gRPC's status for errors that are not those of a socket.
    }

    private GrpcChannel Channel(PeerCircuitHandlerOptions? options = null) =>
        GrpcChannel.ForAddress(Server.Address, new() { HttpHandler = Handler(options), DisposeHttpClient = true });
}
