using Akka.Configuration;
using Akka.Event;

namespace CretoAkka.Replicas.Sections;

/// <summary>Validates log levels, because an actor system cannot start with an invalid level.</summary>
internal static class LogLevels
{
    private static readonly string[] Keys = ["akka.loglevel", "akka.stdout-loglevel"];

    /// <summary>Rejects log levels that Akka does not recognize.</summary>
    /// <param name="config">The whole configuration.</param>
    /// <param name="source">The source to name in the error message.</param>
    /// <exception cref="ConfigurationException">A level is invalid. The message names it.</exception>
    public static void Check(Config config, string source)
    {
        foreach (var key in Keys)
        {
            if (config.GetString(key) is { } level && !IsKnown(level))
                throw new ConfigurationException(
                    $"{source}: {key} is '{level}'; expected OFF, ERROR, WARNING, INFO or DEBUG.");
        }
    }

    private static bool IsKnown(string level)
    {
        try
        {
            Logging.LogLevelFor(level);
            return true;
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
