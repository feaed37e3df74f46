using CretoAkka.Core.Circuits;
using CretoAkka.Http;
using CretoAkka.Http.Tests;
using CretoAkka.Peers;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace CretoAkka.Grpc.Tests;

/// <summary>
/// The interceptor of CretoAkka.Grpc, with real channels and servers. The base timeout is two seconds.
/// </summary>
public sealed class InterceptorTests : HttpTest, IDisposable
{
    private static readonly DateTime Distant = new(2200, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private readonly EchoService _service = new();
    private readonly List<GrpcChannel> _channels = [];

    public enum Kind
    {
        Blocking,
        Unary,
        ServerStreaming,
        ClientStreaming,
        Duplex,
    }

    public static TheoryData<Kind> Kinds => [.. Enum.GetValues<Kind>()];

    public static TheoryData<Kind> UnaryKinds => [Kind.Blocking, Kind.Unary];

    public static TheoryData<Kind> StreamKinds => [Kind.ServerStreaming, Kind.ClientStreaming, Kind.Duplex];

    private (long Successes, long Failures) Counts => (Stats.Successes, Stats.Failures);

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_call_to_a_healthy_peer_ends_as_it_would_without_the_interceptor(Kind kind)
    {
        (string Word, CallOptions Options)[] calls =
        [
            ("hello", new([new("key", "value")])),
            ("NotFound", default),
            ("Internal", default),
            ("hello", new(cancellationToken: new(canceled: true))),
            ("hello", new(deadline: DateTime.UnixEpoch)),
        ];
        var (plain, ours) = (new Echo.EchoClient(Channel()), Intercepted());

        foreach (var (word, options) in calls)
            Assert.Equal(await CallAsync(plain, kind, word, options), await CallAsync(ours, kind, word, options));

        Assert.Equal((3, 0), Counts);
    }

    [Theory]
    [MemberData(nameof(UnaryKinds))]
    public async Task The_limit_refuses_unary_calls_but_no_stream(Kind kind)
    {
        Circuits.UpdateSettings(Circuits.Settings.Default with { MaxConcurrentCalls = 1 });
        var (echo, ready) = (Intercepted(), new TaskCompletionSource());
        _service.Ready = ready.Task;
        var waiting = CallAsync(echo, kind, options: new CallOptions().WithWaitForReady());
        await Server.ReceivesAsync(PathOf(kind));
        var stream = CallAsync(echo, Kind.ServerStreaming);

        Assert.Equal("Unavailable CircuitOpenException", await CallAsync(echo, kind));

        ready.SetResult();
        Assert.Equal(("hello", "hello", "hello"), (await waiting, await stream, await CallAsync(echo, kind)));
    }

    [Theory]
    [MemberData(nameof(UnaryKinds))]
    public async Task The_call_timeout_applies_unless_a_call_has_a_deadline_or_waits_for_its_peer(Kind kind)
    {
        Circuits.UpdateSettings(Circuits.Settings.Default with { CallTimeout = Ms(500) });
        var echo = Intercepted();

        Assert.Equal("hello", await HoldAsync(echo, kind, 1, options: new(deadline: Distant)));
        Assert.Equal("hello", await HoldAsync(echo, kind, 1, options: new CallOptions().WithWaitForReady()));
        Assert.Equal("DeadlineExceeded CircuitTimeoutException", await HoldAsync(echo, kind, 1));
    }

    [Fact]
    public async Task Deadlines_that_are_too_short_to_count_cause_one_warning()
    {
        var echo = Intercepted();
        for (var i = 0; i < 20; i++)
            await HoldAsync(echo, Kind.Unary, 0.8, "DeadlineExceeded", new(deadline: Distant));

        Assert.Contains("CancellationFailsAfter", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Rule", "peers")]
    public async Task On_a_node_with_members_any_kind_of_call_creates_the_circuit_of_a_service(Kind kind)
    {
        Circuits.SetMembership(1, [Circuits.Self]);
        var echo = Intercepted();

        await CallAsync(echo, kind, "Unavailable");
        await CallAsync(echo, kind, "Unavailable");

        Assert.Equal("Unavailable CircuitOpenException", await CallAsync(echo, kind));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Unavailable_opens_the_circuit_and_the_next_call_is_refused_without_being_sent(Kind kind)
    {
        var echo = Intercepted();
        Assert.Equal("Unavailable", await CallAsync(echo, kind, "Unavailable"));
        Assert.Equal("Unavailable", await CallAsync(echo, kind, "Unavailable"));

        Assert.Equal("Unavailable CircuitOpenException", await CallAsync(echo, kind));

        Assert.Equal((2, 1), (Server.Count(PathOf(kind)), Stats.Rejected));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    [Trait("Category", "Long")]
    public async Task A_peer_that_dies_is_cut_off_and_calls_close_its_circuit_after_it_has_restarted(Kind kind)
    {
        Echo.EchoClient echo;
        int port;
        await using (var first = await StartAsync())
        {
            (echo, port) = (Intercepted(address: first.Address), first.Address.Port);
            Assert.Equal("hello", await CallAsync(echo, kind));
        }
        using (new DeadPort(port))
            await CallUntilAsync(CircuitState.Open);

        await using var second = await StartAsync(port);
        await CallUntilAsync(CircuitState.Closed);

        Assert.Equal("hello", await CallAsync(echo, kind));

        Task CallUntilAsync(CircuitState state) => Await.ThatAsync(
            async () =>
            {
                if (state == CircuitState.Closed)
                    Circuits.Hint(Server.Peer, PeerHint.MayBeBack);
                Pass(0.3);
                try
                {
                    await CallAsync(echo, kind);
                }
                catch (IOException) when (state == CircuitState.Open)
                {
                    // gRPC throws this itself if a stream writes to the connection just as the server closes it.
                }
                return Stats.State == state;
            },
            $"the circuit is {state}",
            Await.Limit);
    }

    [Theory]
    [MemberData(nameof(UnaryKinds))]
    public async Task A_unary_call_without_a_deadline_gets_the_base_timeout_although_earlier_calls_were_fast(Kind kind)
    {
        var echo = Intercepted();
        for (var i = 0; i < 20; i++)
            await CallAsync(echo, kind);
        Pass(0.2);

        Assert.Equal("hello", await HoldAsync(echo, kind, 1.9));
        Server.Hangs = true;
        var hung = CallAsync(echo, kind);
        await Server.ReceivesAsync(PathOf(kind), 22);
        Pass(5);

        Assert.Equal(("DeadlineExceeded CircuitTimeoutException", 1), (await hung, Stats.Timeouts));
    }

    [Fact]
    public async Task The_report_of_a_fast_peer_shows_the_base_timeout_that_its_calls_get()
    {
        var echo = Intercepted();
        for (var i = 0; i < 20; i++)
            await CallAsync(echo, Kind.Unary);
        Pass(0.2);

        var report = Circuits.FindPeer(Server.Peer)!;
        Assert.Equal(report.Settings.AdaptiveTimeout!.BaseTimeout, report.NextCallTimeout);
    }

    [Theory]
    [MemberData(nameof(UnaryKinds))]
    public async Task A_unary_call_with_a_deadline_gets_no_other_timeout(Kind kind) =>
        Assert.Equal("hello", await HoldAsync(Intercepted(), kind, 10, options: new(deadline: Distant)));

    [Theory]
    [InlineData(Kind.Unary, 0.95, 0)]
    [InlineData(Kind.Unary, 1, 1)]
    [InlineData(Kind.Blocking, 1, 1)]
    [InlineData(Kind.ServerStreaming, 1, 0)]
    public async Task DeadlineExceeded_is_a_failure_only_of_a_unary_call_that_has_run_for_a_second(
        Kind kind, double seconds, int failures)
    {
        Assert.Equal(
            "DeadlineExceeded",
            await HoldAsync(Intercepted(), kind, seconds, "DeadlineExceeded", new(deadline: Distant)));

        Assert.Equal((0, failures), Counts);
    }

    [Theory]
    [MemberData(nameof(StreamKinds))]
    public async Task A_stream_has_no_timeout_and_its_wait_is_no_latency(Kind kind)
    {
        Assert.Equal("hello", await HoldAsync(Intercepted(), kind, 10));

        Pass(0.2);
        Assert.Equal(((1, 0), 0), (Counts, Circuits.GetLatencyStats(Server.Peer).Samples));
    }

    [Fact]
    public async Task Quiet_streams_neither_block_the_probes_of_a_half_open_circuit_nor_open_it_again()
    {
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        var echo = Intercepted();
        var quiet = Enumerable.Range(0, 10).Select(_ => echo.Chat()).ToList();
        await Server.ReceivesAsync(PathOf(Kind.Duplex), 10);

        Pass(40);
        for (var i = 0; i < 3; i++)
            await CallAsync(echo, Kind.Unary);

        Assert.Equal((CircuitState.Closed, 1), (Stats.State, Stats.Trips));
        quiet.ForEach(chat => chat.Dispose());
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task A_probe_with_a_deadline_does_not_keep_a_circuit_half_open_for_ever()
    {
        Circuits.UpdateSettings(Circuits.Settings.Default with
        {
            AdaptiveTimeout = Circuits.Settings.Default.AdaptiveTimeout! with
            {
                BaseTimeout = TimeSpan.FromMinutes(1),
                MaxTimeout = TimeSpan.FromMinutes(1)
            },
        });
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        await CallAsync(
            Intercepted(),
            Kind.Unary,
            "hello",
            new(deadline: TimeProvider.System.GetUtcNow().UtcDateTime.AddSeconds(50)));

        Circuits.SetHealthCheck(Server.Peer, _ => Task.FromResult(true));
        Pass(300);

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task The_responses_of_one_stream_close_a_half_open_circuit_and_then_count_no_more()
    {
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        using var chat = Intercepted().Chat();

        for (var i = 0; i < 10; i++)
        {
            await chat.RequestStream.WriteAsync(new() { Text = "hello" });
            Assert.True(await chat.ResponseStream.MoveNext());
        }

        Assert.Equal(
            (CircuitState.Closed, Circuits.Settings.Default.Circuit.SuccessThreshold), (Stats.State, Stats.Successes));
    }

    [Fact]
    public async Task The_responses_of_a_stream_close_its_circuit_although_a_new_epoch_has_begun()
    {
        Circuits.SetMembership(1, [Circuits.Self]);
        Circuits.AddPeer(Server.Peer);
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        using var chat = Intercepted().Chat();
        Pass(0.1);
        Circuits.SetMembership(2, [Circuits.Self, Server.Peer, "c", "d"]);

        for (var i = 0; i < 10; i++)
        {
            await chat.RequestStream.WriteAsync(new() { Text = "hello" });
            Assert.True(await chat.ResponseStream.MoveNext());
        }

        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1.5)]
    public async Task A_stream_that_the_server_refuses_as_one_too_many_is_no_failure(double seconds)
    {
        using var refuses = new FuncHandler((_, _) =>
        {
            Pass(seconds);
            throw new HttpRequestException(
                HttpRequestError.HttpProtocolError, "refused", new HttpProtocolException(0x7, "refused", null));
        });
        using var channel = GrpcChannel.ForAddress(Server.Address, new() { HttpHandler = refuses });

        await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary);

        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Fact]
    public async Task The_end_of_a_probing_stream_is_no_second_success()
    {
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        using var chat = Intercepted().Chat();
        await chat.RequestStream.WriteAsync(new() { Text = "hello" });
        await chat.RequestStream.CompleteAsync();

        Assert.Equal((true, false), (await chat.ResponseStream.MoveNext(), await chat.ResponseStream.MoveNext()));
        Assert.Equal(1, Stats.Successes);
    }

    [Fact]
    public async Task A_stream_outlasts_an_open_circuit_and_an_error_after_its_first_response_does_not_count()
    {
        using var chat = Intercepted().Chat();
        await chat.RequestStream.WriteAsync(new() { Text = "hello" });
        Assert.True(await chat.ResponseStream.MoveNext());
        Circuits.ForceOpen(Server.Peer);

        await chat.RequestStream.WriteAsync(new() { Text = "Unavailable" });

        Assert.Equal(
            "as asked", (await Assert.ThrowsAsync<RpcException>(() => chat.ResponseStream.MoveNext())).Status.Detail);
        Assert.Equal((1, 0), Counts);
    }

    [Theory]
    [InlineData("hello", CircuitState.Closed)]
    [InlineData("Unavailable", CircuitState.Open)]
    public async Task Unary_calls_with_a_distant_deadline_need_no_permit_and_still_decide_a_half_open_circuit(
        string text, CircuitState state)
    {
        Virtual.Bring(Server.Peer, CircuitState.HalfOpen);
        var (echo, ready) = (Intercepted(), new TaskCompletionSource());
        _service.Ready = ready.Task;

        var polls =
            Task.WhenAll(Enumerable.Range(0, 3).Select(_ => CallAsync(echo, Kind.Unary, text, new(deadline: Distant))));
        Assert.Equal(0, Stats.ProbesInFlight);
        ready.SetResult();

        Assert.All(await polls, result => Assert.Equal(text, result));
        Assert.Equal(state, Stats.State);
    }

    [Theory]
    [InlineData(0.95, 0)]
    [InlineData(1, 1)]
    public async Task A_unary_call_that_is_disposed_unanswered_is_a_failure_after_a_second(double seconds, int failures)
    {
        Server.Hangs = true;
        var call = Intercepted().OnceAsync(new());
        Pass(seconds);

        call.Dispose();

        await Assert.ThrowsAsync<RpcException>(() => call.ResponseAsync);
        Assert.Equal((0, failures), Counts);
    }

    [Theory]
    [MemberData(nameof(UnaryKinds))]
    public async Task A_call_that_the_peer_itself_cancels_late_is_no_failure(Kind kind)
    {
        Assert.Equal("Cancelled", await HoldAsync(Intercepted(), kind, seconds: 1.2, text: "Cancelled"));

        Assert.Equal(0, Stats.Failures);
    }

    [Fact]
    public async Task Credentials_that_cannot_be_fetched_are_no_failure_of_the_peer()
    {
        using var tokenServer = new DeadPort();
        using var tokens = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var credentials = CallCredentials.FromInterceptor((_, _) => tokens.GetStringAsync(tokenServer.Address));

        Assert.Equal("Unavailable", await CallAsync(Intercepted(), Kind.Unary, options: new(credentials: credentials)));

        Assert.Equal((0, 0), Counts);
    }

    [Theory]
    [InlineData(true, false, false)]
    [InlineData(false, false, false)]
    [InlineData(true, true, false)]
    [InlineData(false, true, false)]
    [InlineData(true, false, true)]
    [InlineData(false, false, true)]
    public async Task A_handler_that_cannot_get_its_token_is_no_failure_of_the_peer(
        bool isFromFile, bool isWrapped, bool hasOwnClient)
    {
        using var tokenServer = new DeadPort();
        using var tokens = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        var handler = new FuncHandler(async (_, send) =>
        {
            try
            {
                await (isFromFile
                    ? File.ReadAllTextAsync("no-such-token")
                    : tokens.GetStringAsync(tokenServer.Address));
            }
            catch (Exception error) when (isWrapped)
            {
                throw new InvalidOperationException("There is no token.", error);
            }
            return await send();
        });
        handler.InnerHandler = new SocketsHttpHandler { UseProxy = false };
        using var client = new HttpClient(handler);
        using var channel = GrpcChannel.ForAddress(
            Server.Address, hasOwnClient ? new() { HttpClient = client } : new() { HttpHandler = handler });

        Assert.Equal(
            "Unavailable",
            await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary));

        Assert.Equal((0, 0), Counts);
    }

    [Fact]
    public async Task A_dead_peer_is_a_failure_for_a_channel_that_was_given_an_HttpClient()
    {
        using var dead = new DeadPort();
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var channel = GrpcChannel.ForAddress(dead.Address, new() { HttpClient = client });

        await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary);

        Assert.Equal((0, 1), Counts);
    }

    [Fact]
    public async Task A_response_that_cannot_be_parsed_is_no_failure_of_the_peer()
    {
        var garbled = Marshallers.Create<Word>(_ => [], _ => Word.Parser.ParseFrom([0xFF]));
        var invoker = Channel().Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer));

        var error = await Assert.ThrowsAsync<RpcException>(
            () => invoker.AsyncUnaryCall(
                    new Method<Word, Word>(MethodType.Unary, "Echo", "Once", garbled, garbled), null, default, new())
                .ResponseAsync);

        Assert.Equal((StatusCode.Unavailable, 0), (error.StatusCode, Stats.Failures));
    }

    [Fact]
    public async Task A_write_that_fails_is_a_failure_although_the_channel_would_try_again()
    {
        var invoker = Channel()
            .Intercept(new BetweenAttempts())
            .Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer));

