using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using CretoAkka.Pbft.Messages;
using CretoAkka.Replicas.Signing;

namespace CretoAkka.Node.Tests.Process;

/// <summary>Four replica processes under load, with process and disk faults.</summary>
[Trait("Category", "Release")]
public sealed class ReplicaProcessTests : IAsyncLifetime
{
    private const int Enough = 40;

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Hang = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LeastLoad = TimeSpan.FromSeconds(60);

    private readonly ReplicaGroupProcesses _group = new();
    private readonly HttpClient _http = new() { Timeout = Await.Limit };
    private ChildProcess? _load;
    private double _usual;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _http.Dispose();
        if (_load is not null)
            await _load.DisposeAsync();
        await _group.DisposeAsync();
    }

    [SignalFact]
    public async Task Nothing_acknowledged_is_lost_while_each_is_killed_one_hangs_and_one_loses_its_disk()
    {
        await _group.StartAsync();
        _load = _group.Load("10m");
        await ProgressAsync("all are healthy");
        _usual = Rates().Max();
        foreach (var name in _group.Names)
        {
            await _group[name].KillAsync();
            await ProgressAsync($"{name} is killed");
            await _group.RestartAsync(name);
            await ServesAsync(name);
            await ReturnsAsync($"{name} is back");
        }

        await HangAsync("node-2");
        await ServesAsync("node-2");
        await ReturnsAsync("node-2 goes on");

        await _group["node-3"].KillAsync();
        Directory.Delete(Path.GetDirectoryName(_group.FileOf("node-3"))!, recursive: true);
        await _group.RestartAsync("node-3");
        await VotesAgainAsync("node-3");
        Assert.Contains("is missing, though it has voted;", _group["node-3"].AllOutput, StringComparison.Ordinal);
        await ReturnsAsync("node-3 has a disk again");

        // Without node-1, a quorum needs the votes of node-3.
        await _group["node-1"].KillAsync();
        await ProgressAsync("node-1 is killed, and node-3 votes");
        await _group.RestartAsync("node-1");
        await ReturnsAsync("node-1 is back for good");
        await Await.ThatAsync(
            () => Loaded() >= LeastLoad || _load.HasExited, "there was load for long enough", LeastLoad * 2);
        await AssertLinearizableAsync();
    }

    [SignalFact]
    public async Task A_rolling_restart_loses_nothing_and_each_replica_ends_within_five_seconds()
    {
        await _group.StartAsync();
        _load = _group.Load("10m");
        await ProgressAsync("all are healthy");
        foreach (var name in _group.Names)
        {
            var told = Stopwatch.GetTimestamp();
            _group[name].Terminate();
            Assert.True(await _group[name].ExitAsync() == 0, _group[name].AllOutput);
            Assert.InRange(Stopwatch.GetElapsedTime(told), TimeSpan.Zero, TimeSpan.FromSeconds(5));
            Assert.Equal("ok", _group[name].Summary.GetProperty("result").GetString());
            Assert.Equal(0, _group[name].Summary.GetProperty("pending").GetInt64());
            Assert.True(_group[name].Summary.GetProperty("accepted").GetInt64() > 0, _group[name].AllOutput);
            await ProgressAsync($"{name} has ended");
            await _group.RestartAsync(name);
            await ServesAsync(name);
        }

        // Without node-1, a quorum needs all remaining replicas.
        await _group["node-1"].KillAsync();
        await ProgressAsync("node-1 is killed, and the restarted ones vote");
        await _group.RestartAsync("node-1");
        await ServesAsync("node-1");
        await AssertLinearizableAsync();
    }

    [HistoryFact]
    public async Task A_rolling_upgrade_from_the_previous_release_loses_no_write_and_every_store_opens()
    {
        using var release = new TemporaryDirectory();
        await _group.StartAsync(await PreviousRelease.BuildToolAsync(Directory.CreateDirectory(release.Path).FullName));
        var (keys, value) = (Enumerable.Range(0, 40).Select(i => $"old-{i}").ToList(), new string('v', 4000));
        foreach (var key in keys)
            await PutAsync("node-1", key, value);
        _load = _group.Load("10m");

        foreach (var name in _group.Names.Reverse())
        {
            await ProgressAsync($"{name} still runs the previous release");
            _group[name].Terminate();
            Assert.True(await _group[name].ExitAsync() == 0, _group[name].AllOutput);
            await ProgressAsync($"{name} has ended");
            await _group.RestartAsync(name);
            Assert.Equal("Voting", (await StatusAsync(name)).GetProperty("mode").GetString()); // It has its store.
            await ServesAsync(name);
        }

        await AssertLinearizableAsync();
        foreach (var (name, key) in _group.Names.SelectMany(name => keys.Select(key => (name, key))))
            Assert.Equal(value, await GetAsync(name, key));
    }

    [SignalFact]
    public async Task A_replica_whose_file_is_damaged_says_so_takes_the_state_over_and_keeps_the_file()
    {
        await _group.StartAsync();
        await PutAsync("node-1", "before", "1");
        await ServesAsync("node-2");
        await _group["node-2"].KillAsync();
        await File.WriteAllTextAsync(_group.FileOf("node-2"), "scrambled");

        await _group.RestartAsync("node-2");

        await PutAsync("node-1", "after", "2");
        Assert.Equal("1", await GetAsync("node-2", "before"));
        Assert.Equal("2", await GetAsync("node-2", "after"));
        var said = Assert.Single(
            _group["node-2"].Error, line => line.Contains("cannot be trusted", StringComparison.Ordinal));
        Assert.Contains("; it is kept as ", said, StringComparison.Ordinal);
        Assert.Contains("votes again when none of its lost votes can matter.", said, StringComparison.Ordinal);
        Assert.Contains(
            Directory.GetFiles(Path.GetDirectoryName(_group.FileOf("node-2"))!, "votes.db.damaged-*")
                .Select(File.ReadAllText),
            text => text.StartsWith("scrambled", StringComparison.Ordinal));
    }

    [SignalFact]
    [Trait("Rule", "advice")]
    public async Task A_primary_that_hangs_is_replaced_on_advice_long_before_a_view_timer_ends()
    {
        _group.UseViewTimeout("30m");
        await _group.StartAsync();
        await PutAsync("node-2", "before", "1");

        _group["node-1"].Hang();

        await PutAsync("node-2", "after", "2");
        Assert.Equal("node-2", (await StatusAsync("node-2")).GetProperty("primary").GetString());
    }

    [SignalFact]
    public async Task With_the_cluster_as_a_sensor_a_replica_that_dies_comes_back_and_all_end_as_told()
    {
        _group.UseCluster();
        await _group.StartAsync();
        await PutAsync("node-1", "before", "1");
        await ServesAsync("node-4");
        await _group["node-4"].KillAsync();
        await PutAsync("node-1", "meanwhile", "2");

        await _group.RestartAsync("node-4");

        await ServesAsync("node-4");
        Assert.Equal("2", await GetAsync("node-4", "meanwhile"));
        _group["node-1"].Interrupt(); // Like Ctrl-C in a terminal.
        foreach (var name in _group.Names.Skip(1))
            _group[name].Terminate();
        foreach (var name in _group.Names)
            Assert.True(await _group[name].ExitAsync() == 0, _group[name].AllOutput);
    }

    [SignalFact]
    public async Task The_manuals_steps_replace_a_key_that_has_signed_a_view_change()
    {
        string[] others = ["node-1", "node-2", "node-4"];
        await _group.StartAsync();
        await PutAsync("node-1", "before", "1");
        await ChangeViewAsync(_group.Names);

        await _group["node-3"].KillAsync();
        await WriteAsync(128);
        await ChangeViewAsync(others);
        await _group.ReplaceKeyAsync("node-3");
        foreach (var name in others)
        {
            await _group[name].KillAsync();
            await _group.RestartAsync(name);
            Assert.Equal("Voting", (await StatusAsync(name)).GetProperty("mode").GetString());
            await ServesAsync(name);
        }
        Directory.Delete(Path.GetDirectoryName(_group.FileOf("node-3"))!, recursive: true);
        await _group.RestartAsync("node-3");

        await WriteAsync(320); // A replica without data votes again after two windows of 128.
        await ServesAsync("node-3");
        Assert.Equal("1", await GetAsync("node-3", "before"));
    }

    [Fact]
    public async Task A_streamed_request_is_answered_unless_it_is_too_long()
    {
        await _group.StartAsync();
        await ServesAsync("node-1");
        using var keys = new FileKeys(new KeyDirectory(_group.KeysDirectory), ClientNames.Outside, _group.Names);
        var client = ClientNames.Of(ClientNames.Outside).First();
        var signed = SignedMessage.Sign(new Request(client, 1, default), keys.SignerOf(client)).Encoded.Span.ToArray();

        Assert.Equal(HttpStatusCode.Forbidden, await StreamAsync([.. signed, .. new byte[MessageLimits.Frame]]));
        await Await.ThatAsync(async () => await StreamAsync(signed) == HttpStatusCode.OK, "it is answered", Patience);

        async Task<HttpStatusCode> StreamAsync(byte[] body)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_group.UrlOf("node-1"), "/requests"));
            (request.Content, request.Headers.TransferEncodingChunked) = (new ByteArrayContent(body), true);
            using var answer = await _http.SendAsync(request);
            return answer.StatusCode;
        }
    }

    private async Task ChangeViewAsync(IReadOnlyList<string> running)
    {
        // The write that has just succeeded needed three replicas in one view. A fourth may be in any other.
        var before = (await Task.WhenAll(running.Select(StatusAsync))).OrderBy(ViewOf).ElementAt(1);
        var primary = before.GetProperty("primary").GetString()!;
        var backup = running.First(name => name != primary);
        _group[primary].Hang();
        await Await.ThatAsync(
            async () =>
            {
                await IsAnsweredAsync(backup); // The view timer runs only while a request waits.
                var views = await Task.WhenAll(running.Where(name => name != primary).Select(StatusAsync));
                return views.Max(ViewOf) > ViewOf(before);
            },
            "a replica has left the view",
            Patience);
        _group[primary].Resume();
        await WriteAsync(1);

        static long ViewOf(JsonElement status) => status.GetProperty("view").GetInt64();
    }

    private async Task WriteAsync(int count)
    {
        for (var write = 0; write < count; write++)
            await PutAsync("node-1", "filler", "x");
    }

    private async Task<JsonElement> StatusAsync(string name) =>
        JsonElement.Parse(await _http.GetStringAsync(new Uri(_group.UrlOf(name), "/replica")));

    private async Task AssertLinearizableAsync()
    {
        await ProgressAsync("all are back");
        _load!.Interrupt();
        var status = await _load.ExitAsync();
        Assert.True(status == 0, $"{_load.AllOutput}\n{_group.AllOutput}");
        Assert.True(_load.Summary.GetProperty("linearizable").GetBoolean(), _load.AllOutput);
        Assert.Equal(0, _load.Summary.GetProperty("unanswered").GetInt64());
    }

    private async Task HangAsync(string name)
    {
        var hung = Stopwatch.GetTimestamp();
        _group[name].Hang();
        await ProgressAsync($"{name} hangs");
        await Await.ThatAsync(() => Stopwatch.GetElapsedTime(hung) >= Hang, $"{name} has hung for long", Hang * 2);
        _group[name].Resume();
    }

    // Recovery needs answers and then progress from all other replicas, so a failure reports the status of each.
    private async Task VotesAgainAsync(string name)
    {
        try
        {
            await _group[name].SaysAsync($"{name} votes again", Patience);
        }
        catch (Xunit.Sdk.TrueException e)
        {
            Assert.Fail($"{e.Message}\n{_load!.AllOutput}\n{await _group.StateAsync(_http)}");
        }
    }

    /// <summary>Waits for a quarter of the usual throughput, which even a busy machine should reach.</summary>
    private async Task ReturnsAsync(string when)
    {
        var before = Rates().Count;
        await Await.ThatAsync(
            () => Rates().Skip(before).Any(rate => rate >= _usual / 4) || _load!.HasExited,
            $"throughput is {_usual / 4:0} a second again when {when}",
            Patience);
    }

    /// <summary>Waits until <see cref="Enough"/> more operations have been answered.</summary>
    private async Task ProgressAsync(string when)
    {
        var before = Answered();
        var started = Stopwatch.GetTimestamp();
        await Await.ThatAsync(
            () => Answered() >= before + Enough || _load!.HasExited || Stopwatch.GetElapsedTime(started) > Patience,
            "the clients are served",
            Patience * 2);
        if (Answered() < before + Enough)
            Assert.Fail($"No progress: {when}\n{_load!.AllOutput}\n{await _group.StateAsync(_http)}");
    }

    private long Answered() => Said().LastOrDefault() is [_, var count, ..] ? long.Parse(count, Invariant) : 0;

    private TimeSpan Loaded() => Said().LastOrDefault() is [var seconds, ..]
        ? TimeSpan.FromSeconds(double.Parse(seconds.TrimEnd('s'), Invariant))
        : TimeSpan.Zero;

    private List<double> Rates() => [.. Said().Select(words => double.Parse(words[3], Invariant))];

    // "   3.0s  333 operations, 79 a second, 2 retries"
    private IEnumerable<string[]> Said() => _load!.Output
        .Where(line => line.Contains(" operations, ", StringComparison.Ordinal))
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private async Task<string?> StateAsync(string name, string of)
    {
        var circuits = await _http.GetStringAsync(new Uri(_group.UrlOf(name), "/api/circuits"));
        return JsonElement.Parse(circuits).GetProperty("circuits").EnumerateArray()
            .Single(circuit => circuit.GetProperty("peer").GetString() == of).GetProperty("state").GetString();
    }

    /// <summary>Waits until a replica serves its clients, which shows that it is connected and has caught up.</summary>
    private async Task ServesAsync(string name)
    {
        await Await.ThatAsync(
            () => IsAnsweredAsync(name).Result || _group[name].HasExited, $"{name} serves its users", Patience);
        Assert.False(_group[name].HasExited, _group[name].AllOutput);
    }

    private async Task<bool> IsAnsweredAsync(string name)
    {
        try
        {
            using var ready = await _http.GetAsync(new Uri(_group.UrlOf(name), "/health/ready"));
            using var stored = await _http.PutAsync(
                new Uri(_group.UrlOf(name), $"/kv/{name}"), new StringContent("here", Encoding.UTF8));
            return ready.IsSuccessStatusCode && stored.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    // Retries, because the request may time out on a busy machine.
    private async Task PutAsync(string name, string key, string value)
    {
        var url = new Uri(_group.UrlOf(name), $"/kv/{key}");
        await Await.ThatAsync(
            async () =>
            {
                using var answer = await _http.PutAsync(url, new StringContent(value));
                return answer.IsSuccessStatusCode;
            },
            $"{url} is stored",
            Patience);
    }

    private Task<string> GetAsync(string name, string key) =>
        _http.GetStringAsync(new Uri(_group.UrlOf(name), $"/kv/{key}"));
}
