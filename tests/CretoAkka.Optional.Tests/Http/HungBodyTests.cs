using System.IO.Pipelines;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Threading.Channels;
using CretoAkka.Core.Circuits;

namespace CretoAkka.Http.Tests;

/// <summary>A peer sends its headers and the start of a JSON array, and then only what the test adds.</summary>
[Trait("Rule", "outcomes")]
public sealed class HungBodyTests : HttpTest
{
    internal static readonly JsonSerializerOptions Json =
        new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() };

    private readonly Channel<bool> _waits = Channel.CreateUnbounded<bool>();
    private PipeWriter _body = null!;

    public enum Reader { Response, Text, Bytes, Json, JsonValue, JsonDocument, JsonSequence, Stream, Proxy }

    [Theory]
    [InlineData(Reader.Response, false)]
    [InlineData(Reader.Text, false)]
    [InlineData(Reader.Bytes, false)]
    [InlineData(Reader.Json, false)]
    [InlineData(Reader.JsonValue, false)]
    [InlineData(Reader.JsonDocument, false)]
    [InlineData(Reader.Json, true)]
    [InlineData(Reader.Stream, true)]
    public async Task Bodies_that_hang_open_the_circuit_each_time_until_they_are_whole(Reader reader, bool hasLength)
    {
        using var client = Client(hasLength);
        for (var trips = 1; trips <= 2; trips++)
        {
            await GiveUpAsync(client, reader, silence: 1);
            await GiveUpAsync(client, reader, silence: 1);
            Assert.Equal((CircuitState.Open, trips, FailureCause.Timeout), (Stats.State, Stats.Trips, Cause));

            Pass(1);
            await CompleteAsync(client, reader);
            await CompleteAsync(client, reader);
            Assert.Equal(CircuitState.Closed, Stats.State);
        }
    }

    [Theory]
    [InlineData(Reader.Text)]
    [InlineData(Reader.Json)]
    public async Task Bodies_that_hang_after_some_seconds_of_progress_open_the_circuit(Reader reader)
    {
        using var client = Client();

        await GiveUpAsync(client, reader, silence: 1, progress: 3);
        await GiveUpAsync(client, reader, silence: 1, progress: 3);

        Assert.Equal(CircuitState.Open, Stats.State);
    }

    [Fact]
    public async Task A_body_that_gets_further_than_the_one_before_ends_the_run_and_then_counts_if_it_hangs()
    {
        using var client = Client();

        await GiveUpAsync(client, Reader.Text, silence: 1, progress: 2);
        await GiveUpAsync(client, Reader.Text, silence: 1, progress: 3);

        Assert.Equal((CircuitState.Closed, 2, 2), (Stats.State, Stats.Successes, Stats.Failures));
    }

    [Theory]
    [InlineData(Reader.Stream, false, "application/json", 60)]
    [InlineData(Reader.Proxy, false, "application/json", 60)]
    [InlineData(Reader.JsonSequence, false, "application/json", 60)]
    [InlineData(Reader.Text, false, "text/event-stream", 60)]
    [InlineData(Reader.Text, true, "application/json", 0.9)]
    [InlineData(Reader.Json, false, "application/json", 0.9)]
    public async Task A_quiet_stream_and_a_download_that_still_trickles_are_healthy(
        Reader reader, bool hasLength, string type, double silence)
    {
        using var client = Client(hasLength, type);

        await GiveUpAsync(client, reader, silence);
        await GiveUpAsync(client, reader, silence, progress: 5);

        Assert.Equal((2, 0), (Stats.Successes, Stats.Failures));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_declared_long_poll_is_healthy_and_so_is_every_body_if_cancellations_do_not_count(bool isPoll)
    {
        using var client = Client(options: isPoll
            ? new() { TimeoutOf = _ => Timeout.InfiniteTimeSpan }
            : new() { CancellationFailsAfter = null });

        await GiveUpAsync(client, Reader.Text, silence: 60);

        Assert.Equal(0, Stats.Failures);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public async Task Disposing_of_a_silent_body_counts_only_if_its_reader_is_waiting(bool isWaiting, int failures)
    {
        using var client = Client(hasLength: true);
        var response = await client.GetAsync("/", HttpCompletionOption.ResponseHeadersRead);
        var body = await response.Content.ReadAsStreamAsync();
        await body.ReadExactlyAsync(new byte[1]);
        _ = isWaiting ? body.CopyToAsync(Stream.Null) : Task.CompletedTask;
        Pass(1);

        response.Dispose();

        Assert.Equal(failures, Stats.Failures);
    }

    private FailureCause? Cause => Circuits.Find(Server.Peer)!.Circuit.LastFailure;

    private static async Task ReadAsync(HttpClient client, Reader reader, CancellationToken token)
    {
        var whole = reader switch
        {
            Reader.Response => client.GetAsync("/", token),
            Reader.Text => client.GetStringAsync("/", token),
            Reader.Bytes => client.GetByteArrayAsync("/", token),
            Reader.Json => client.GetFromJsonAsync<int[]>("/", Json, token),
            Reader.JsonSequence =>
                client.GetFromJsonAsAsyncEnumerable<int>("/", Json, token).CountAsync(token).AsTask(),
            _ => (Task?)null,
        };
        using var response = whole is null
            ? await client.GetAsync("/", HttpCompletionOption.ResponseHeadersRead, token)
            : null;
        await (whole ?? reader switch
        {
            Reader.JsonValue => response!.Content.ReadFromJsonAsync<int[]>(Json, token),
            Reader.JsonDocument => JsonDocument.ParseAsync(await OpenAsync(), default, token),
            Reader.Stream => (await OpenAsync()).CopyToAsync(Stream.Null, token),
            _ => response!.Content.CopyToAsync(new MemoryStream(), token),
        });

        Task<Stream> OpenAsync() => response!.Content.ReadAsStreamAsync(token);
    }

    private async Task GiveUpAsync(HttpClient client, Reader reader, double silence, int progress = 0)
    {
        using var caller = new CancellationTokenSource();
        var reading = ReadAsync(client, reader, caller.Token);
        await WaitsAsync();
        for (var step = 0; step < 2 * progress; step++)
        {
            Pass(0.5);
            await _body.WriteAsync("1,"u8.ToArray());
            await WaitsAsync();
        }
        Pass(silence);
        Assert.False(reading.IsCompleted);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
    }

    private async Task CompleteAsync(HttpClient client, Reader reader)
    {
        var reading = ReadAsync(client, reader, default);
        await WaitsAsync();
        await _body.WriteAsync("1]"u8.ToArray());
        await WaitsAsync();
        await _body.CompleteAsync();
        await reading;
    }

    private Task<bool> WaitsAsync() => _waits.Reader.ReadAsync().AsTask().WaitAsync(Await.Limit);

    private HttpClient Client(
        bool hasLength = false, string type = "application/json", PeerCircuitHandlerOptions? options = null)
    {
        var peer = new FuncHandler(async (_, _) =>
        {
            var pipe = new Pipe();
            await (_body = pipe.Writer).WriteAsync("[1,"u8.ToArray());
            var content = new StreamContent(new Connection(pipe.Reader.AsStream(), _waits.Writer));
            (content.Headers.ContentLength, content.Headers.ContentType) = (hasLength ? 100 : null, new(type));
            return new() { Content = content };
        });
        return new(new PeerCircuitHandler(Circuits, options) { InnerHandler = peer }) { BaseAddress = Server.Address };
    }

    // Reports each read that has to wait, so that the test moves the clock only during a silence.
    private sealed class Connection(Stream inner, ChannelWriter<bool> waits) : MemoryStream
    {
        public override bool CanSeek => false;

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var read = inner.ReadAsync(buffer, cancellationToken);
            if (!read.IsCompleted)
                waits.TryWrite(true);
            return read;
        }
    }
}
