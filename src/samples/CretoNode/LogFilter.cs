using System.Globalization;
using Serilog.Core;
using Serilog.Events;

namespace CretoNode;

/// <summary>
/// Lets each kind of line from Akka.Remote through once a minute, because it logs every attempt to reach a peer that is
/// down.
/// </summary>
internal sealed class LogFilter : ILogEventFilter
{
    private readonly Dictionary<string, DateTimeOffset> _lastShown = [];

    public bool IsEnabled(LogEvent logEvent)
    {
        if (!IsFromRemoting(logEvent))
            return true;

        // The kind of a line is its text before the first address or number.
        var text = logEvent.RenderMessage(CultureInfo.InvariantCulture);
        var kind = string.Concat(text.TakeWhile(c => c != '[' && !char.IsAsciiDigit(c)));
        lock (_lastShown)
        {
            if (_lastShown.TryGetValue(kind, out var last) && logEvent.Timestamp - last < TimeSpan.FromMinutes(1))
                return false;
            _lastShown[kind] = logEvent.Timestamp;
            return true;
        }
    }

    private static bool IsFromRemoting(LogEvent line) =>
        line.Properties.GetValueOrDefault("LogSource") is ScalarValue { Value: string source }
        && (source.StartsWith("remoting", StringComparison.Ordinal)
            || source.Contains("/system/transports/", StringComparison.Ordinal)
            || source.Contains("/system/endpointManager/", StringComparison.Ordinal));
}
