using System.IO.Pipelines;
using System.Text.Json;
using System.Threading.Channels;
using CretoAkka.Calls;
using CretoAkka.Core.Circuits;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace CretoAkka.Http.Tests;

/// <summary>The server sends the first half of a body, and then does what the test says.</summary>
[Trait("Rule", "outcomes")]
public abstract class DownloadTests(int version) : BodyTest(version)
{
    private const string Sized = "/body?length=8", Chunked = "/body", Events = "/body?type=text/event-stream";

    private readonly Channel<bool> _cuts = Channel.CreateUnbounded<bool>();
    private readonly TaskCompletionSource _aborted = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public enum Reader { Stream, BlockingStream, Buffer, BlockingCopy }

    public static IEnumerable<object[]> Readers =>
        from reader in Enum.GetValues<Reader>()
        from path in new[] { Sized, Chunked }
        select new object[] { reader, path };

    [Theory]
    [MemberData(nameof(Readers))]
    public async Task Bodies_that_are_cut_off_open_the_circuit_until_they_are_whole_again(Reader reader, string path)
    {
        using var plain = Client(new SocketsHttpHandler { UseProxy = false });
        using var client = Client(Handler());
        var (broken, whole) = (await GetAsync(plain, path, true, reader), await GetAsync(plain, path, false, reader));

        Assert.Equal(broken, await GetAsync(client, path, isCut: true, reader));
        Assert.Equal(broken, await GetAsync(client, path, isCut: true, reader));
        Assert.Equal((CircuitState.Open, 2), (Stats.State, Stats.Failures));

        Pass(0.3);
        await GetAsync(client, path, isCut: true, reader);
        Assert.Equal(CircuitState.Open, Stats.State);

        Pass(0.6);
        Assert.Equal(whole, await GetAsync(client, path, isCut: false, reader));
        Assert.Equal(whole, await GetAsync(client, path, isCut: false, reader));
        Assert.Equal(CircuitState.Closed, Stats.State);
    }

    [Fact]
    public async Task A_whole_body_ends_a_run_of_failures_and_the_next_counts_once()
    {
        using var client = Client(Handler());
        for (var i = 0; i < 3; i++)
        {
            await GetAsync(client, Sized, isCut: true);
            await GetAsync(client, Sized, isCut: false);
        }
        var before = Outcomes;

        await GetAsync(client, Sized, isCut: false);

        Assert.Equal((0, 3, before + 1), (Stats.Trips, Stats.Failures, Outcomes));
    }

    [Fact]
    public async Task A_body_that_began_before_a_failure_ends_the_run_too()
    {
        using var client = Client(Handler());
        List<HttpResponseMessage> responses = [];
        for (var i = 0; i < 3; i++)
            responses.Add(await OpenAsync(client, Sized));

        foreach (var (response, isCut) in responses.Zip([true, false, true]))
        {
            _cuts.Writer.TryWrite(isCut);
            await ReadAsync(response, Reader.Buffer);
        }

        Assert.Equal((0, 2), (Stats.Trips, Stats.Failures));
    }

    [Theory]
    [InlineData(Events, 0, 0)]
    [InlineData("/body?type=application/grpc", 0, 0)]
    [InlineData(Sized, 0.9, 1)]
    [InlineData(Sized, 1, 0)]
    [InlineData(Chunked, 0.9, 1)]
    [InlineData(Chunked, 1, 0)]
    public async Task Event_streams_and_downloads_that_have_run_for_a_second_may_be_cut_off(
        string path, double seconds, int failures)
    {
        using var client = Client(Handler());
        var response = await OpenAsync(client, path);

        Pass(seconds);
        _cuts.Writer.TryWrite(true);
        await ReadAsync(response, Reader.Stream);

        Assert.Equal((1, failures), (Stats.Successes, Stats.Failures));
    }

    [Theory]
    [InlineData(Sized, 1)]
    [InlineData(Chunked, 0)]
    public async Task A_body_that_stalls_and_is_cut_off_later_fails_only_if_its_length_is_known(
        string path, int failures)
    {
        using var client = Client(Handler());
        using var response = await OpenAsync(client, path);
        var body = await response.Content.ReadAsStreamAsync();
        await body.ReadExactlyAsync(new byte[4]);
        var reading = body.ReadAsync(new byte[4]).AsTask();

        Pass(60);
        _cuts.Writer.TryWrite(true);

        await Assert.ThrowsAnyAsync<IOException>(() => reading);
        Assert.Equal(failures, Stats.Failures);
    }

