using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using CretoAkka.Pbft.Groups;
using CretoAkka.Pbft.Store;
using Xunit.Abstractions;

namespace CretoAkka.Node.Tests.Process;

/// <summary>
/// Restarts four replica processes in turn under load. Each falls so far behind that it needs a state transfer.
/// </summary>
public sealed class CatchUpProcessTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int FarAhead = 200;
    private const int Writers = 16;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly ReplicaGroupProcesses _group = new();
    private readonly HttpClient _http = new() { Timeout = Await.Limit };
    private ChildProcess? _load;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _http.Dispose();
        if (_load is not null)
            await _load.DisposeAsync();
        await _group.DisposeAsync();
    }

    [SignalFact]
    [Trait("Category", "Release")]
    public Task With_40_KB_in_the_store_each_replica_that_restarts_catches_up() => RestartEachAsync(40_000);

    // This test alone takes about as long as all long tests, so it runs only if a filter names it.
    [SignalFact]
    [Trait("Category", "Manual")]
    public Task With_30_MB_in_the_store_each_replica_that_restarts_catches_up() => RestartEachAsync(30_000_000);

    private async Task RestartEachAsync(int bytes)
    {
        await _group.StartAsync();
        await FillAsync(bytes);
        _load = _group.Load("30m");
        foreach (var name in _group.Names)
        {
            var others = _group.Names.Where(other => other != name).ToList();
            var left = await ExecutedAsync(name);
            _group[name].Terminate();
            Assert.True(await _group[name].ExitAsync() == 0, _group[name].AllOutput);
            await UntilAsync(
                async () => await ExecutedAsync(others[0]) > left + FarAhead, $"the others go on without {name}");

            await _group.RestartAsync(name);
            var started = Stopwatch.GetTimestamp();
            await UntilAsync(
                async () => await ExecutedAsync(name) + ReplicaSettings.Default.CheckpointInterval
                    >= await ExecutedAsync(others[0]),
                $"{name} catches up");
            output.WriteLine($"{name} caught up in {Stopwatch.GetElapsedTime(started)}");
        }

        _load.Interrupt();
        Assert.True(await _load.ExitAsync() == 0, _load.AllOutput);
    }

    private async Task FillAsync(int bytes)
    {
        await Parallel.ForAsync(
            0, bytes / KeyValueLimits.Value, new ParallelOptions { MaxDegreeOfParallelism = Writers },
            async (i, cancelled) =>
            {
                var path = string.Create(CultureInfo.InvariantCulture, $"/kv/large-{i}");
                var key = new Uri(_group.UrlOf("node-1"), path);
                await UntilAsync(() => IsStoredAsync(key, RandomBytes(i), cancelled), $"{key} is stored");
            });
    }

    // The request may time out on a busy machine. The caller then retries.
    private async Task<bool> IsStoredAsync(Uri key, byte[] value, CancellationToken cancelled)
    {
        using var answer = await _http.PutAsync(key, new ByteArrayContent(value), cancelled);
        return answer.IsSuccessStatusCode;
    }

    // Random values make all parts of the state differ, so each part must be transferred.
    private static byte[] RandomBytes(int seed)
    {
        var value = new byte[KeyValueLimits.Value];
        new Random(seed).NextBytes(value);
        return value;
    }

    private async Task<long> ExecutedAsync(string name)
    {
        var replica = await _http.GetFromJsonAsync<JsonElement>(new Uri(_group.UrlOf(name), "/replica"));
        return replica.GetProperty("executed").GetInt64();
    }

    private async Task UntilAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Await.ThatAsync(condition, what, Patience);
        }
        catch (Xunit.Sdk.XunitException e)
        {
            Assert.Fail($"{e.Message}\n{await _group.StateAsync(_http)}");
        }
    }
}
