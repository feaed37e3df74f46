using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using CretoAkka.Node.Demo;
using CretoAkka.Replicas.Output;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace CretoAkka.Node.Tests.Demo;

// Serilog has one logger for the process: no other test may log meanwhile.
[Collection("process")]
[Trait("Category", "Release")]
public sealed class EndingLoggerTests : ILogEventSink, IDisposable
{
    private readonly Serilog.ILogger _before = Log.Logger;
    private readonly List<Serilog.Events.LogEvent> _logged = [];

    public EndingLoggerTests() => Log.Logger = new LoggerConfiguration().WriteTo.Sink(this).CreateLogger();

    public void Dispose() => Log.Logger = _before;

    void ILogEventSink.Emit(Serilog.Events.LogEvent logEvent) => _logged.Add(logEvent);

    // Akka hands its last lines to this logger, whatever akka.stdout-loglevel is.
    [Fact]
    public async Task The_last_lines_of_an_actor_system_go_to_the_log_and_not_among_the_results()
    {
        var config = ConfigurationFactory.ParseString("akka { actor.provider = local, loggers = [] }")
            .WithFallback(DemoConfiguration.Load(file: null).ToConfig());
        using var system = ActorSystem.Create("ending", config);
        var cause = new TimeoutException();

        system.Settings.StdoutLogger.Tell(new Warning(cause, "remoting", GetType(), "No connection to {node-2}"));
        await system.Terminate();

        var line = Assert.Single(_logged);
        Assert.Equal("No connection to {node-2}", line.RenderMessage(CultureInfo.InvariantCulture));
        Assert.Equal("\"remoting\"", line.Properties["LogSource"].ToString());
        Assert.Equal((LogEventLevel.Warning, cause), (line.Level, line.Exception));
    }

    [Fact]
    public void A_last_line_names_the_class_that_logged_it_so_that_the_same_filters_apply()
    {
        new EndingLogger().Tell(new Warning("/user/creto", typeof(PeerCircuits), "Circuit node-4 fails"));

        Assert.Equal("\"CretoAkka.PeerCircuits\"", Assert.Single(_logged).Properties["SourceContext"].ToString());
    }
}