    [Theory]
    [InlineData(Sized, false, 1)]
    [InlineData(Chunked, false, 0)]
    [InlineData(Chunked, true, 1)]
    public async Task A_body_that_is_given_up_after_a_silence_fails_if_its_end_was_awaited(
        string path, bool isJson, int failures)
    {
        using var client = Client(Handler());
        using var caller = new CancellationTokenSource();
        using (var response = await OpenAsync(client, path))
        {
            var body = await response.Content.ReadAsStreamAsync();
            await body.ReadExactlyAsync(new byte[4]);
            var reading = isJson
                ? JsonSerializer.DeserializeAsync<int>(body, HungBodyTests.Json, caller.Token).AsTask()
                : body.CopyToAsync(Stream.Null, caller.Token);

            Pass(1);
            await caller.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        }

        Assert.Equal(failures, Stats.Failures);
    }

    [Fact]
    public async Task A_reader_that_gives_up_or_cannot_store_the_body_causes_no_failure()
    {
        using var client = Client(Handler());
        using HttpResponseMessage cancelled = await OpenAsync(client, Sized), lost = await OpenAsync(client, Sized);
        using var caller = new CancellationTokenSource();
        var fullDisk = new Pipe();
        await fullDisk.Reader.CompleteAsync(new IOException("The disk is full."));

        var reading = cancelled.Content.ReadAsStringAsync(caller.Token);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        await Assert.ThrowsAsync<HttpRequestException>(() => lost.Content.CopyToAsync(fullDisk.Writer.AsStream()));
        using var blocking = await OpenAsync(client, Sized);
        Assert.Throws<HttpRequestException>(() => blocking.Content.CopyTo(fullDisk.Writer.AsStream(), null, default));

        Assert.Equal((3, 3), (Stats.Successes, Outcomes));
    }

