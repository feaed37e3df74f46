using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using CretoAkka.Core.Circuits;
using CretoAkka.Http;
using CretoAkka.Http.Tests;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Grpc.Tests;

/// <summary>
/// Health checks of a listed peer that speaks only HTTP/2, before any request has shown how to call it.
/// </summary>
public sealed class ListedGrpcPeerTests : HttpTest
{
    [Theory]
    [InlineData(false, "/health", 0)]
    [InlineData(true, "/health", 0)]
    [InlineData(false, "/status/503", 2)]
    [InlineData(true, "/status/503", 2)]
    [Trait("Category", "Long")]
    public async Task A_check_reaches_its_path_although_the_client_prefers_HTTP_1(
        bool hasTls, string path, int failures)
    {
        using var certificate = CreateCertificate();
        await using var peer = await Server.StartAsync(
            protocols: HttpProtocols.Http2, listen: hasTls ? port => port.UseHttps(certificate) : null);
        using var handler = List(peer, path, certificate);

        await CheckAsync(times: 2);

        Assert.Equal((2, failures), (peer.Count(path), Stats.Failures));
    }

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task A_port_that_closes_every_connection_fails_its_checks(string scheme)
    {
        await using var forwarder = await Server.StartAsync(listen: port => port.Run(_ => Task.CompletedTask));
        using var handler = Handler(
            new()
            {
                HealthCheckPath = "/health",
                PeerOf = _ => Server.Peer,
                Peers = { new($"{scheme}://{forwarder.Peer}") }
            });

        await CheckAsync(times: 2);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_checks_of_a_gRPC_client_work_before_and_after_its_channel_exists(bool hasInterceptor)
    {
        var services = new ServiceCollection().AddSingleton(System);
        var client = services.AddGrpcClient<Echo.EchoClient>(options => options.Address = Server.Address)
            .ConfigurePrimaryHttpMessageHandler(
                () => new SocketsHttpHandler { UseProxy = false, PooledConnectionLifetime = TimeSpan.Zero })
            .AddPeerCircuitHandler(options =>
            {
                options.HealthCheckPath = "/health";
                options.Peers.Add(Server.Address);
            });
        if (hasInterceptor)
            client.AddPeerCircuitInterceptor(Server.Peer);
        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IHttpMessageHandlerFactory>().CreateHandler(client.Name);

        await CheckAsync();
        await provider.GetRequiredService<Echo.EchoClient>().OnceAsync(new());
        await CheckAsync();

        Assert.Equal((2, 3), (Server.Count("/health"), Stats.Successes));
    }

    [Fact]
    public async Task An_inner_handler_can_add_its_token_to_both_attempts_of_a_check()
    {
        using var handler = List(Server, "/health");
        handler.InnerHandler = new FuncHandler((request, send) =>
        {
            request.Headers.Add("Authorization", "Bearer token");
            return send();
        }) { InnerHandler = handler.InnerHandler! };

        await CheckAsync();

        Assert.Equal(1, Server.Count("/health"));
    }

    [Fact]
    public async Task A_server_that_answers_HTTP_2_in_HTTP_1_keeps_getting_its_checks_in_HTTP_1()
    {
        var status = 400;
        await using var peer = await Server.StartAsync(listen: port => port.Run(async connection =>
        {
            await connection.Transport.Input.ReadAsync();
            var response = $"HTTP/1.1 {Volatile.Read(ref status)} No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
            await connection.Transport.Output.WriteAsync(Encoding.ASCII.GetBytes(response));
        }));
        using var handler = List(peer, "/health");
        await CheckAsync();

        Volatile.Write(ref status, 503);
        await CheckAsync(times: 2);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_failed_TLS_handshake_is_a_failure_of_a_request_and_of_a_gRPC_call()
    {
        using var certificate = CreateCertificate();
        await using var peer =
            await Server.StartAsync(protocols: HttpProtocols.Http1AndHttp2, listen: port => port.UseHttps(certificate));
        using var client = Client();
        using var sockets = new SocketsHttpHandler { UseProxy = false };
        using var channel = GrpcChannel.ForAddress(peer.Address, new() { HttpHandler = sockets });
        var echo = new Echo.EchoClient(channel.Intercept(new PeerCircuitInterceptor(Circuits, peer.Peer)));

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(peer.At("/health")));
        await Assert.ThrowsAsync<RpcException>(() => echo.OnceAsync(new()).ResponseAsync);

        Assert.Equal(2, Circuits.GetStats(peer.Peer).Failures);
    }

    [Fact]
    public async Task A_check_that_is_forbidden_in_HTTP_1_0_tries_HTTP_2()
    {
        using var handler = List(Server, "/health");
        handler.InnerHandler = new FuncHandler((request, send) => request.Version.Major == 1
            ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden) { Version = HttpVersion.Version10 })
            : send()) { InnerHandler = handler.InnerHandler! };

        await CheckAsync();

        Assert.Equal(1, Server.Count("/health"));
    }

    private protected override Task<Server> StartServerAsync() =>
        Server.StartAsync(app => app.MapGrpcService<EchoService>(), s => s.AddGrpc(), HttpProtocols.Http2);

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var created = new CertificateRequest("CN=peer", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        // Windows needs a stored key.
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pfx), null);
    }

    // The peer has the name of the default server, so that Stats describes it.
    private PeerCircuitHandler List(Server peer, string path, X509Certificate2? trusted = null) =>
        new(Circuits, new() { HealthCheckPath = path, PeerOf = _ => Server.Peer, Peers = { peer.Address } })
        {
            InnerHandler = new SocketsHttpHandler
            {
                UseProxy = false,
                SslOptions = { RemoteCertificateValidationCallback = (_, shown, _, _) => Equals(shown, trusted) },
            },
        };
}
