using System.Globalization;
using CretoAkka.Replicas.Nodes;
using Serilog;
using Serilog.Events;

namespace CretoAkka.Replicas.Output;

/// <summary>
/// The log of all actor systems of a run. Writes warnings and errors to standard error, or nothing while the table
/// occupies the terminal. Omits events that are already displayed, and failures to connect to hung or dead nodes.
/// </summary>
internal sealed class RunLog : IDisposable
{
    private RunLog()
    {
    }

    /// <summary>Replaces Serilog's static logger for the duration of a run.</summary>
    /// <param name="visible">Whether anything is written.</param>
    /// <param name="faulty">
    /// The node that the run deliberately hangs and kills, or null. Its log messages are expected, so they are omitted.
    /// </param>
    /// <param name="stopsAllNodes">
    /// Whether the run ends by stopping all nodes at once. Nobody is then left to take their last messages.
    /// </param>
    public static RunLog Open(bool visible, string? faulty = null, bool stopsAllNodes = false)
    {
        var configuration = new LoggerConfiguration().MinimumLevel.Warning().Filter.ByExcluding(IsExpected);
        if (faulty is not null)
            configuration = configuration.Filter.ByExcluding(
                logged => Text(logged, "LogSource").Contains($"//{faulty}", StringComparison.Ordinal));
        if (stopsAllNodes)
            configuration = configuration.Filter.ByExcluding(IsDropAtStop);
        if (visible)
            configuration = configuration.WriteTo.Console(
                standardErrorFromLevel: LogEventLevel.Verbose,
                outputTemplate: "[{Level:u3}] {LogSource}: {Message:lj}{NewLine}{Exception}",
                formatProvider: CultureInfo.InvariantCulture);
        Log.Logger = configuration.CreateLogger();
        return new RunLog();
    }

    private static bool IsExpected(LogEvent logged) =>
        (logged.Level == LogEventLevel.Warning
            && Text(logged, "SourceContext").StartsWith("CretoAkka.Circuits", StringComparison.Ordinal))
        || Text(logged, "LogSource").StartsWith("remoting", StringComparison.Ordinal)
        || Text(logged, "LogSource").Contains("/system/endpointManager/", StringComparison.Ordinal)
        || Text(logged, "LogSource").Contains("/system/transports/", StringComparison.Ordinal)
        || IsTransportNoise(logged);

    private static bool IsDropAtStop(LogEvent logged) => logged.RenderMessage(CultureInfo.InvariantCulture)
        .StartsWith("This node has stopped, and dropped", StringComparison.Ordinal);

    // Akka's transport may warn about a connection that closes while the node stops. If its port is taken, the node
    // tries another port or reports the error itself.
    private static bool IsTransportNoise(LogEvent logged) =>
        Text(logged, "SourceContext").StartsWith("Akka.Remote.Transport.DotNetty.", StringComparison.Ordinal)
        && (logged.Exception is { } failure
            ? FreePorts.WasTaken(failure)
            : logged.RenderMessage(CultureInfo.InvariantCulture)
                .StartsWith("Unable to REMOVE channel", StringComparison.Ordinal));

    private static string Text(LogEvent logged, string property) =>
        logged.Properties.GetValueOrDefault(property) is ScalarValue { Value: string text } ? text : "";

    /// <inheritdoc/>
    public void Dispose() => Log.CloseAndFlush();
}
