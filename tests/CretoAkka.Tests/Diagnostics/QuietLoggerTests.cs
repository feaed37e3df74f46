using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using CretoAkka.Configuration;
using CretoAkka.Diagnostics;

namespace CretoAkka.Tests.Diagnostics;

public sealed class QuietLoggerTests
{
    private const string Attempt = "Tried to associate with unreachable remote address [";

    private static readonly ConcurrentQueue<(ActorSystem System, string Text)> Printed = [];

    private readonly RepeatedLines _lines = new();

    [Fact]
    public void An_identical_line_passes_once_a_minute() =>
        Assert.Equal([0, 60, 120], Enumerable.Range(0, 150).Where(second => Passes(Attempt + "b]", second)));

    [Fact]
    public void Another_address_another_cause_and_any_other_line_pass()
    {
        Assert.True(Passes(Attempt + "b]"));
        Assert.True(Passes(Attempt + "c]"));
        Assert.True(Passes(Attempt + "b]", cause: new IOException("unknown host")));
        Assert.True(Passes("A line of the application"));
        Assert.True(Passes("A line of the application"));
    }

    [Fact]
    public void Lines_beyond_the_limit_pass_until_there_is_room_to_remember_them()
    {
        Assert.All(Enumerable.Range(0, RepeatedLines.MaxLines), peer => Assert.True(Passes($"{Attempt}{peer}]")));

        Assert.Equal([58, 59, 60], Enumerable.Range(58, 5).Where(second => Passes(Attempt + "b]", second)));
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("akka.loglevel = DEBUG", true)]
    [InlineData("akka.actor.mailbox.logger-queue.mailbox-type = Akka.Event.LoggerMailboxType", true)]
    [Trait("Category", "Long")]
    public async Task A_refused_connection_is_logged_but_repeated_only_on_request(string setting, bool isRepeated)
    {
        using var system = ActorSystem.Create("a", CretoConfiguration.Reference.WithText($$"""
            akka { loggers = ["{{typeof(Logger).AssemblyQualifiedName}}"], stdout-loglevel = OFF }
            akka { actor.provider = remote, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }
            {{setting}}
            """, "test").ToConfig());
        var warnings = new RecordingRef(system);
        system.EventStream.Subscribe(warnings, typeof(Warning));

        PeerCircuits.Get(system).AddPeer("b", $"akka.tcp://b@127.0.0.1:{NodeFiles.FreePort()}/user/replica");
        await Await.ThatAsync(() => warnings.Messages.Count(line => IsAttempt($"{line}")) >= 4, "four attempts");
        system.Log.Warning("The end");
        await Await.ThatAsync(() => Printed.Contains((system, "The end")), "the logger has caught up");

        var attempts = Printed.Where(line => line.System == system && IsAttempt(line.Text)).ToList();
        Assert.Contains("refused", attempts[0].Text, StringComparison.Ordinal);
        Assert.Equal(isRepeated, attempts.Count >= 3);
    }

    private static bool IsAttempt(string line) => line.Contains(Attempt, StringComparison.Ordinal);

    private bool Passes(string text, int second = 0, Exception? cause = null) =>
        _lines.ShouldLog(new Warning(cause, "remoting", typeof(object), text), TimeSpan.FromSeconds(second));

    private sealed class Logger : DefaultLogger
    {
        protected override void Print(LogEvent logEvent) => Printed.Enqueue((Context.System, $"{logEvent.Message}"));
    }
}
