using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Configuration;
using Microsoft.Extensions.Configuration;

namespace CretoAkka.Hosting.Tests;

/// <summary>Files that change while a host runs.</summary>
[Trait("Rule", "settings")]
[Trait("Category", "Long")]
public sealed class FollowTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("creto-");
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_changed_hocon_file_takes_effect_with_one_entry_that_says_what_changed()
    {
        var file = Write("node.conf", "creto.circuit-breaker { timeout = 10s, peers.b {} }");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        Write("node.conf", "creto.circuit-breaker { failure-threshold = 7, peers.b {} }");

        Assert.Equal(
            "Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7, "
            + "creto.circuit-breaker.timeout 10s -> 30s",
            await NextAsync());
        Assert.Equal(7, node.Circuits.GetSettings("b").Circuit.FailureThreshold);
    }

    [Fact]
    public async Task A_reload_turns_the_call_timeout_on_and_the_limit_of_calls_off()
    {
        var file = Write("node.conf", "creto.circuit-breaker.peers.b.max-concurrent-calls = 1");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        Write("node.conf", "creto.circuit-breaker.peers.b.call-timeout = 1h");
        await NextAsync();

        Assert.Equal(TimeSpan.FromHours(1), node.Circuits.GetTimeout("b"));
        Assert.All(Enumerable.Range(0, 2), permit => Assert.True(node.Circuits.TryAcquire("b", out _), $"{permit}"));
    }

    [Fact]
    public async Task A_mistake_is_named_and_keeps_the_settings_before_until_it_is_mended()
    {
        var file = Write("node.conf", "creto.circuit-breaker.timeout = 10s");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        Write("node.conf", "creto.circuit-breaker { timeout = 10, failure-threshold = 7 }");
        Assert.StartsWith(
            "The changed settings are refused, and the settings in force stay: "
            + $"{file}:1:35: creto.circuit-breaker.timeout is 10; expected a duration",
            await NextAsync(), StringComparison.Ordinal);
        Assert.Equal(5, node.Circuits.Settings.Default.Circuit.FailureThreshold);

        Write("node.conf", "creto.circuit-breaker { timeout = 10s, failure-threshold = 7 }");
        Assert.Equal("Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7", await NextAsync());
    }

    [Fact]
    public async Task An_included_file_and_one_that_replaces_another_are_followed_too()
    {
        Write("base.conf", "creto.circuit-breaker.timeout = 10s");
        var file = Write("node.conf", "include \"base\"\ncreto.circuit-breaker.mode = off");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        var changed = Write("new", "creto.circuit-breaker.timeout = 20s");
        File.Move(changed, Path.Combine(_folder.FullName, "base.conf"), overwrite: true);

        Assert.Equal("Settings changed: creto.circuit-breaker.timeout 10s -> 20s", await NextAsync());
    }

    [Fact]
    public async Task A_change_to_the_akka_section_is_reported_as_needing_a_restart()
    {
        var file = Write("node.conf", "creto.circuit-breaker.mode = off");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        Write("node.conf", "creto.circuit-breaker.mode = off\nakka.loglevel = DEBUG");

        Assert.Equal(
            $"{file} has changes outside the section creto. They apply when this node restarts",
            await NextAsync());
    }

    [Fact]
    public async Task A_changed_appsettings_file_takes_effect_and_options_stay_above_it()
    {
        const string name = "appsettings.json";
        var file = Write(name, """{ "Creto": { "CircuitBreaker": { "Timeout": "10s", "FailureThreshold": 3 } } }""");
        using var json = (ConfigurationRoot)new ConfigurationBuilder()
            .AddJsonFile(file, optional: false, reloadOnChange: true).Build();
        await using var node = await StartAsync(akka => akka.WithCircuitBreakers(
            json.GetSection("Creto"), options => options.CircuitBreaker.SuccessThreshold = 4));

        Write(name, """{ "Creto": { "CircuitBreaker": { "Timeout": "20s", "SuccessThreshold": 9 } } }""");

        Assert.Equal(
            "Settings changed: creto.circuit-breaker.failure-threshold 3 -> 5, "
            + "creto.circuit-breaker.timeout 10s -> 20s",
            await NextAsync());
        Assert.Equal(4, node.Circuits.Settings.Default.Circuit.SuccessThreshold);
    }

    [Fact]
    public async Task A_change_applies_although_the_host_has_a_full_and_an_empty_source_of_the_same_name()
    {
        var file = Write("node.conf", "creto.circuit-breaker.timeout = 10s");
        await using var node = await Node.StartAsync(
            (akka, configuration) =>
            {
                ((IConfigurationBuilder)configuration).AddInMemoryCollection();
                akka.AddCretoHoconFile(file).WithCircuitBreakers();
            },
            new() { ["Other"] = "value" });

        Write("node.conf", "creto.circuit-breaker.timeout = 20s");

        Assert.True(
            SpinWait.SpinUntil(() => node.Circuits.Settings.Default.Circuit.OpenTimeout.TotalSeconds == 20, Patience));
    }

    [Fact]
    public async Task A_deleted_appsettings_file_keeps_its_settings_and_other_files_still_take_effect()
    {
        var conf = Write("node.conf", "creto.circuit-breaker.timeout = 10s");
        var file = Write("appsettings.json", """{ "Creto": { "CircuitBreaker": { "FailureThreshold": 3 } } }""");
        using var json = (ConfigurationRoot)new ConfigurationBuilder().AddJsonFile(file, optional: true).Build();
        await using var node = await StartAsync(
            akka => akka.AddCretoHoconFile(conf).WithCircuitBreakers(json.GetSection("Creto")));

        File.Delete(file);
        json.Reload();
        Assert.Matches("appsettings.json.* has become empty, damaged or missing", await NextAsync());
        Write("node.conf", "creto.circuit-breaker.timeout = 20s");

        Assert.Equal("Settings changed: creto.circuit-breaker.timeout 10s -> 20s", await NextAsync());
        Assert.Equal(3, node.Circuits.Settings.Default.Circuit.FailureThreshold);
    }

    [Fact]
    public async Task A_refused_override_ends_when_its_file_is_deleted()
    {
        var conf = Write("node.conf", "creto.circuit-breaker.timeout = 10s");
        using var json = (ConfigurationRoot)new ConfigurationBuilder()
            .AddJsonFile(At("more.json"), optional: true).Build();
        await using var node = await StartAsync(
            akka => akka.AddCretoHoconFile(conf).WithCircuitBreakers(json.GetSection("Creto")));
        Write("more.json", """{ "Creto": { "CircuitBreaker": { "Timeout": "soon" } } }""");
        json.Reload();
        Assert.StartsWith("The changed settings are refused", await NextAsync(), StringComparison.Ordinal);

        File.Delete(At("more.json"));
        json.Reload();
        Write("node.conf", "creto.circuit-breaker.timeout = 20s");

        Assert.Equal("Settings changed: creto.circuit-breaker.timeout 10s -> 20s", await NextAsync());
    }

    [UnixTheory]
    [InlineData("the file is a link")]
    [InlineData("the folder is a link to a release")]
    [InlineData("a ConfigMap with a subfolder")]
    [InlineData("the folder is made anew")]
    public async Task A_changed_file_is_followed_however_it_was_changed(string layout)
    {
        Deploy(layout, release: 7);
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(At("c/n.conf")).WithCircuitBreakers());

        for (var release = 8; release <= 9; release++)
        {
            Deploy(layout, release);

            Assert.Equal(
                $"Settings changed: creto.circuit-breaker.failure-threshold {release - 1} -> {release}",
                await NextAsync(but: "The settings in force stay"));
        }
    }

    [Fact]
    public async Task A_correction_is_followed_beside_a_busy_log_file()
    {
        var file = Write("node.conf", "creto.circuit-breaker.failure-threshold = 7");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());
        await using var logger = new Timer(_ => Write($"{Guid.NewGuid()}.log", "line"), null, 0, 20);
        Write("node.conf", "{");
        Assert.StartsWith("The changed settings are refused", await NextAsync(), StringComparison.Ordinal);

        Write("node.conf", "creto.circuit-breaker.failure-threshold = 9");

        Assert.Equal("Settings changed: creto.circuit-breaker.failure-threshold 7 -> 9", await NextAsync());
    }

    [Theory]
    [InlineData("required(\"peers.conf\")", "peers.conf", "")]
    [InlineData("required(\"peers.conf\")", "peers.conf", "# Generated.\n")]
    [InlineData("required(\"peers.conf\")", "peers.conf", null)]
    [InlineData("\"peers\"", "peers.conf", null)]
    [InlineData("\"peers\"", "node.conf", "")]
    [InlineData("\"peers\"", "node.conf", null)]
    public async Task A_file_that_has_become_empty_or_is_missing_changes_nothing_and_logs_one_warning(
        string include, string emptied, string? text)
    {
        Write("peers.conf", "creto.circuit-breaker.peers.b {}");
        var file = Write("node.conf", $"include {include}\nakka.log-dead-letters = off");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());
        var (circuit, before) = (node.Circuits.GetActor("b"), await File.ReadAllTextAsync(At(emptied)));

        if (text is null)
            File.Delete(At(emptied));
        else
            Write(emptied, text);

        Assert.StartsWith(
            $"The settings in force stay: {At(emptied)} has become empty or is missing", await NextAsync(),
            StringComparison.Ordinal);
        Assert.Throws<CretoConfigurationException>(() => node.Circuits.ReloadSettings());
        Write(emptied, $"{before}\ncreto.circuit-breaker.failure-threshold = 7");
        Assert.Equal("Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7", await NextAsync());
        Assert.Same(circuit, node.Circuits.GetActor("b"));
    }

    [Theory]
    [InlineData("creto.circuit-breaker.peers {}")]
    [InlineData("{}")]
    [InlineData(null)]
    public async Task The_last_peer_is_removed_by_an_empty_section_or_together_with_the_include(string? text)
    {
        Write("peers.conf", "creto.circuit-breaker.peers.b {}");
        var file = Write("node.conf", "include \"peers.conf\"");
        await using var node = await StartAsync(akka => akka.AddCretoHoconFile(file).WithCircuitBreakers());

        if (text is null)
            Write("node.conf", "creto {}");
        Write("peers.conf", text ?? "");

        Assert.StartsWith("Settings changed: ", await NextAsync(), StringComparison.Ordinal);
        Assert.Null(node.Circuits.FindPeer("b"));
    }

    private void Deploy(string layout, int release)
    {
        var text = $"creto.circuit-breaker.failure-threshold = {release}";
        switch (layout)
        {
            case "the file is a link":
                Write("git/n.conf", text);
                Link("c/n.conf", At("git/n.conf"), isKept: true);
                break;
            case "the folder is a link to a release":
                Write($"{release}/n.conf", text);
                Link("c", $"{release}");
                break;
            case "a ConfigMap with a subfolder":
                Write($"..{release}/c/n.conf", text);
                Link("..data", $"..{release}");
                Link("c", "..data/c", isKept: true);
                break;
            default:
                Directory.CreateDirectory(At("c")).Delete(recursive: true);
                Write("c/n.conf", text);
                break;
        }
    }

    private void Link(string link, string target, bool isKept = false)
    {
        if (isKept && Path.Exists(At(link)))
            return;
        Directory.CreateDirectory(Path.GetDirectoryName(At(link))!);
        File.Delete(At(link));
        File.CreateSymbolicLink(At(link), target);
    }

    private string At(string file) => Path.Combine(_folder.FullName, file);

    private string Write(string file, string text)
    {
        var path = At(file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
        return path;
    }

    private async Task<Node> StartAsync(Action<AkkaConfigurationBuilder> akka)
    {
        var node = await Node.StartAsync((builder, _) =>
        {
            akka(builder);
            builder.AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend);
        });
        var listener = node.System.ActorOf(Props.Create(() => new Listener(_log.Writer)));
        node.System.EventStream.Subscribe(listener, typeof(Warning));
        node.System.EventStream.Subscribe(listener, typeof(Error));
        return node;
    }

    private async Task<string> NextAsync() => await _log.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private async Task<string> NextAsync(string but)
    {
        var entry = await NextAsync();
        return entry.StartsWith(but, StringComparison.Ordinal) ? await NextAsync(but) : entry;
    }

    private sealed class UnixTheoryAttribute : TheoryAttribute
    {
        public UnixTheoryAttribute() => Skip = OperatingSystem.IsWindows() ? "Links need privileges on Windows." : null;
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(ChannelWriter<string> log) =>
            Receive<LogEvent>(entry => log.TryWrite($"{entry.Message}"), entry => !Pauses.IsWarning(entry));
    }
}
