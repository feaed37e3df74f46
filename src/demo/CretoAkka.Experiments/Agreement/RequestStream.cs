using System.Globalization;
using CretoAkka.Experiments.Traffic;
using CretoAkka.Experiments.Workers;
using CretoAkka.Replicas.Actors;

namespace CretoAkka.Experiments.Agreement;

/// <summary>Writes at a steady rate through one node.</summary>
/// <param name="gateway">The node's gateway.</param>
/// <param name="oneByOne">
/// If true, each write waits for the previous one, and writes missed during a pause are not sent later. If false,
/// writes are sent without waiting for agreement on earlier ones.
/// </param>
internal sealed class RequestStream(Gateway gateway, bool oneByOne) : IAsyncDisposable
{
    /// <summary>Requests per second.</summary>
    public const int Rate = 20;

    private readonly CancellationTokenSource _stopped = new();
    private readonly List<Task> _requests = [];
    private Task _sending = Task.CompletedTask;
    private long _sent;
    private long _givenUp;

    public void Start() => _sending = SendAsync();

    /// <summary>Stops sending and waits for pending requests.</summary>
    public async Task<ReplicaReport> StopAsync()
    {
        await _stopped.CancelAsync();
        await _sending;
        await Task.WhenAll(_requests);
        return new ReplicaReport(_sent, Interlocked.Read(ref _givenUp), []);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stopped.Dispose();
    }

    private async Task SendAsync()
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1) / Rate);
        try
        {
            while (await timer.WaitForNextTickAsync(_stopped.Token))
            {
                _requests.Add(WriteAsync(++_sent));
                if (oneByOne)
                    await _requests[^1];
            }
        }
        catch (OperationCanceledException)
        {
            // Stopped.
        }
    }

    private async Task WriteAsync(long number)
    {
        var key = (int)(number % VoteStream.Keys);
        try
        {
            await gateway.PutAsync(
                string.Create(CultureInfo.InvariantCulture, $"key-{key}"),
                new Vote(key, number, MachineClock.Now).Bytes,
                CancellationToken.None);
        }
        catch (TimeoutException)
        {
            Interlocked.Increment(ref _givenUp);
        }
    }
}
