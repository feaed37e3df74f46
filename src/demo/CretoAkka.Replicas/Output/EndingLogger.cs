using Akka.Event;
using Level = Serilog.Events.LogEventLevel;

namespace CretoAkka.Replicas.Output;

/// <summary>
/// Passes on to Serilog what an actor system logs while its loggers are stopping. Without it Akka prints these lines on
/// standard output, among the results of a command, even with <c>akka.stdout-loglevel = OFF</c>.
/// </summary>
internal sealed class EndingLogger : MinimalLogger
{
    /// <inheritdoc/>
    protected override void Log(object message)
    {
        if (message is LogEvent logged)
            Serilog.Log.ForContext(logged.LogClass).ForContext("LogSource", logged.LogSource)
                .Write(LevelOf(logged), logged.Cause, "{Text:l}", logged.Message.ToString());
    }

    private static Level LevelOf(LogEvent logged) => logged.LogLevel() switch
    {
        LogLevel.ErrorLevel => Level.Error,
        LogLevel.WarningLevel => Level.Warning,
        LogLevel.InfoLevel => Level.Information,
        _ => Level.Debug,
    };
}
