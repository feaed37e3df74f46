using System.Globalization;
using System.Threading.Channels;
using Akka.TestKit.Xunit2;
using Serilog;
using Serilog.Core;
using Serilog.Events;
using Serilog.Formatting.Display;

namespace CretoAkka.Tests.Diagnostics;

/// <summary>The library's log as Akka.Logger.Serilog writes it, with peer names that an attacker may choose.</summary>
[Trait("Rule", "names")]
public sealed class SerilogSpec() : TestKit("""
    akka {
      loglevel = INFO
      loggers = ["Akka.Logger.Serilog.SerilogLogger, Akka.Logger.Serilog"]
    }
    creto {
      node = serilog-spec
      circuit-breaker.failure-threshold = 1
      instances.bulk { }
    }
    """)
{
    // Serilog's logger is static, and no other test here uses it.
    private static readonly WrittenLines Listening = WrittenLines.Listen();

    // A field initializer runs before the base class starts the actor system, so its first log lines are captured.
    private readonly WrittenLines _lines = Listening;

    [Theory]
    [InlineData("{Evil}", "{Evil}")]
    [InlineData("{0} {@Peer:l} }{", "{0} {@Peer:l} }{")]
    [InlineData("node-2\n[ERR] forged", """
        "node-2\u000a[ERR] forged"
        """)]
    public async Task A_peers_name_stays_a_value_on_its_own_line(string name, string written)
    {
        PeerCircuits.Get(Sys).RecordFailure(name);

        var line = await _lines.NextAsync("Circuit {Peer} {From} -> {To} because of {Cause}");
        Assert.Equal($"Circuit {written} Closed -> Open because of ConsecutiveFailures", line.Text);
        Assert.Equal(written, line.Peer);
    }

    [Fact]
    public async Task An_instance_whose_log_source_is_a_name_and_not_a_type_is_logged_too()
    {
        var bulk = PeerCircuits.Get(Sys, "bulk");

        bulk.UpdateSettings(bulk.Settings.Default with { RequestTimeout = TimeSpan.FromSeconds(7) });

        var line = await _lines.NextAsync(
            "Settings of all circuits changed: {Changes}. Peers that keep their own, from a file or from code: "
            + "{Count}. Change those with UpdateSettings(peer, settings)");
        Assert.Contains("CretoAkka.PeerCircuits.bulk", line.Source, StringComparison.Ordinal);
        Assert.Contains("request-timeout 10s -> 7s", line.Text, StringComparison.Ordinal);
    }

    private sealed record WrittenLine(string Template, string Text, string? Peer, string? Source);

    /// <summary>A sink that keeps each event as a file would show it.</summary>
    private sealed class WrittenLines : ILogEventSink
    {
        private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

        private readonly MessageTemplateTextFormatter _formatter = new("{Message:l}", CultureInfo.InvariantCulture);
        private readonly Channel<WrittenLine> _lines = Channel.CreateUnbounded<WrittenLine>();

        public static WrittenLines Listen()
        {
            var lines = new WrittenLines();
            Serilog.Log.Logger = new LoggerConfiguration().WriteTo.Sink(lines).CreateLogger();
            return lines;
        }

        public void Emit(LogEvent logEvent)
        {
            using var text = new StringWriter(CultureInfo.InvariantCulture);
            _formatter.Format(logEvent, text);
            _lines.Writer.TryWrite(new(
                logEvent.MessageTemplate.Text, text.ToString(), Value(logEvent, "Peer"), Value(logEvent, "LogSource")));
        }

        /// <summary>Waits for the next line with the given message template.</summary>
        public async Task<WrittenLine> NextAsync(string template)
        {
            using var patience = new CancellationTokenSource(Patience);
            while (true)
            {
                var line = await _lines.Reader.ReadAsync(patience.Token);
                if (line.Template == template)
                    return line;
            }
        }

        private static string? Value(LogEvent logged, string property) =>
            (logged.Properties.GetValueOrDefault(property) as ScalarValue)?.Value as string;
    }
}