    [Theory]
    [InlineData("disposes the response")]
    [InlineData("disposes the stream")]
    [InlineData("asks only for the headers")]
    [InlineData("gets an empty body")]
    [InlineData("reads for long")]
    public async Task After_a_failure_a_caller_need_not_read_a_whole_body_to_end_the_run(string caller)
    {
        using var client = Client(Handler());
        await GetAsync(client, Sized, isCut: true);

        var response = caller == "asks only for the headers"
            ? await client.SendAsync(new(HttpMethod.Head, "/health")
            {
                Version = client.DefaultRequestVersion, VersionPolicy = client.DefaultVersionPolicy,
            })
            : await OpenAsync(client, caller == "gets an empty body" ? "/empty" : Sized);
        Pass(1);
        if (caller == "disposes the response")
            response.Dispose();
        else if (caller == "disposes the stream")
            await (await response.Content.ReadAsStreamAsync()).DisposeAsync();
        else if (caller == "reads for long")
            await (await response.Content.ReadAsStreamAsync()).ReadExactlyAsync(new byte[1]);

        Assert.Equal(2, Stats.Successes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Disposing_a_response_or_its_stream_ends_the_request_on_the_server(bool isStream)
    {
        var sockets = new SocketsHttpHandler { UseProxy = false, MaxResponseDrainSize = 0 };
        using var client = Client(new PeerCircuitHandler(Circuits) { InnerHandler = sockets });
        var response = await OpenAsync(client, Sized);

        (isStream ? await response.Content.ReadAsStreamAsync() : (IDisposable)response).Dispose();

        await _aborted.Task.WaitAsync(Await.Limit);
        GC.KeepAlive(response);
        Assert.Equal(0, Stats.Failures);
    }

    [Fact]
    public async Task After_a_failure_the_end_of_a_body_counts_at_once_and_an_empty_read_is_no_end()
    {
        using var client = Client(Handler());
        await GetAsync(client, Sized, isCut: true);
        using var response = await OpenAsync(client, Sized);
        var body = await response.Content.ReadAsStreamAsync();

        Assert.Equal((0, 1), (await body.ReadAsync(Memory<byte>.Empty), Stats.Successes));
        _cuts.Writer.TryWrite(false);
        await body.CopyToAsync(Stream.Null);

        Assert.Equal(2, Stats.Successes);
    }

    [Fact]
    public async Task A_body_that_is_cut_off_after_a_redirect_to_another_host_is_no_failure_of_the_peer()
    {
        using var client = Client(Handler());

        Assert.Equal("True False", await GetAsync(client, "/elsewhere", isCut: true));

        Assert.Equal((1, 0), (Stats.Successes, Stats.Failures));
    }

    [Fact]
    public async Task The_application_may_classify_a_body_that_is_cut_off()
    {
        using var client = Client(Handler(new() { ClassifyException = _ => Outcome.Neutral }));

        await GetAsync(client, Sized, isCut: true);

        Assert.Equal(0, Stats.Failures);
    }

    [Fact]
    public async Task A_body_that_a_later_handler_has_buffered_can_be_read_again_and_again()
    {
        var logger = new FuncHandler(async (_, send) =>
        {
            var response = await send();
            await response.Content.LoadIntoBufferAsync();
            return response;
        });
        logger.InnerHandler = new SocketsHttpHandler { UseProxy = false };
        using var client = Client(new PeerCircuitHandler(Circuits) { InnerHandler = logger });
        _cuts.Writer.TryWrite(false);

        using var response = await client.GetAsync(Chunked, HttpCompletionOption.ResponseHeadersRead);

        Assert.Equal(8, response.Content.Headers.ContentLength);
        var body = await response.Content.ReadAsStreamAsync();
        body.Position = body.Seek(-2, SeekOrigin.End) - 2;
        Assert.Equal((true, 8, "rest"), (body.CanSeek, body.Length, await new StreamReader(body).ReadToEndAsync()));
        Assert.Equal("halfrest", await response.Content.ReadAsStringAsync());
    }

    protected override void Map(WebApplication app)
    {
        app.MapGet("/empty", () => Results.Bytes([]));
        app.MapGet("/elsewhere", (HttpRequest from) => Results.Redirect($"http://localhost:{from.Host.Port}{Sized}"));
        app.MapGet("/body", async (HttpContext context, int? length, string? type) =>
        {
            (context.Response.ContentLength, context.Response.ContentType) = (length, type ?? "text/plain");
            context.RequestAborted.Register(() => _aborted.TrySetResult());
            var isCut = _cuts.Reader.ReadAsync(context.RequestAborted);
            await context.Response.WriteAsync("half");
            if (await isCut)
                context.Abort();
            else
                await context.Response.WriteAsync("rest");
        });
    }

    private static Task<HttpResponseMessage> OpenAsync(HttpClient client, string path) =>
        client.GetAsync(path, HttpCompletionOption.ResponseHeadersRead);

    // Returns the headers and the body, or the type of the exception.
    private static async Task<string> ReadAsync(HttpResponseMessage response, Reader reader)
    {
        using var owned = response;
        using var copy = new MemoryStream();
        var content = response.Content;
        var error = await Record.ExceptionAsync(() => reader switch
        {
            Reader.Stream => Task.Run(async () => await (await content.ReadAsStreamAsync()).CopyToAsync(copy)),
            Reader.BlockingStream => Task.Run(() => content.ReadAsStream().CopyTo(copy)),
            Reader.Buffer => Task.Run(async () => copy.Write(await content.ReadAsByteArrayAsync())),
            _ => Task.Run(() => content.CopyTo(copy, null, default)),
        });
        return error is null
            ? $"{content.Headers}{Convert.ToHexString(copy.ToArray())}"
            : $"{error is IOException} {error is HttpRequestException { InnerException: IOException }}";
    }

    private async Task<string> GetAsync(HttpClient client, string path, bool isCut, Reader reader = Reader.Stream)
    {
        var response = await OpenAsync(client, path);
        _cuts.Writer.TryWrite(isCut);
        return await ReadAsync(response, reader);
    }

    public sealed class OverHttp1() : DownloadTests(1);

    public sealed class OverHttp2() : DownloadTests(2);
}