        using (var chat = new Echo.EchoClient(invoker).Chat())
            await Assert.ThrowsAsync<RpcException>(() => chat.RequestStream.WriteAsync(new()));

        Assert.Equal((0, 1), Counts);
    }

    [Fact]
    public async Task The_health_checks_of_a_handler_speak_the_HTTP_version_of_intercepted_calls()
    {
        using var handler = Handler(new() { HealthCheckPath = "/health", Peers = { Server.Address } });
        using var channel = GrpcChannel.ForAddress(Server.Address, new() { HttpHandler = handler });
        await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary);

        Pass(0.25);

        await Server.ReceivesAsync("/health");
    }

    [Fact]
    public async Task The_checks_of_another_port_keep_their_HTTP_version_after_an_intercepted_call()
    {
        await using var health = await Server.StartAsync();
        using var checks =
            Handler(new() { HealthCheckPath = "/health", PeerOf = _ => Server.Peer, Peers = { health.Address } });
        using var handler = Handler(new() { HealthCheckPath = "/health" });
        using var channel = GrpcChannel.ForAddress(Server.Address, new() { HttpHandler = handler });
        await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary);

        Pass(0.25);

        await health.ReceivesAsync("/health");
    }

    [Fact]
    public async Task Health_checks_do_not_keep_the_address_of_an_intercepted_call_and_a_warning_says_so()
    {
        using var handler = Handler(new() { HealthCheckPath = "/health" });
        using var channel = GrpcChannel.ForAddress(Server.Address, new() { HttpHandler = handler });

        for (var i = 0; i < 2; i++)
            await CallAsync(new(channel.Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer))), Kind.Unary);

        Server.Hangs = true;
        Pass(5);

        Assert.Equal(0, Stats.Failures);
        Assert.Contains("gets no health checks", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stream_to_a_dead_peer_is_a_failure_although_nobody_reads_it()
    {
        using var dead = new DeadPort();

        using var chat = Intercepted(address: dead.Address).Chat();

        await Await.ThatAsync(() => Stats.Failures == 1, "the failure is counted");
    }

    [Fact]
    public async Task The_status_and_the_headers_of_a_call_show_its_timeout_or_its_refusal()
    {
        Server.Hangs = true;
        var echo = Intercepted();
        using var hung = echo.OnceAsync(new());
        Pass(2);
        Circuits.ForceOpen(Server.Peer);
        using var refused = echo.OnceAsync(new());

        foreach (var (call, status) in new[] { (hung, StatusCode.DeadlineExceeded), (refused, StatusCode.Unavailable) })
        {
            Assert.Equal(status, (await Assert.ThrowsAsync<RpcException>(() => call.ResponseHeadersAsync)).StatusCode);
            Assert.Equal((status, 0), (call.GetStatus().StatusCode, call.GetTrailers().Count));
        }
    }

    [Fact]
    public async Task A_call_keeps_its_headers_and_trailers_and_names_its_sender()
    {
        Metadata shared = [new("key", "value")];

        using var call = Intercepted().OnceAsync(new() { Text = "hello" }, shared);
        await call;

        Assert.Equal(("hello", "value"), (call.GetTrailers().GetValue("echo"), _service.Headers!.GetValue("key")));
        Assert.Equal(Circuits.Self.Value, Uri.UnescapeDataString(_service.Headers.GetValue("creto-peer")!));
        Assert.Single(shared);
    }

    [Fact]
    public async Task A_peer_beyond_the_limit_gets_its_streams_with_one_warning()
    {
        Array.ForEach(["a", "b", "c"], peer => Circuits.AddPeer(peer));
        var echo = Intercepted();

        Assert.Equal("hello", await CallAsync(echo, Kind.ServerStreaming));
        Assert.Equal("hello", await CallAsync(echo, Kind.Duplex));

        Assert.Contains("max-peers", Assert.Single(Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_call_on_a_disposed_channel_throws_at_once_and_is_no_failure()
    {
        var echo = Intercepted();
        _channels[0].Dispose();

        Assert.Throws<ObjectDisposedException>(() => echo.OnceAsync(new()));

        Assert.Equal((0, 0), Counts);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_client_from_the_factory_counts_a_call_once_although_it_has_the_handler_too(Kind kind)
    {
        var services = new ServiceCollection()
            .AddSingleton(System)
            .ConfigureHttpClientDefaults(all => all.AddPeerCircuitHandler());
        services.AddGrpcClient<Echo.EchoClient>(client => client.Address = Server.Address)
            .ConfigurePrimaryHttpMessageHandler(() => new SocketsHttpHandler { UseProxy = false })
            .AddPeerCircuitInterceptor(Server.Peer);
        await using var provider = services.BuildServiceProvider();
        var echo = provider.GetRequiredService<Echo.EchoClient>();

        Assert.Equal("hello", await HoldAsync(echo, kind, 5, options: new(deadline: Distant)));
        await CallAsync(echo, kind, "Unavailable");

        Assert.Equal((1, 1), Counts);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_dead_connection_and_the_peers_own_Unavailable_earn_early_probes(Kind kind)
    {
        using var dead = new DeadPort();
        for (var i = 0; i < 2; i++)
            await CallAsync(Intercepted(dead.Address), kind);
        await Await.ThatAsync(() => Stats.State == CircuitState.Open, "the circuit opens");
        Pass(0.25);

        Assert.Equal("Unavailable", await CallAsync(Intercepted(), kind, "Unavailable"));
        await Await.ThatAsync(() => Stats.State == CircuitState.Open, "the circuit opens again");
        Assert.Equal("Unavailable CircuitOpenException", await CallAsync(Intercepted(), kind));
        Pass(0.5);

        Assert.Equal("hello", await CallAsync(Intercepted(), kind));
    }

    [Fact]
    public void A_refused_call_whose_headers_nobody_awaits_leaves_no_unobserved_task()
    {
        var unobserved = 0;
        Circuits.ForceOpen("unobserved");
        var echo = new Echo.EchoClient(Channel().Intercept(new PeerCircuitInterceptor(Circuits, "unobserved")));
        TaskScheduler.UnobservedTaskException += Count;

        var failed = Enumerable.Range(0, 10).Count(_ => echo.OnceAsync(new()).ResponseHeadersAsync.IsFaulted);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        TaskScheduler.UnobservedTaskException -= Count;

        Assert.Equal((10, 0), (failed, unobserved));

        void Count(object? sender, UnobservedTaskExceptionEventArgs e) =>
            unobserved += e.Exception.InnerException!.Message.Contains("unobserved", StringComparison.Ordinal) ? 1 : 0;
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_call_that_waits_for_ready_is_refused_only_by_a_circuit_that_is_held_open(Kind kind)
    {
        var waits = new CallOptions().WithWaitForReady();
        Circuits.RecordFailure(Server.Peer);
        Circuits.RecordFailure(Server.Peer);
        Assert.Equal(("hello", CircuitState.Open), (await CallAsync(Intercepted(), kind, options: waits), Stats.State));

        Circuits.ForceOpen(Server.Peer);

        Assert.Equal("Unavailable CircuitOpenException", await CallAsync(Intercepted(), kind, options: waits));
    }

    [Theory]
    [InlineData(29, "hello")]
    [InlineData(31, "DeadlineExceeded CircuitTimeoutException")]
    public async Task A_call_that_waits_for_ready_without_a_deadline_gets_the_longest_timeout(
        int seconds, string end) =>
        Assert.Equal(
            end, await HoldAsync(Intercepted(), Kind.Unary, seconds, options: new CallOptions().WithWaitForReady()));

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task IsFailure_judges_the_statuses_of_the_peer(Kind kind)
    {
        var options =
            new PeerCircuitInterceptorOptions { IsFailure = status => status.StatusCode == StatusCode.Internal };
        var echo = new Echo.EchoClient(Channel().Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer, options)));

        await CallAsync(echo, kind, "Unavailable");
        Assert.Equal((1, 0), Counts);
        await CallAsync(echo, kind, "Internal");
        Assert.Equal((1, 1), Counts);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Calls_that_wait_for_ready_take_the_early_probe_and_close_the_circuit(Kind kind)
    {
        using var dead = new DeadPort();
        for (var i = 0; i < 2; i++)
            await CallAsync(Intercepted(dead.Address), Kind.Unary);
        Pass(0.25);

        for (var i = 0; i < 2; i++)
            await CallAsync(Intercepted(), kind, options: new CallOptions().WithWaitForReady());

        Assert.Equal((1, CircuitState.Closed), (Stats.Trips, Stats.State));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Calls_pass_after_the_actor_system_has_stopped(Kind kind)
    {
        var echo = Intercepted();

        await System.Terminate();

        Assert.Equal("hello", await CallAsync(echo, kind));
    }

    public void Dispose() => _channels.ForEach(channel => channel.Dispose());

    private protected override Task<Server> StartServerAsync() => StartAsync();

    private static string PathOf(Kind kind) =>
        "/Echo/" + kind switch
        {
            Kind.ServerStreaming => "Watch",
            Kind.ClientStreaming => "Upload",
            Kind.Duplex => "Chat",
            _ => "Once"
        };

    // Returns the answer, or the status with the type of the library's exception.
    private static async Task<string> CallAsync(
        Echo.EchoClient echo, Kind kind, string text = "hello", CallOptions options = default)
    {
        try
        {
            return (await AnswerAsync(echo, kind, new() { Text = text }, options)).Text;
        }
        catch (RpcException e)
        {
            var own = e.Status.DebugException is CircuitOpenException or CircuitTimeoutException
                ? e.Status.DebugException
                : null;
            return $"{e.StatusCode} {own?.GetType().Name}".TrimEnd();
        }
    }

    private static async Task<Word> AnswerAsync(Echo.EchoClient echo, Kind kind, Word word, CallOptions options)
    {
        switch (kind)
        {
            case Kind.Blocking:
                return await Task.Factory.StartNew(
                    () => echo.Once(word, options), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            case Kind.Unary:
                return await echo.OnceAsync(word, options);
            case Kind.ServerStreaming:
                using (var watch = echo.Watch(word, options))
                    return await watch.ResponseStream.ReadAllAsync().SingleAsync();
            case Kind.ClientStreaming:
                using (var upload = echo.Upload(options))
                {
                    await WriteAsync(upload.RequestStream, word);
                    return await upload;
                }
            default:
                using (var chat = echo.Chat(options))
                {
                    await WriteAsync(chat.RequestStream, word);
                    return await chat.ResponseStream.ReadAllAsync().SingleAsync();
                }
        }
    }

    private static async Task WriteAsync(IClientStreamWriter<Word> requests, Word word)
    {
        await requests.WriteAsync(word);
        await requests.CompleteAsync();
    }

    private async Task<string> HoldAsync(
        Echo.EchoClient echo, Kind kind, double seconds, string text = "hello", CallOptions options = default)
    {
        var (ready, before) = (new TaskCompletionSource(), Server.Count(PathOf(kind)));
        _service.Ready = ready.Task;
        var call = CallAsync(echo, kind, text, options);
        await Server.ReceivesAsync(PathOf(kind), before + 1);
        Pass(seconds);
        ready.SetResult();
        return await call;
    }

    private Task<Server> StartAsync(int port = 0) =>
        Server.StartAsync(
            app => app.MapGrpcService<EchoService>(),
            s => s.AddSingleton(_service).AddGrpc(),
            HttpProtocols.Http2,
            port);

    private GrpcChannel Channel(Uri? address = null)
    {
        var backoff = TimeSpan.FromMilliseconds(10);
        _channels.Add(GrpcChannel.ForAddress(address ?? Server.Address, new()
        {
            HttpHandler = new SocketsHttpHandler { UseProxy = false },
            DisposeHttpClient = true,
            UnsafeUseInsecureChannelCallCredentials = true,
            InitialReconnectBackoff = backoff,
            MaxReconnectBackoff = backoff,
        }));
        return _channels[^1];
    }

    // The peer has the same name at any address, so that Stats describes it.
    private Echo.EchoClient Intercepted(Uri? address = null) =>
        new(Channel(address).Intercept(new PeerCircuitInterceptor(Circuits, Server.Peer)));

    // A call under a retry policy, during its back-off: its write has failed, and it has no status yet. A real channel
    // is in that state only if the write wins a race with the first attempt.
    private sealed class BetweenAttempts : Interceptor
    {
        public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
            ClientInterceptorContext<TRequest, TResponse> context,
            AsyncDuplexStreamingCallContinuation<TRequest, TResponse> continuation)
        {
            var call = continuation(context);
            return new(
                new FailingWriter<TRequest>(),
                call.ResponseStream,
                call.ResponseHeadersAsync,
                call.GetStatus,
                call.GetTrailers,
                call.Dispose);
        }
    }

    private sealed class FailingWriter<T> : IClientStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) =>
            Task.FromException(new RpcException(new(StatusCode.Unavailable, "no connection")));

        public Task CompleteAsync() => Task.CompletedTask;
    }
}
