using System.IO.Compression;
using System.IO.Pipelines;
using System.Net;
using CretoAkka.Core.Circuits;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Http.Logging;

namespace CretoAkka.Http.Tests;

/// <summary>A gateway passes its users' uploads on. A request may take 2 s.</summary>
[Trait("Rule", "outcomes")]
public abstract class UploadTests(int version) : BodyTest(version)
{
    private readonly TaskCompletionSource _hasBody = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<int> _status = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public enum Body { Stream, Form, Compressed, Custom }

    public static IEnumerable<object[]> Stalls =>
        from body in Enum.GetValues<Body>()
        from seconds in (double[])[1.5, 2.1]
        select new object[] { body, seconds };

    [Theory]
    [MemberData(nameof(Stalls))]
    public async Task An_upload_that_stalls_until_it_is_cancelled_or_times_out_is_neutral(Body body, double seconds)
    {
        await using var services = Services(_ => { });
        using var client = Client(services.GetRequiredService<IHttpMessageHandlerFactory>().CreateHandler("peers"));
        using var caller = new CancellationTokenSource();
        var source = new Source();
        var upload = client.PostAsync("/echo", Create(body, source), caller.Token);
        await source.IsWaiting;

        Pass(seconds);
        await caller.CancelAsync();

        Assert.NotNull(await Record.ExceptionAsync(() => upload));
        Assert.Equal((0, 1), (Stats.Failures, Stats.Neutral));
    }

    [Theory]
    [InlineData(0.9, 1)]
    [InlineData(1.2, 0)]
    public async Task A_timeout_counts_if_the_peer_has_had_at_least_half_of_the_time(double stall, int failures)
    {
        Pass(100);
        using var client = Client(Handler());
        var source = new Source();
        var upload = client.PostAsync("/hold", new StreamContent(source));
        await source.IsWaiting;
        Pass(stall);
        source.End();
        await _hasBody.Task.WaitAsync(Await.Limit);

        Pass(2.1 - stall);

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.Equal(failures, Stats.Failures);
    }

    [Fact]
    public async Task A_peer_that_takes_no_more_of_an_upload_is_to_blame()
    {
        using var client = Client(new PeerCircuitHandler(Circuits) { InnerHandler = new BlockedNetwork() });
        var upload = client.PostAsync("/echo", new StreamContent(new MemoryStream(new byte[10])));

        Pass(2.1);

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.Equal(1, Stats.Failures);
    }

    [Fact]
    public async Task Stalled_uploads_of_a_kind_that_is_usually_fast_are_not_overdue()
    {
        using var client = Client(Handler(new() { KindOf = _ => "upload" }));
        for (var i = 0; i < 20; i++)
            await client.PostAsync("/echo", new StringContent("quick"));
        Pass(0.2);
        Source[] sources = [new(), new()];
        var uploads = Array.ConvertAll(sources, source => client.PostAsync("/echo", new StreamContent(source)));
        await Task.WhenAll(sources.Select(source => source.IsWaiting));

        Pass(1.5);

        Assert.Equal(CircuitState.Closed, Stats.State);
        Array.ForEach(sources, source => source.End());
        Assert.All(await Task.WhenAll(uploads), response => Assert.True(response.IsSuccessStatusCode));
    }

    [Theory]
    [InlineData(408, 1.5, 0)]
    [InlineData(408, 0, 1)]
    [InlineData(500, 1.5, 1)]
    [InlineData(0, 1.5, 0)] // The peer ends the connection.
    [InlineData(0, 0, 1)]
    public async Task A_peer_may_give_up_on_a_stalled_upload(int status, double stall, int failures)
    {
        using var client = Client(Handler());
        var source = new Source();
        var upload = client.PostAsync("/hold", new StreamContent(source));
        await source.IsWaiting;
        Pass(stall);
        source.End();

        _status.SetResult(status);

        await Record.ExceptionAsync(() => upload);
        Assert.Equal((failures, 1), (Stats.Failures, Outcomes));
    }

    [Theory]
    [InlineData(Body.Stream)]
    [InlineData(Body.Form)]
    [InlineData(Body.Custom)]
    public async Task The_peer_gets_the_same_request_as_without_the_handler_also_in_a_retry(Body body)
    {
        List<string> seen = [];
        var sockets = new SocketsHttpHandler { UseProxy = false };
        foreach (var handler in new HttpMessageHandler[] { sockets, Handler() })
        {
            var retry = Retrying();
            retry.InnerHandler = handler;
            using var client = Client(retry);
            var content = Create(body, new MemoryStream("bytes"u8.ToArray()));
            using var response = await client.PostAsync("/echo", content);
            seen.Add(await response.Content.ReadAsStringAsync());
            Assert.IsAssignableFrom(content.GetType(), response.RequestMessage!.Content);
        }

        Assert.Contains("bytes", seen[0], StringComparison.Ordinal);
        Assert.Equal(seen[0], seen[1]);
    }

