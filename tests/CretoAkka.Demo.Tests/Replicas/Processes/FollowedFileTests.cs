using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Replicas.Nodes;
using CretoAkka.Replicas.Processes;
using CretoAkka.Testing;

namespace CretoAkka.Replicas.Tests.Processes;

/// <summary>The configuration file changes while the replica runs.</summary>
[Trait("Rule", "settings")]
[Trait("Category", "Long")]
public sealed class FollowedFileTests : IAsyncLifetime
{
    private const string Refused = "The changed settings are refused, and the settings in force stay: ";

    private readonly TemporaryDirectory _directory = new();
    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly FileInfo _file;
    private readonly string _text;
    private ActorSystem _system = null!;
    private FollowedFile _followed = null!;

    public FollowedFileTests()
    {
        new ClusterFiles(4, FreePorts.One(), FreePorts.One()).Write(_directory.Path);
        _file = new FileInfo(_directory["node-1.conf"]);
        _text = File.ReadAllText(_file.FullName);
    }

    private PeerCircuits Circuits => PeerCircuits.Get(_system);

    public Task InitializeAsync()
    {
        Write("creto.circuit-breaker.peers.node-2.timeout = 7s");
        var configuration = ProcessConfiguration.Load(_file);
        // The circuits' clock stands still. Otherwise the log would soon say that node-2 does not answer.
        _system = ActorSystem.Create("node-1", VirtualCircuits.Setup(
            configuration.ToSettings(), "akka { loggers = [], loglevel = WARNING, stdout-loglevel = OFF }"));
        Circuits.AddPeer("node-2", "akka://creto/user/replica");
        var listener = new RecordingRef(_system, entry => _log.Writer.TryWrite($"{((LogEvent)entry).Message}"));
        _system.EventStream.Subscribe(listener, typeof(Warning));
        _system.EventStream.Subscribe(listener, typeof(Error));
        _followed = FollowedFile.Start(_file, configuration, _system);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _followed.Dispose();
        await _system.Terminate();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_change_takes_effect_with_one_entry_that_says_what_changed()
    {
        Write("creto.circuit-breaker { failure-threshold = 7, peers.node-2.timeout = 8s }");

        Assert.Equal(
            "Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7, "
            + "creto.circuit-breaker.peers.node-2.timeout 7s -> 8s",
            await NextAsync());
        Assert.Equal(7, Circuits.GetSettings("node-2").Circuit.FailureThreshold);
    }

    [Fact]
    public async Task A_second_change_that_is_refused_for_the_same_reason_is_refused_aloud()
    {
        Write("creto.session.keep-alive = 2s");
        var first = await NextAsync();
        Assert.StartsWith(Refused, first, StringComparison.Ordinal);

        Write("creto { session.keep-alive = 2s, circuit-breaker.failure-threshold = 7 }");

        Assert.Equal(first, await NextAsync());
        Assert.Equal(5, Circuits.Settings.Default.Circuit.FailureThreshold);
    }

    [Fact]
    public async Task A_mistake_in_a_file_that_is_included_only_now_is_mended_there()
    {
        var included = _directory["limits.conf"];
        File.WriteAllText(included, "creto.circuit-breaker.timeout = soon");
        Write("include \"limits.conf\"\ncreto.circuit-breaker.failure-threshold = 7");
        Assert.StartsWith(Refused, await NextAsync(), StringComparison.Ordinal);

        File.WriteAllText(included, "creto.circuit-breaker.timeout = 9s");

        Assert.Contains("creto.circuit-breaker.failure-threshold 5 -> 7", await NextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mistake_is_named_once_and_nothing_changes_until_it_is_mended()
    {
        Write("creto.circuit-breaker { failure-threshold = 7, timeout = soon }");
        Assert.StartsWith($"{Refused}{_file}:", await NextAsync(), StringComparison.Ordinal);
        Assert.Equal(5, Circuits.Settings.Default.Circuit.FailureThreshold);

        Write("creto.circuit-breaker { failure-threshold = 7, timeout = soon }");
        Write("creto.circuit-breaker.failure-threshold = 7\nreplica.view-timeout = soon");
        Assert.StartsWith(
            $"{Refused}{_file}: replica.view-timeout is 'soon'", await NextAsync(), StringComparison.Ordinal);
        Assert.Equal(5, Circuits.Settings.Default.Circuit.FailureThreshold);

        Write("creto.circuit-breaker.failure-threshold = 7");
        Assert.StartsWith(
            "Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7", await NextAsync(),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_setting_that_is_read_at_the_start_only_refuses_the_whole_change()
    {
        Write("creto { circuit-breaker.failure-threshold = 7, session.keep-alive = 2s }");

        var refusal = await NextAsync();

        Assert.StartsWith(Refused, refusal, StringComparison.Ordinal);
        Assert.Contains(
            "creto.session.keep-alive is 2s; expected 500ms until this node restarts", refusal,
            StringComparison.Ordinal);
        Assert.Equal(5, Circuits.Settings.Default.Circuit.FailureThreshold);
    }

    [Fact]
    public async Task Settings_of_the_replica_itself_are_said_to_wait_for_the_next_start()
    {
        Write("creto.circuit-breaker.peers.node-2.timeout = 7s\nreplica.view-timeout = 3s");

        Assert.Equal(
            $"{_file} has changed in replica.view-timeout: this replica reads that when it starts again",
            await NextAsync());
    }

    [Fact]
    public async Task A_replica_whose_section_is_gone_stays_a_peer_with_the_settings_of_all()
    {
        Write("");

        Assert.Equal("Settings changed: creto.circuit-breaker.peers.node-2.timeout 7s -> 5s", await NextAsync());
        Assert.Equal(TimeSpan.FromSeconds(5), Circuits.GetSettings("node-2").Circuit.OpenTimeout);
    }

    [Fact]
    public async Task An_included_file_that_was_missing_is_followed_once_it_is_there()
    {
        Write("include \"more\"\ncreto.circuit-breaker { failure-threshold = 7, peers.node-2.timeout = 7s }");
        Assert.Equal("Settings changed: creto.circuit-breaker.failure-threshold 5 -> 7", await NextAsync());

        await File.WriteAllTextAsync(_directory["more.conf"], "creto.circuit-breaker.timeout = 9s");

        Assert.Equal("Settings changed: creto.circuit-breaker.timeout 5s -> 9s", await NextAsync());
    }

    // Replaces the file in one step. A read that found it half written would be refused for another reason.
    private void Write(string more)
    {
        File.WriteAllText(_directory["next"], $"{_text}\n{more}\n");
        File.Move(_directory["next"], _file.FullName, overwrite: true);
    }

    private async Task<string> NextAsync() => await _log.Reader.ReadAsync().AsTask().WaitAsync(Await.Limit);
}
