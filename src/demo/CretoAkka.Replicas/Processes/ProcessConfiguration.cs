using System.Globalization;
using System.Reflection;
using Akka.Configuration;
using CretoAkka.Configuration;

namespace CretoAkka.Replicas.Processes;

/// <summary>
/// The configuration of a standalone replica process. The replica's file overrides <c>replica.conf</c>, which overrides
/// the reference configuration.
/// </summary>
internal static class ProcessConfiguration
{
    /// <summary>The name of every actor system. Akka.Cluster requires a shared name.</summary>
    public const string SystemName = "creto";

    private const string Name = "replica.conf";

    /// <summary>Loads and validates the configuration.</summary>
    /// <exception cref="ConfigurationException">The file is unreadable or invalid.</exception>
    public static CretoConfiguration Load(FileInfo file)
    {
        var configuration = CretoConfiguration.Reference.WithText(ReadBase(), Name).WithFile(file.ToString());
        configuration.ToSettings();
        var problems = configuration.Check();
        return problems.IsEmpty
            ? configuration
            : throw new ConfigurationException(string.Join('\n', problems.Select(problem => problem.Sentence)));
    }

    /// <summary>The Akka.Cluster configuration. Empty unless the cluster is used as a sensor.</summary>
    /// <remarks>
    /// Downing is disabled. A silent node stays a member, because Akka.Cluster does not control the membership of the
    /// replica group.
    /// </remarks>
    public static Config ClusterOf(ProcessSettings settings) => settings.UsesCluster
        ? ConfigurationFactory.ParseString(string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            akka {
              actor.provider = cluster
              cluster {
                seed-nodes = [{{string.Join(
                    ", ", settings.Members.Values.Select(at => $"\"akka.tcp://{SystemName}@{at}\""))}}]
                run-coordinated-shutdown-when-down = off
                downing-provider-class = ""
              }
              remote.trusted-selection-paths = [
                "/user/replica", "/system/cluster/core/daemon", "/system/cluster/heartbeatReceiver",
                "/system/cluster/core/daemon/firstSeedNodeProcess", "/system/cluster/core/daemon/joinSeedNodeProcess"]
            }
            """))
        : Config.Empty;

    private static string ReadBase()
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream($"CretoAkka.Replicas.{Name}")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