    [Theory]
    [InlineData(Body.Stream)]
    [InlineData(Body.Form)]
    [InlineData(Body.Custom)]
    public async Task A_later_handler_sees_the_type_of_a_body_and_may_buffer_it_for_a_retry(Body body)
    {
        var source = new Source();
        source.End();
        var content = Create(body, source);
        var signer = new FuncHandler(async (request, send) =>
        {
            Assert.IsAssignableFrom(content.GetType(), request.Content);
            await request.Content!.LoadIntoBufferAsync();
            return await send();
        });
        signer.InnerHandler = new SocketsHttpHandler { UseProxy = false };
        var retry = Retrying();
        retry.InnerHandler = new PeerCircuitHandler(Circuits) { InnerHandler = signer };
        using var client = Client(retry);

        using var response = await client.PostAsync("/echo", content);

        Assert.Contains("bytes", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Body.Stream)]
    [InlineData(Body.Form)]
    [InlineData(Body.Compressed)]
    [InlineData(Body.Custom)]
    public async Task A_logger_may_read_a_body_that_a_handler_then_retries(Body body)
    {
        var (source, logger) = (new Source(), new BodyLogger());
        source.End();
        await using var services = Services(_ => { }, more => more.AddHttpClient("peers").AddLogger(_ => logger)
            .AddHttpMessageHandler(Retrying));
        using var client = Client(services.GetRequiredService<IHttpMessageHandlerFactory>().CreateHandler("peers"));
        var content = Create(body, source);

        using var response = await client.PostAsync("/echo", content);

        Assert.Equal((2, 2), (Server.Count("/echo"), logger.Bodies.Count));
        Assert.NotEmpty(logger.Bodies[0]);
        Assert.Equal(logger.Bodies[0], logger.Bodies[1]);
        Assert.IsAssignableFrom(content.GetType(), response.RequestMessage!.Content);
    }

    [Fact]
    public async Task A_retry_does_not_inherit_the_time_for_which_the_first_attempt_waited_for_its_body()
    {
        var retry = Retrying();
        retry.InnerHandler = Handler();
        using var client = Client(retry);
        var source = new Source { IsSeekable = true };
        Server.Hangs = true;
        var upload = client.PostAsync("/echo", new StreamContent(source));
        await source.IsWaiting;
        Pass(1.8);
        source.End();
        await Server.ReceivesAsync("/echo");

        Pass(0.3);
        await Server.ReceivesAsync("/echo", times: 2);
        Pass(2.1);

        await Assert.ThrowsAsync<HttpRequestException>(() => upload);
        Assert.Equal((1, 1), (Stats.Neutral, Stats.Failures));
    }

    [Theory]
    [InlineData("copies")]
    [InlineData("reads")]
    [InlineData("reads later")]
    public async Task A_later_handler_may_read_a_stream_in_any_way_and_the_request_disposes_it(string way)
    {
        var source = new Source();
        source.End();
        using var copy = new MemoryStream();
        var reader = new FuncHandler(async (request, _) =>
        {
            var content = request.Content!;
            if (way == "copies")
                content.CopyTo(copy, null, default);
            else
                await (way == "reads" ? content.ReadAsStream() : await content.ReadAsStreamAsync()).CopyToAsync(copy);
            return new();
        });
        using var client = Client(new PeerCircuitHandler(Circuits) { InnerHandler = reader });

        using (var request = new HttpRequestMessage(HttpMethod.Post, "/") { Content = new StreamContent(source) })
            await client.SendAsync(request);

        Assert.Equal((5, true), (copy.Length, source.IsDisposed));
    }

