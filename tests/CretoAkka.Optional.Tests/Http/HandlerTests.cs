using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Runtime.ExceptionServices;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Http.Tests;

public sealed class HandlerTests : HttpTest
{
    [Theory]
    [InlineData(200, 0)]
    [InlineData(404, 0)]
    [InlineData(429, 0)]
    [InlineData(408, 1)]
    [InlineData(500, 1)]
    [InlineData(599, 1)]
    public async Task Status_408_and_5xx_are_failures_of_the_authority_and_reach_the_caller(int status, int failures)
    {
        using var client = Client();

        using var response = await client.GetAsync($"/status/{status}");

        Assert.Equal((status, failures, 1 - failures), ((int)response.StatusCode, Stats.Failures, Stats.Successes));
    }

    [Fact]
    public async Task The_failure_of_a_host_to_which_a_copy_of_the_request_went_is_not_the_peers()
    {
        var copies = new FuncHandler((_, _) => Task.FromResult(
            new HttpResponseMessage(HttpStatusCode.BadGateway)
            {
                RequestMessage = new(HttpMethod.Get, "http://127.0.0.1:1")
            }));
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = copies });

        await client.GetAsync(Server.Address);

        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Fact]
    public async Task A_hung_request_that_an_HTTP_2_server_ends_without_an_error_code_is_a_failure()
    {
        var ends = new FuncHandler((_, _) =>
        {
            Pass(1.5);
            throw new HttpRequestException(
                HttpRequestError.HttpProtocolError, "ended", new HttpProtocolException(0x0, "ended", null));
        });
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = ends });

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.Address));

        Assert.Equal(1, Stats.Failures);
    }

    [Theory]
    [InlineData(0x5, 0)]
    [InlineData(0x7, 0)]
    [InlineData(0xb, 0)]
    [InlineData(0x9, 0)]
    [InlineData(0x9, 1.5)]
    [InlineData(0xd, 1.5)]
    public async Task A_request_that_an_HTTP_2_server_rejects_is_no_failure_however_late(long code, double seconds)
    {
        var rejects = new FuncHandler((_, _) =>
        {
            Pass(seconds);
            throw new HttpRequestException(
                HttpRequestError.HttpProtocolError, "rejected", new HttpProtocolException(code, "rejected", null));
        });
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = rejects });

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(Server.Address));

        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Fact]
    public async Task Functions_name_the_peer_the_kind_and_what_is_a_failure()
    {
        using var client = Client(new()
        {
            PeerOf = _ => "b",
            KindOf = request => request.RequestUri!.Segments[1],
            IsFailure = response => response.StatusCode == HttpStatusCode.OK,
        });

        await client.GetAsync("/health");
        Pass(0.1);

        Assert.Equal((1, 1), (Circuits.GetStats("b").Failures, Circuits.GetLatencyStats("b", "health").Samples));
        Assert.Null(Circuits.FindPeer(Server.Peer));
    }

    [Fact]
    public async Task A_refusal_is_an_HttpRequestException_and_leaves_other_peers_alone()
    {
        await using var other = await Server.StartAsync();
        using var client = Client();
        await client.GetAsync("/status/500");
        await client.GetAsync("/status/500");

        var refusal = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync("/health"));

        Assert.Equal(Server.Peer, Assert.IsType<CircuitOpenException>(refusal.InnerException).Peer);
        Assert.Equal((HttpRequestError.ConnectionError, 0), (refusal.HttpRequestError, Server.Count("/health")));
        Assert.True((await client.GetAsync(other.At("/health"))).IsSuccessStatusCode);
    }

    [Fact]
    public void A_request_that_blocks_its_thread_passes_the_circuit_too()
    {
        using var client = Client();
        client.Send(new(HttpMethod.Get, "/status/500"));
        client.Send(new(HttpMethod.Get, "/status/500"));

        var refusal = Assert.Throws<HttpRequestException>(() => client.Send(new(HttpMethod.Get, "/health")));

        Assert.IsType<CircuitOpenException>(refusal.InnerException);
    }

    [Fact]
    public async Task A_peer_beyond_the_limit_gets_its_requests_with_one_warning()
    {
        Array.ForEach(["a", "b", "c"], peer => Circuits.AddPeer(peer));
        using var client = Client();

        await client.GetAsync("/health");
        await client.GetAsync("/health");

        Assert.Equal(2, Server.Count("/health"));
        Assert.Contains("max-peers", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_timeout_is_an_HttpRequestException_that_does_not_claim_that_nothing_was_sent()
    {
        Server.Hangs = true;
        using var client = Client();
        var request = client.GetAsync("/health");

        Pass(2);

        var timeout = await Assert.ThrowsAsync<HttpRequestException>(() => request);
        Assert.IsType<CircuitTimeoutException>(timeout.InnerException);
        Assert.Equal(HttpRequestError.Unknown, timeout.HttpRequestError);
    }

    [Theory]
    [InlineData(null, CircuitState.Closed)]
    [InlineData("vote", CircuitState.Open)]
    public async Task Only_requests_with_a_kind_can_be_overdue_and_they_go_on(string? kind, CircuitState state)
    {
        using var client = Client(new() { KindOf = _ => kind });
        for (var i = 0; i < 20; i++)
            await client.GetAsync("/health");
        Pass(0.2);
        Server.Hangs = true;
        Task[] requests = [client.GetAsync("/health"), client.GetAsync("/health")];

        Pass(0.2);
        Assert.Equal((state, 0), (Stats.State, Stats.Timeouts));

        Pass(2);
        foreach (var request in requests)
            await Assert.ThrowsAsync<HttpRequestException>(() => request);
    }

    [Theory]
    [InlineData(false, typeof(TaskCanceledException))]
    [InlineData(true, typeof(TimeoutException))]
    public async Task An_upload_that_a_hung_peer_does_not_take_is_a_failure_when_another_handler_ends_it_late(
        bool wrapsAsPollyDoes, Type thrown)
    {
        using var timeout = new CancellationTokenSource();
        using var sockets = new HttpMessageInvoker(new SocketsHttpHandler { UseProxy = false });
        var other = new FuncHandler(async (request, _) =>
        {
            try
            {
                return await sockets.SendAsync(request, timeout.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException error) when (wrapsAsPollyDoes)
            {
                throw ExceptionDispatchInfo.SetCurrentStackTrace(new TimeoutException("Too slow.", error));
            }
        });
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = other });
        using var peer = new TcpListener(IPAddress.Loopback, 0);
        peer.Start();
        var upload =
            client.PostAsync($"http://{peer.LocalEndpoint}/upload", new ByteArrayContent(new byte[25_000_000]));
        using var connection = await peer.AcceptTcpClientAsync();
        await connection.GetStream().ReadExactlyAsync(new byte[10_000]);
        Pass(1);

        await timeout.CancelAsync();

        await Assert.ThrowsAsync(thrown, () => upload);
        Assert.Equal(1, Circuits.GetStats($"{peer.LocalEndpoint}").Failures);
    }

    [Fact]
    public async Task A_body_that_ends_before_its_length_is_no_failure_although_it_ends_late()
    {
        using var client = Client();
        var body = new Pipe();
        Server.Hangs = true;
        await body.Writer.WriteAsync(new byte[50_000]);
        var upload = client.PostAsync(
            "/upload", new StreamContent(body.Reader.AsStream()) { Headers = { ContentLength = 200_000 } });
        await Server.ReceivesAsync("/upload");
        Pass(1);

        await body.Writer.CompleteAsync();

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Theory]
    [InlineData(503, 1)]
    [InlineData(403, 0)]
    public async Task A_tunnel_that_a_proxy_does_not_open_is_a_failure_if_the_status_is_5xx(int status, int failures)
    {
        await using var proxy =
            await Server.StartAsync(app => app.Run(context => Results.StatusCode(status).ExecuteAsync(context)));
        var sockets = new SocketsHttpHandler { Proxy = new WebProxy(proxy.Address) };
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = sockets });

        var error =
            await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync($"https://{Server.Peer.Value}/"));

        Assert.Equal((HttpRequestError.ProxyTunnelError, failures), (error.HttpRequestError, Stats.Failures));
    }

    [Fact]
    public async Task A_failure_after_a_redirect_to_the_https_port_of_the_same_host_counts()
    {
        using var dead = new DeadPort();
        await using var peer = await Server.StartAsync(
            app => app.MapGet("/", () => Results.Redirect($"https://{dead.Address.Authority}/")));
        using var client = Client();

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(peer.Address));

        Assert.Equal(1, Circuits.GetStats(peer.Peer).Failures);
    }

    [Fact]
    public async Task The_retry_of_a_request_that_was_redirected_does_not_count_for_the_named_peer()
    {
        await using var follower =
            await Server.StartAsync(app => app.MapGet("/", () => Results.Redirect($"{Server.At("/status/503")}")));
        var retry = new FuncHandler(async (_, send) =>
        {
            (await send()).Dispose();
            return await send();
        });
        retry.InnerHandler = Handler(new() { PeerOf = _ => "follower" });
        using var client = new HttpClient(retry);

        await client.GetAsync(follower.Address);

        Assert.Equal((2, 0), (Server.Count("/status/503"), Circuits.GetStats("follower").Failures));
    }

    [Fact]
    public async Task The_retry_of_a_request_that_was_redirected_twice_does_not_count_for_the_named_peer()
    {
        var retry = new FuncHandler(async (_, send) =>
        {
            (await send()).Dispose();
            (await send()).Dispose();
            return await send();
        });
        var attempts = 0;
        await using var old = await Server.StartAsync(
            app => app.MapGet(
                "/",
                () => attempts++ == 0 ? Results.StatusCode(503) : Results.Redirect($"{Server.At("/status/503")}")));
        await using var follower =
            await Server.StartAsync(app => app.MapGet("/", () => Results.Redirect($"{old.Address}")));
        retry.InnerHandler = Handler(new() { PeerOf = _ => "follower" });
        using var client = new HttpClient(retry);

        await client.GetAsync(follower.Address);

        Assert.Equal((2, 0), (Server.Count("/status/503"), Circuits.GetStats("follower").Failures));
    }

    [Fact]
    public async Task Long_polls_do_not_keep_other_requests_from_closing_the_circuit()
    {
        await using var peer = await Server.StartAsync(app => app.MapGet(
            "/poll", (CancellationToken aborted) => new TaskCompletionSource().Task.WaitAsync(aborted)));
        Virtual.Bring(peer.Peer, CircuitState.HalfOpen);
        using var client = Client(
            new()
            {
                TimeoutOf = request => request.RequestUri!.AbsolutePath == "/poll" ? Timeout.InfiniteTimeSpan : null
            });
        var polls = Enumerable.Range(0, 4).Select(_ => client.GetAsync(peer.At("/poll"))).ToList();

        for (var i = 0; i < 3; i++)
            await client.GetAsync(peer.At("/health"));

        Assert.Equal(CircuitState.Closed, Circuits.GetState(peer.Peer));
        Assert.DoesNotContain(polls, poll => poll.IsCompleted);
    }

    [Fact]
    public void A_half_open_circuit_lets_only_a_few_requests_with_a_long_timeout_go_to_a_hung_peer()
    {
        Server.Hangs = true;
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        using var client = Client(new() { TimeoutOf = _ => TimeSpan.FromSeconds(30) });
        int Admitted() =>
            Enumerable.Range(0, 10).Select(_ => client.GetAsync("/health")).Count(request => !request.IsCompleted);

        var (first, second) = (Admitted(), Admitted());
        Pass(2);

        Assert.Equal((3, 0, 3), (first, second, Admitted()));
    }

    [Fact]
    public async Task A_refused_connection_is_a_failure()
    {
        using var dead = new DeadPort();
        using var client = Client();

        await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(dead.Address));

        Assert.Equal(1, Circuits.GetStats(dead.Address.Authority).Failures);
    }

    [Fact]
    public async Task A_cancelled_request_without_a_timeout_is_a_failure_if_the_application_has_set_the_time()
    {
        Server.Hangs = true;
        using var client = Client(
            new() { TimeoutOf = _ => Timeout.InfiniteTimeSpan, CancellationFailsAfter = TimeSpan.FromSeconds(1) });
        var request = client.GetAsync("/health");
        Pass(1);

        client.CancelPendingRequests();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        Assert.Equal(1, Stats.Timeouts);
    }

    [Theory]
    [InlineData(0.95, null, 0)]
    [InlineData(1, null, 1)]
    [InlineData(0, Outcome.Failure, 1)]
    [InlineData(1, Outcome.Neutral, 0)]
    public async Task An_exception_of_another_handler_is_a_failure_if_it_is_late_or_the_application_says_so(
        double after, Outcome? verdict, int failures)
    {
        var other = new DeafHandler();
        var options = new PeerCircuitHandlerOptions { ClassifyException = _ => verdict };
        using var client = new HttpClient(new PeerCircuitHandler(Circuits, options) { InnerHandler = other });
        var request = client.GetAsync(Server.Address);
        Pass(after);

        other.Response.SetException(new TimeoutException());

        await Assert.ThrowsAsync<TimeoutException>(() => request);
        Assert.Equal((failures, 1 - failures), (Stats.Failures, Stats.Neutral));
    }

    [Fact]
    public async Task A_request_without_a_timeout_outlasts_that_of_its_peer()
    {
        var answer = new TaskCompletionSource<string>();
        await using var slow = await Server.StartAsync(app => app.MapGet("/poll", () => answer.Task));
        using var client = Client(new() { TimeoutOf = _ => Timeout.InfiniteTimeSpan });
        var request = client.GetStringAsync(slow.At("/poll"));

        Pass(5);
        answer.SetResult("late");

        Assert.Equal("late", await request);
    }

    [Fact]
    public async Task A_broken_connection_is_a_failure_and_keeps_its_own_exception()
    {
        await using var broken = await Server.StartAsync(app => app.MapGet("/", (HttpContext c) => c.Abort()));
        using var client = Client();

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(broken.Address));

        Assert.IsAssignableFrom<IOException>(error.InnerException);
        Assert.Equal(1, Circuits.GetStats(broken.Peer).Failures);
    }

    // CancelPendingRequests cancels the same token as HttpClient.Timeout does, but needs no real time.
    [Theory]
    [InlineData(0.95, 0)]
    [InlineData(1, 1)]
    public async Task A_request_that_its_client_gives_up_after_a_second_is_a_timeout(double after, int timeouts)
    {
        Server.Hangs = true;
        using var client = Client();
        var request = client.GetAsync("/health");
        Pass(after);

        client.CancelPendingRequests();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
        Assert.Equal((timeouts, 1 - timeouts), (Stats.Timeouts, Stats.Neutral));
    }

    [Fact]
    public async Task A_streamed_response_outlasts_the_timeout_and_the_timeouts_of_other_requests()
    {
        var body = new Pipe();
        await using var streaming = await Server.StartAsync(app => app.MapGet("/", async (HttpResponse response) =>
        {
            await response.Body.FlushAsync();
            await body.Reader.CopyToAsync(response.BodyWriter);
        }));
        using var client = Client();
        using var reader = new StreamReader(await client.GetStreamAsync(streaming.Address));
        await body.Writer.WriteAsync("first\n"u8.ToArray());
        Assert.Equal("first", await reader.ReadLineAsync());

        Server.Hangs = true;
        var other = client.GetAsync("/health");
        Pass(5);
        await Assert.ThrowsAsync<HttpRequestException>(() => other);
        await body.Writer.WriteAsync("last"u8.ToArray());
        await body.Writer.CompleteAsync();

        Assert.Equal("last", await reader.ReadToEndAsync());
        var stats = Circuits.GetStats(streaming.Peer);
        Assert.Equal((1, 0, CircuitState.Closed), (stats.Successes, stats.Failures, stats.State));
    }

    [Fact]
    public async Task A_response_that_comes_after_its_timeout_is_disposed()
    {
        var (deaf, body) = (new DeafHandler(), new MemoryStream());
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = deaf });
        var request = client.GetAsync(Server.Address);
        Pass(2);
        await Assert.ThrowsAsync<HttpRequestException>(() => request);

        deaf.Response.SetResult(new() { Content = new StreamContent(body) });

        await Await.ThatAsync(() => !body.CanRead, "the response is disposed");
    }

    [Fact]
    public async Task An_exception_of_IsFailure_reaches_the_caller_and_the_response_is_disposed()
    {
        var (deaf, body) = (new DeafHandler(), new MemoryStream());
        var options = new PeerCircuitHandlerOptions { IsFailure = _ => throw new FormatException() };
        using var client = new HttpClient(new PeerCircuitHandler(Circuits, options) { InnerHandler = deaf });
        deaf.Response.SetResult(new() { Content = new StreamContent(body) });

        await Assert.ThrowsAsync<FormatException>(() => client.GetAsync(Server.Address));

        await Await.ThatAsync(() => !body.CanRead, "the response is disposed");
    }

    [Fact]
    public async Task A_request_whose_peer_has_no_name_fails_and_is_not_sent()
    {
        using var client = Client(new() { PeerOf = _ => default });

        await Assert.ThrowsAsync<ArgumentException>(() => client.GetAsync("/health"));

        Assert.Equal(0, Server.Count("/health"));
    }

    [Fact]
    public async Task A_late_response_whose_headers_exceed_the_limit_of_the_client_is_no_failure()
    {
        var slow = new FuncHandler((_, send) =>
        {
            Pass(1.5);
            return send();
        })
        {
            InnerHandler = new SocketsHttpHandler { UseProxy = false, MaxResponseHeadersLength = 1 },
        };
        await using var peer = await Server.StartAsync(app => app.MapGet(
            "/large", (HttpResponse response) => { response.Headers["Large"] = new string('x', 2000); }));
        using var client = new HttpClient(new PeerCircuitHandler(Circuits) { InnerHandler = slow });

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => client.GetAsync(peer.At("/large")));

        Assert.Equal(HttpRequestError.ConfigurationLimitExceeded, error.HttpRequestError);
        var stats = Circuits.GetStats(peer.Peer);
        Assert.Equal((0, 1), (stats.Failures, stats.Neutral));
    }

    [Fact]
    public void Options_that_cannot_work_are_refused_by_name()
    {
        AssertRefused("HealthCheckPath", new() { HealthCheckPath = "health" });
        AssertRefused("without a HealthCheckPath", new() { Peers = { Server.Address } });
        AssertRefused("Peers", new() { HealthCheckPath = "/", Peers = { new("b", UriKind.Relative) } });
        AssertRefused("CancellationFailsAfter", new() { CancellationFailsAfter = TimeSpan.MinValue });
        AssertRefused("PeerOf", new() { PeerOf = null! });

        void AssertRefused(string words, PeerCircuitHandlerOptions options) => Assert.Contains(
            words, Assert.Throws<ArgumentException>(() => Handler(options)).Message, StringComparison.Ordinal);
    }

    private sealed class DeafHandler : HttpMessageHandler
    {
        public TaskCompletionSource<HttpResponseMessage> Response { get; } = new();

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) => Response.Task;
    }
}
