using System.Collections.Immutable;
using CretoAkka.Configuration;
using CretoAkka.Node.Demo;
using CretoAkka.Replicas.Output;

namespace CretoAkka.Node.Commands;

/// <summary>
/// Implements <c>config check</c> and <c>config show</c>. The library validates the <c>creto</c> section, and the demo
/// validates its own settings.
/// </summary>
internal sealed class ConfigCommands : IConfigCommands
{
    // A file for the demo or for a replica needs no section creto.
    private static readonly string[] DemoSections = ["demo", "replica"];

    /// <inheritdoc/>
    public int Check(FileInfo file, TextWriter output, TextWriter error)
    {
        var problems = ProblemsOf(file);
        if (!problems.IsEmpty)
        {
            error.Write(ConfigurationReport.Check(file.ToString(), problems));
            return ExitStatus.Misuse;
        }
        if (!AppSettingsFile.Is(file) && DemoConfiguration.ProblemOf(file) is { } problem)
        {
            error.WriteLine(problem);
            error.WriteLine($"{file}: 1 problem.");
            return ExitStatus.Misuse;
        }
        Warn(file, error);
        output.Write(ConfigurationReport.Check(file.ToString(), problems));
        return 0;
    }

    private static CretoConfiguration Load(FileInfo file) =>
        AppSettingsFile.Is(file) ? AppSettingsFile.Load(file) : CretoConfiguration.Reference.With(file);

    private static ImmutableArray<ConfigurationProblem> ProblemsOf(FileInfo file)
    {
        try
        {
            return Load(file).Check();
        }
        catch (CretoConfigurationException unreadable)
        {
            return unreadable.Problems;
        }
    }

    // Warns about settings that are valid, but perhaps unintended or unusable with --config. A file that sets a node
    // name is meant for that one node, so it is not checked against the four-node demo.
    private static void Warn(FileInfo file, TextWriter error)
    {
        var configuration = Load(file);
        ConfigurationWarnings.Write(configuration, error);
        if (AppSettingsFile.Is(file))
        {
            if (!AppSettingsFile.SectionOf(file).GetChildren().Any())
                error.WriteLine($"warning: {file} has no section {AppSettingsFile.Section}, so it changes no setting.");
            return;
        }
        var settings = configuration.ToSettings();
        var config = configuration.ToConfig();
        var isForAllNodes = IsForCreateNode(settings, config);
        if (settings.Node.Length == 0 && !isForAllNodes
            && WarningWithoutNodeName(file, settings, config.HasPath("demo")) is { } warning)
            error.WriteLine($"warning: {warning}");
        if (configuration.Effective().SequenceEqual(CretoConfiguration.Reference.Effective())
            && !DemoSections.Any(config.HasPath))
            error.WriteLine($"warning: {file} has no section creto with a setting, so the circuits use defaults.");
        var named = config.GetConfig("creto.instances")?.AsEnumerable().Select(instance => instance.Key) ?? [];
        var peers = named.Select(configuration.ToSettings).Append(settings).SelectMany(each => each.Peers.Values);
        if (!isForAllNodes && peers.Any(IsRemote) && IsLocal(config.GetString("akka.actor.provider", "local")))
            error.WriteLine(
                $"warning: {file} has peers with remote addresses, but no remote provider. Set akka.actor.provider = "
                + "remote, unless your host calls WithRemoting.");
    }

    // Such a file lists the address of every node, and CreateNode adds the name, the port and the provider.
    private static bool IsForCreateNode(CretoSettings settings, Akka.Configuration.Config config) =>
        settings.Node.Length == 0
        && !config.HasPath("demo")
        && !config.HasPath("akka.remote.dot-netty.tcp.port")
        && settings.Peers.Values.Count(IsRemote) > 1
        && settings.Quorum.Members.Keys.All(member => IsRemote(settings.For(member)));

    private static string? WarningWithoutNodeName(FileInfo file, CretoSettings settings, bool isForDemo)
    {
        if (isForDemo)
            return DemoConfiguration.ProblemInDemo(file) is { } why ? $"the demo cannot use this file: {why}" : null;
        var members = string.Join(", ", settings.Quorum.Members.Keys.OrderBy(m => m.Value, StringComparer.Ordinal));
        return members.Length == 0
            ? null
            : $"{file} has members but no creto.node, so the actor system must be named after one of them: {members}.";
    }

    private static bool IsRemote(PeerSettings peer) =>
        peer.Address?.StartsWith("akka.", StringComparison.Ordinal) == true;

    private static bool IsLocal(string provider) => provider.Contains("local", StringComparison.OrdinalIgnoreCase);

    /// <inheritdoc/>
    public int Show(FileInfo? file, TextWriter output, TextWriter error)
    {
        try
        {
            var configuration = file is null ? CretoConfiguration.Reference : Load(file);
            configuration.ToSettings();
            output.Write(ConfigurationReport.Show(configuration.Effective()));
            return 0;
        }
        catch (CretoConfigurationException e)
        {
            error.WriteLine($"error: {e.Message}");
            return ExitStatus.Misuse;
        }
    }
}

/// <summary>The handlers of <c>config check</c> and <c>config show</c>. Each returns the exit status.</summary>
internal interface IConfigCommands
{
    /// <summary>Reports whether the settings in <paramref name="file"/> are valid.</summary>
    int Check(FileInfo file, TextWriter output, TextWriter error);

    /// <summary>Prints the effective settings of <paramref name="file"/>, or the defaults if it is null.</summary>
    int Show(FileInfo? file, TextWriter output, TextWriter error);
}