    protected override void Map(WebApplication app)
    {
        app.Use((context, next) =>
        {
            context.Features.Get<IHttpMinRequestBodyDataRateFeature>()!.MinDataRate = null;
            return next(context);
        });
        app.MapPost("/echo", async (HttpRequest request) =>
            $"{request.ContentType} {request.ContentLength} {await new StreamReader(request.Body).ReadToEndAsync()}");
        app.MapPost("/hold", async (HttpContext context) =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null);
            _hasBody.SetResult();
            if (await _status.Task.WaitAsync(context.RequestAborted) is > 0 and var status)
                context.Response.StatusCode = status;
            else
                context.Abort();
        });
        app.MapPost("/duplex", async (HttpContext context) =>
        {
            await context.Response.Body.FlushAsync();
            _ = _status.Task.ContinueWith(_ => context.Abort(), TaskScheduler.Default);
            await context.Request.Body.CopyToAsync(context.Response.Body);
        });
    }

    private static FuncHandler Retrying() => new(async (_, send) =>
    {
        await Record.ExceptionAsync(async () => (await send()).Dispose());
        return await send();
    });

    private static HttpContent Create(Body body, Stream source) => body switch
    {
        Body.Stream => new StreamContent(source) { Headers = { ContentType = new("image/png") } },
        Body.Form => new MultipartFormDataContent("boundary") { { new StreamContent(source), "file" } },
        Body.Compressed => new GZipCompressedContent(new StreamContent(source)),
        _ => new CustomContent(source),
    };

    public sealed class OverHttp1() : UploadTests(1);

    public sealed class OverHttp2() : UploadTests(2)
    {
        [Theory]
        [InlineData(Body.Custom, true)]
        [InlineData(Body.Stream, false)]
        [InlineData(Body.Form, false)]
        [InlineData(Body.Compressed, false)]
        public async Task Only_a_custom_body_is_duplex_as_without_the_handler(Body body, bool isDuplex)
        {
            using var client = Client(Handler());
            var source = new Source();
            using var request = new HttpRequestMessage(HttpMethod.Post, "/duplex")
            {
                Content = Create(body, source), Version = new(2, 0), VersionPolicy = client.DefaultVersionPolicy,
            };
            var sent = client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            await source.IsWaiting;

            // The connection keeps the order of the headers, and the second answer gives the first time to arrive.
            await client.GetAsync("/health");
            await (isDuplex ? sent : client.GetAsync("/health")).WaitAsync(Await.Limit);
            Assert.Equal(isDuplex, sent.IsCompleted);

            source.End();
            var echo = await (await sent).Content.ReadAsStreamAsync();
            using var reader = new StreamReader(
                body == Body.Compressed ? new GZipStream(echo, CompressionMode.Decompress) : echo);
            Assert.Contains("bytes", await reader.ReadToEndAsync(), StringComparison.Ordinal);
        }

        [Theory]
        [InlineData(typeof(IOException), 0)]
        [InlineData(typeof(OperationCanceledException), 0)]
        [InlineData(null, 1)]
        public async Task A_duplex_call_that_breaks_off_is_a_failure_unless_its_own_body_broke(Type? own, int failures)
        {
            using var client = Client(Handler());
            var source = new Source();
            using var request = new HttpRequestMessage(HttpMethod.Post, "/duplex")
            {
                Content = new CustomContent(source), Version = new(2, 0), VersionPolicy = client.DefaultVersionPolicy,
            };
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            var text = response.Content.ReadAsStringAsync();

            if (own is not null)
                source.Break((Exception)Activator.CreateInstance(own)!);
            else
                _status.SetResult(0);

            await Assert.ThrowsAsync<HttpRequestException>(() => text);
            Assert.Equal(failures, Stats.Failures);
        }
    }

    // The body of a user, who has sent a few bytes.
    private sealed class Source : Stream
    {
        private readonly TaskCompletionSource _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly MemoryStream _bytes = new("bytes"u8.ToArray());

        public Task IsWaiting => _waiting.Task.WaitAsync(Await.Limit);

        public bool IsDisposed { get; private set; }

        public override bool CanRead => true;

        public bool IsSeekable { get; init; }

        public override bool CanSeek => IsSeekable;

        public override bool CanWrite => false;

        public override long Length => IsSeekable ? _bytes.Length : throw new NotSupportedException();

        public override long Position { get => _bytes.Position; set => _bytes.Position = value; }

        public void End() => _ended.SetResult();

        public void Break(Exception error) => _ended.SetException(error);

        public override async ValueTask<int> ReadAsync(
            Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Position < _bytes.Length)
                return await _bytes.ReadAsync(buffer, cancellationToken);
            _waiting.TrySetResult();
            await _ended.Task.WaitAsync(cancellationToken);
            return 0;
        }

        public override int Read(byte[] buffer, int offset, int count) => _bytes.Read(buffer, offset, count);

        public override void Flush() => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            IsDisposed = true;
            base.Dispose(disposing);
        }
    }

    private sealed class BodyLogger : IHttpClientAsyncLogger
    {
        public List<byte[]> Bodies { get; } = [];

        public async ValueTask<object?> LogRequestStartAsync(
            HttpRequestMessage request, CancellationToken cancellationToken = default)
        {
            Bodies.Add(await request.Content!.ReadAsByteArrayAsync(cancellationToken));
            return null;
        }

        public ValueTask LogRequestStopAsync(
            object? context, HttpRequestMessage request, HttpResponseMessage response, TimeSpan elapsed,
            CancellationToken cancellationToken = default) => default;

        public ValueTask LogRequestFailedAsync(
            object? context, HttpRequestMessage request, HttpResponseMessage? response, Exception exception,
            TimeSpan elapsed, CancellationToken cancellationToken = default) => default;

        public object? LogRequestStart(HttpRequestMessage request) => throw new NotSupportedException();

        public void LogRequestStop(
            object? context, HttpRequestMessage request, HttpResponseMessage response, TimeSpan elapsed) =>
            throw new NotSupportedException();

        public void LogRequestFailed(
            object? context, HttpRequestMessage request, HttpResponseMessage? response, Exception exception,
            TimeSpan elapsed) => throw new NotSupportedException();
    }

    private sealed class CustomContent(Stream source) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
            SerializeToStreamAsync(stream, context, default);

        protected override async Task SerializeToStreamAsync(
            Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            if (source.CanSeek)
                source.Position = 0;
            await stream.FlushAsync(cancellationToken);
            await source.CopyToAsync(stream, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }

    // A connection whose buffer is full.
    private sealed class BlockedNetwork : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var connection = new Pipe(new(pauseWriterThreshold: 1, resumeWriterThreshold: 1)).Writer.AsStream();
            await request.Content!.CopyToAsync(connection, cancellationToken);
            return new();
        }
    }
}
