using System.Collections.Immutable;
using System.Globalization;
using Akka.Configuration.Hocon;
using Akka.Event;
using CretoAkka.Configuration.Hocon;

namespace CretoAkka.Configuration.Keys;

/// <summary>
/// Checks whether Akka can use a value, by reading it with Akka's own getters. The expected type of a value is inferred
/// from the default of its key.
/// </summary>
internal static class AkkaValue
{
    private const int MaxPort = 65_535;
    private const int MinFrameSize = 32_000; // Akka refuses a smaller frame size.

    // These keys accept several types of value, so the type cannot be inferred from the default.
    private static readonly ImmutableHashSet<string> OfSeveralKinds =
    [
        "akka.log-dead-letters", "akka.remote.log-buffer-size-exceeding", "akka.remote.log-frame-size-exceeding",
        "akka.remote.log-remote-lifecycle-events",
    ];

    /// <summary>
    /// Checks a value. Returns null if Akka can use the value, and otherwise a description of the values that the key
    /// accepts.
    /// </summary>
    /// <param name="key">The full key.</param>
    /// <param name="value">The value.</param>
    /// <param name="known">The key's default value in Akka's reference configuration.</param>
    public static string? Expected(string key, ConfigurationNode value, ConfigurationNode known)
    {
        if (known is ObjectNode)
            return "a section in { }";
        if (value is ObjectNode)
            return "a value, not a section";
        if (OfSeveralKinds.Contains(key))
            return null;
        if (value is ArrayNode && known is ArrayNode)
            return null;
        var (expected, allows) = RuleOf(key) ?? KindOf(known);
        return IsRead(allows, value) ? null : expected;
    }

    private static (string Expected, Func<HoconValue, bool> Allows)? RuleOf(string key) => key switch
    {
        "akka.loglevel" or "akka.stdout-loglevel" => (
            "OFF, ERROR, WARNING, INFO or DEBUG",
            static value => Logging.LogLevelFor(value.GetString()) >= LogLevel.DebugLevel),
        "akka.actor.provider" => (
            "local, remote, cluster or the full name of a class",
            static value => value.GetString() is "local" or "remote" or "cluster"
                || value.GetString().Contains('.', StringComparison.Ordinal)),
        $"{AkkaKeys.Tcp}.hostname" or $"{AkkaKeys.Tcp}.public-hostname" => (
            "the name or address of a host, without a port",
            static value => value.GetString() is null or ""
                || Uri.CheckHostName(value.GetString()) != UriHostNameType.Unknown),
        $"{AkkaKeys.Tcp}.port" or $"{AkkaKeys.Tcp}.public-port" => (
            string.Create(CultureInfo.InvariantCulture, $"a port from 0 to {MaxPort}"),
            static value => value.GetInt() is >= 0 and <= MaxPort),
        $"{AkkaKeys.Tcp}.maximum-frame-size" => (
            string.Create(CultureInfo.InvariantCulture, $"a size from {MinFrameSize}b to {int.MaxValue}b"),
            static value => value.GetByteSize() is >= MinFrameSize and <= int.MaxValue),
        _ => null,
    };

    // Switches and durations share one check, because some of Akka's switches also accept a duration, and some
    // durations accept "off".
    private static (string Expected, Func<HoconValue, bool> Allows) KindOf(ConfigurationNode known) => known switch
    {
        ArrayNode => ("a list in [ ]", static value => value.GetStringList() is { Count: > 0 }),
        TextNode { Text: "on" or "off" or "true" or "false" } => ("on or off", IsSwitchOrTime),
        TextNode { Text: [>= '0' and <= '9', .., 's' or 'm' or 'h' or 'd'] } =>
            ("a duration with its unit, like 5s", IsSwitchOrTime),
        _ => ("", static _ => true),
    };

    private static bool IsSwitchOrTime(HoconValue value) =>
        value.GetString() is "on" or "off" or "true" or "false" or "yes" or "no"
        || value.GetTimeSpan() >= Timeout.InfiniteTimeSpan;

    private static bool IsRead(Func<HoconValue, bool> allows, ConfigurationNode value)
    {
        try
        {
            return allows(AkkaHocon.ExportValue(value));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }
}
