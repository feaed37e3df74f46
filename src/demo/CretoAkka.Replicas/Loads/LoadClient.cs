using System.Globalization;
using System.Text;
using System.Threading.Channels;
using CretoAkka.Pbft.Clients;
using CretoAkka.Pbft.Messages;
using CretoAkka.Pbft.Signing;
using CretoAkka.Pbft.Store;
using CretoAkka.Replicas.Http;
using CretoAkka.Replicas.Signing;
using CretoAkka.Simulation.Checks;

namespace CretoAkka.Replicas.Loads;

/// <summary>
/// A PBFT client. It signs a request, submits it to the primary, asks the backups for their replies, and accepts a
/// result that f + 1 replicas have signed. After each timeout it resubmits the request to all replicas, which execute
/// it only once. Every value that it writes is unique.
/// </summary>
internal sealed class LoadClient : IAsyncDisposable
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private readonly LoadTarget _target;
    private readonly LoadMeter _meter;
    private readonly ISigner _signer;
    private readonly ReplyCollector _collector;
    private readonly ReplyLane[] _lanes;
    private readonly Channel<(int Url, SignedMessage Reply)> _replies =
        Channel.CreateUnbounded<(int Url, SignedMessage Reply)>();
    private long _timestamp;
    private long _written;

    public LoadClient(LoadTarget target, LoadMeter meter, int number)
    {
        (_target, _meter) = (target, meter);
        _signer = target.Keys.SignerOf(ClientNames.Of(ClientNames.Outside).ElementAt(number));
        _collector = new ReplyCollector(target.Group, target.Keys, maxAwaited: 1);
        _lanes = [.. target.Urls.Select((_, url) => new ReplyLane(target, url, _replies.Writer))];
    }

    /// <summary>Runs random reads and writes, one at a time, until cancelled.</summary>
    /// <param name="keys">The keys to read and write.</param>
    /// <param name="begin">Stops the client from starting new operations.</param>
    /// <param name="end">Abandons the pending operation.</param>
    public async Task RunAsync(IReadOnlyList<string> keys, CancellationToken begin, CancellationToken end)
    {
        while (!begin.IsCancellationRequested && !end.IsCancellationRequested)
        {
            var key = keys[Random.Shared.Next(keys.Count)];
            await (Random.Shared.Next(2) == 0 ? ReadAsync(key, end) : WriteAsync(key, end));
        }
    }

    /// <summary>Abandons pending requests.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var lane in _lanes)
            await lane.DisposeAsync();
    }

    /// <summary>Reads a key.</summary>
    /// <returns>Whether it was answered.</returns>
    public Task<bool> ReadAsync(string key, CancellationToken end) =>
        RunAsync(new KeyValueOperation.Get(key), null, end);

    private Task<bool> WriteAsync(string key, CancellationToken end)
    {
        var value = string.Create(CultureInfo.InvariantCulture, $"{_signer.Id}/{++_written}");
        return RunAsync(new KeyValueOperation.Put(key, Bytes.Of(Encoding.UTF8.GetBytes(value))), value, end);
    }

    private async Task<bool> RunAsync(KeyValueOperation operation, string? written, CancellationToken end)
    {
        var begun = _meter.Now;
        _timestamp = Math.Max(_timestamp + 1, TimeProvider.System.GetUtcNow().UtcTicks);
        var request = SignedMessage.Sign(new Request(_signer.Id, _timestamp, operation.Encode()), _signer);
        _collector.TryAwait(_signer.Id, _timestamp);
        var result = await AnswerAsync(request, end);
        _collector.Forget(_signer.Id, _timestamp);
        TimeSpan? answered = result is null ? null : _meter.Now;
        var value = written ?? (result is { Status: KeyValueStatus.Found } read
            ? Encoding.UTF8.GetString(read.Value.Span)
            : null);
        _meter.Add(new Operation(operation.Key, written is not null, value, begun, answered));
        return answered is not null;
    }

    // Returns null if cancelled before a result is agreed.
    private async Task<KeyValueResult?> AnswerAsync(SignedMessage request, CancellationToken end)
    {
        for (var tries = 0; !end.IsCancellationRequested; tries++)
        {
            Ask(request, isRetry: tries > 0);
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(end);
            patience.CancelAfter(RetryInterval);
            try
            {
                while (true)
                {
                    var (url, reply) = await _replies.Reader.ReadAsync(patience.Token);
                    var outcome = _collector.Offer(reply);
                    if (outcome.Use is ReplyUse.Counted or ReplyUse.Completed)
                        _target.Met(url, reply.Signer);
                    if (outcome.Use != ReplyUse.Completed)
                        continue;
                    _target.Saw(outcome.View);
                    return KeyValueResult.TryDecode(outcome.Result.Span)
                        ?? throw new InvalidDataException("f + 1 replicas have signed a result that cannot be read.");
                }
            }
            catch (OperationCanceledException)
            {
                _meter.Retry();
            }
        }
        return null;
    }

    private void Ask(SignedMessage request, bool isRetry)
    {
        var primary = _target.PrimaryAt;
        var toAll = isRetry || !_lanes[primary].IsFree;
        for (var url = 0; url < _lanes.Length; url++)
        {
            // Skip a slow replica that still owes an earlier reply. If the others are not enough, the retry includes
            // it.
            if (isRetry || _lanes[url].IsFree)
                _lanes[url].Ask(request, submit: toAll || url == primary);
        }
    }
}

/// <summary>
/// One client's connection to one replica. At most one request is in flight, so a hung replica ties up only one
/// connection per client. Not thread-safe.
/// </summary>
/// <param name="target">The group.</param>
/// <param name="url">The index of the replica's URL.</param>
/// <param name="replies">Receives the replica's replies.</param>
internal sealed class ReplyLane(LoadTarget target, int url, ChannelWriter<(int Url, SignedMessage Reply)> replies)
    : IAsyncDisposable
{
    private readonly Uri _all = new(target.Urls[url], RequestEndpoint.Path);
    private readonly Uri _quiet = new(target.Urls[url], RequestEndpoint.Path + "?submit=false");
    private CancellationTokenSource? _under;
    private Task _call = Task.CompletedTask;

    /// <summary>Whether no request is in flight.</summary>
    public bool IsFree => _call.IsCompleted;

    /// <summary>Cancels any pending request and asks the replica for a reply.</summary>
    /// <param name="request">The signed request.</param>
    /// <param name="submit">True to submit the request, false to only wait for its reply.</param>
    public void Ask(SignedMessage request, bool submit)
    {
        _under?.Cancel();
        _under?.Dispose();
        _under = new CancellationTokenSource();
        _call = AskAsync(request, submit ? _all : _quiet, _under.Token);
    }

    /// <summary>Cancels any pending request.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_under is { } under)
            await under.CancelAsync();
        await _call;
        _under?.Dispose();
        _under = null;
    }

    private async Task AskAsync(SignedMessage request, Uri uri, CancellationToken cancellation)
    {
        try
        {
            using var content = new ByteArrayContent(request.Encoded.Span.ToArray());
            using var answer = await target.Http.PostAsync(uri, content, cancellation);
            if (!answer.IsSuccessStatusCode)
                return;
            var bytes = await answer.Content.ReadAsByteArrayAsync(cancellation);
            if (!SignedMessage.TryDecode(bytes, out var reply, out _))
                return;
            replies.TryWrite((url, reply));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or IOException)
        {
            // The replica is down or slow. Either the others reply, or the client retries.
        }
    }
}
