using System.Diagnostics;

namespace CretoAkka.EndToEnd.Tests.Samples.Raft;

/// <summary>One member of a group: the sample RaftNode as a process, which can be killed and started again.</summary>
internal sealed class RaftMember(int port, string[] arguments) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false })
    {
        BaseAddress = new($"http://127.0.0.1:{port}"),
        Timeout = TimeSpan.FromSeconds(30),
    };

    private CancellationTokenSource _running = new();
    private volatile RaftStatus? _status;
    private long _ledAt;

    public ChildProcess Process { get; private set; } = null!;

    /// <summary>The last status of the running process, or null if it has not answered yet.</summary>
    public RaftStatus? Status => _status;

    /// <summary>The timestamp at which this member last reported being the leader.</summary>
    public long LedAt => Volatile.Read(ref _ledAt);

    public async Task StartAsync()
    {
        (_running, _status) = (new(), null);
        Process = BuiltSample.Start("RaftNode", [.. arguments, "--port", $"{port}"]);
        _ = PollAsync(_running.Token);
        await Process.ThatAsync(() => Status is not null, "answers");
    }

    public async Task KillAsync()
    {
        await _running.CancelAsync();
        await Process.DisposeAsync();
    }

    /// <summary>Returns whether a command was committed.</summary>
    public async Task<bool> TrySendAsync(HttpMethod method, string path, int bytes = 0)
    {
        try
        {
            using var request = new HttpRequestMessage(method, path)
            {
                Content = new ByteArrayContent(new byte[bytes])
            };
            using var response = await _http.SendAsync(request);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Process is not null && !_running.IsCancellationRequested)
            await KillAsync();
        _http.Dispose();
    }

    private async Task PollAsync(CancellationToken killed)
    {
        using var timer = new PeriodicTimer(PollInterval);
        while (!killed.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            try
            {
                var asked = Stopwatch.GetTimestamp();
                _status = await _http.GetFromJsonAsync<RaftStatus>("/status", killed);
                if (_status!.Leads)
                    Volatile.Write(ref _ledAt, asked);
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // The process is starting, or was killed.
            }
        }
    }
}

/// <summary>The answer of the sample to <c>GET /status</c>.</summary>
internal sealed record RaftStatus(bool Leads, long Applied, int Restores);
