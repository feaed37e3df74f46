using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using CretoAkka.Configuration;
using CretoAkka.Hosting;
using CretoAkka.Node.Commands;
using CretoAkka.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace CretoAkka.Node.Tests.Commands;

/// <summary>Takes each text through every way into the library. Only this project can also run the tool.</summary>
[Trait("Rule", "settings")]
[Trait("Category", "Long")]
public sealed class OneMeaningTests : IDisposable
{
    private const string Breaker = "creto.circuit-breaker";
    private const string End = "end of the log";

    private static readonly string[] Ways =
        ["CreateNode", "ToConfig", "fallback", "host", "appended", "VirtualCircuits", "VirtualNetwork", "check"];

    private static readonly ConditionalWeakTable<ActorSystem, ConcurrentQueue<string>> Logs = [];

    private readonly TemporaryDirectory _folder = new();

    // A text, its failure threshold or null if it is refused, and a part of its only warning or error.
    public static TheoryData<string, int?, string?> Texts => new()
    {
        { "", 5, null },
        { "include \"raft\"", 3, null },
        { $"include \"raft\"\n{Breaker}.failure-threshold = 4", 4, null },
        { $"include \"raft\"\n{Breaker}.failure-threshold = null", 5, null },
        { $"limit = 7\n{Breaker}.failure-threshold = ${{limit}}", 7, null },
        { $"{Breaker} {{ timeout = ${{?CRETO_NOT_SET}}, failure-threshold = 8 }}", 8, null },
        { "include \"security.conf\"", 5, "there is no file \"security.conf\"" },
        { "include \"clasic\"", 5, "did you mean the profile \"classic\"?" },
        { $"{Breaker} {{ failure-threshold = 3, failure-threshold = 9 }}", 9, "is set a second time" },
        { "cretoakka.circuit-breaker.failure-threshold = 2", 5, $"did you mean {Breaker}.failure-threshold?" },
        { "session.keep-alive = 2s", 5, "did you mean creto.session.keep-alive?" },
        { $"{Breaker}.adaptive-timeout.percentile = 0.99", 5, "did you mean 99?" },
        { $"{Breaker}.peers.b.adaptive-timeout.percentile = 0.999", 5, "did you mean 99.9?" },
        { "akka.log-level = INFO", 5, "did you mean akka.loglevel?" },
        { $"{Breaker}.timeout = 30", null, "expected a duration" },
        { $"{Breaker}.failure-treshold = 3", null, "expected a known key" },
        { $"{Breaker}.timeout = ${{nowhere}}", null, "nowhere" },
    };

    private string NodeFile => _folder["hocon"]; // The test kit gives its text this name.

    public void Dispose() => _folder.Dispose();

    [Theory]
    [MemberData(nameof(Texts))]
    public async Task A_text_gives_the_same_settings_and_warnings_everywhere(string text, int? threshold, string? says)
    {
        text += $"""

            creto.node = a
            {Breaker}.peers.a.address = "akka.tcp://a@127.0.0.1:{NodeFiles.FreePort()}/user/replica"
            akka.loggers = ["{typeof(Recorder).AssemblyQualifiedName}"]
            akka.logger-startup-timeout = 1m
            akka.stdout-loglevel = OFF
            """;
        await File.WriteAllTextAsync(NodeFile, text);
        List<(string Way, CretoSettings? Settings, string Log)> results = [];
        foreach (var way in Ways)
        {
            var (settings, lines) = await TryReadAsync(way, text);
            var folder = _folder.Path + Path.DirectorySeparatorChar;
            results.Add((way, settings, string.Join('\n', lines).Replace(folder, "", StringComparison.Ordinal)));
        }

        var (_, expected, log) = results[0];
        Assert.Equal(threshold, expected?.Default.Circuit.FailureThreshold);
        Assert.Matches(says is null ? "^$" : @"^hocon:1:\d+: .*$", log);
        Assert.Contains(says ?? "", log, StringComparison.Ordinal);
        Assert.Empty(results.Where(r => r.Log != log || r.Settings != expected).Select(r => (r.Way, r.Log)));
    }

    private async Task<(CretoSettings?, IEnumerable<string>)> TryReadAsync(string way, string text)
    {
        try
        {
            return way == "check" ? Check() : await StartAsync(way, text);
        }
        catch (CretoConfigurationException refusal)
        {
            return (null, refusal.Problems.Select(problem => problem.Sentence));
        }
    }

    // The tool adds remarks about the whole file, because it cannot know which program will load the file.
    private (CretoSettings?, IEnumerable<string>) Check()
    {
        using StringWriter shown = new(), error = new() { NewLine = "\n" };
        var isValid = new ConfigCommands().Check(new(NodeFile), TextWriter.Null, error) == 0;
        new ConfigCommands().Show(new(NodeFile), shown, TextWriter.Null);
        return (
            isValid ? CretoConfiguration.Reference.WithText($"{shown}", "shown").ToSettings() : null,
            $"{error}".Replace("warning: ", "", StringComparison.Ordinal).Split('\n')
                .Where(line => line.StartsWith($"{NodeFile}:1:", StringComparison.Ordinal)));
    }

    private async Task<(CretoSettings?, IEnumerable<string>)> StartAsync(string way, string text)
    {
        var file = CretoConfiguration.Reference.WithFile(NodeFile);
        var mode = way == "host" ? HoconAddMode.Prepend : HoconAddMode.Append;
        using var network = new VirtualNetwork();
        using var host = new HostBuilder().ConfigureServices(services =>
            services.AddAkka("a", akka => akka.AddCretoHoconFile(NodeFile, mode).WithCircuitBreakers())).Build();
        if (way is "host" or "appended")
            await host.StartAsync();
        using var system = way switch
        {
            "CreateNode" => file.CreateNode("a"),
            "ToConfig" => ActorSystem.Create("a", file.ToConfig()),
            "fallback" => ActorSystem.Create("a", "akka.loglevel = WARNING" + file.ToConfig()),
            "VirtualCircuits" => ActorSystem.Create("a", VirtualCircuits.Setup(hocon: text)),
            "VirtualNetwork" => network.Start("a", hocon: text).System,
            _ => host.Services.GetRequiredService<ActorSystem>(),
        };
        PeerCircuits.Get(system).ReloadSettings(); // This must not repeat a warning.
        system.Log.Warning(End);
        var log = Logs.GetOrCreateValue(system);
        await Await.ThatAsync(() => log.Contains(End), "the log is complete");
        return (
            PeerCircuits.Get(system).Settings,
            log.TakeWhile(line => line != End).Where(line => !Pauses.IsWarning(line)));
    }

    public sealed class Recorder : ReceiveActor
    {
        public Recorder()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<Warning>(warning => Logs.GetOrCreateValue(Context.System).Enqueue($"{warning.Message}"));
            ReceiveAny(static _ => { });
        }
    }
}
