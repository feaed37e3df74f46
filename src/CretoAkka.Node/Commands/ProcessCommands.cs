using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Net;
using CretoAkka.Pbft.Groups;
using CretoAkka.Replicas.Processes;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the commands for running replicas as separate processes.</summary>
internal static class ProcessCommands
{
    private const int Most = 31;

    public static IEnumerable<Command> Of(IProcessCommands commands) =>
        [Keys(commands), Cluster(commands), Replica(commands), LoadCommand.Of(commands)];

    private static Command Keys(IProcessCommands commands)
    {
        var (directory, replicas) = (Out("The directory for the keys. It must not have any yet."), Replicas());
        var command = new Command("keys", "Creates a pair of Ed25519 keys for each replica, and one for clients.")
        {
            directory, replicas,
        };
        command.SetAction(parsed => commands.MakeKeys(
            parsed.GetRequiredValue(directory), parsed.GetValue(replicas),
            parsed.InvocationConfiguration.Output, parsed.InvocationConfiguration.Error));
        return command;
    }

    private static Command Cluster(IProcessCommands commands)
    {
        var (directory, replicas) = (Out("The directory for the files. It must not have any yet."), Replicas());
        var port = Port(
            "--base-port", "The first port of Akka.Remote. The other replicas use the next ones.",
            ClusterFiles.DefaultPort);
        var http = Port(
            "--http-port", "The first port of HTTP. The other replicas use the next ones.",
            ClusterFiles.DefaultHttpPort);
        var init = new Command("init", "Writes the settings and keys of a group of replicas.")
        {
            directory, replicas, port, http,
        };
        init.SetAction(parsed => commands.InitCluster(
            new InitOptions(
                parsed.GetRequiredValue(directory), parsed.GetValue(replicas), parsed.GetValue(port),
                parsed.GetValue(http)),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error));
        return new Command("cluster", "Creates a group of replicas.") { init };
    }

    private static Command Replica(IProcessCommands commands)
    {
        var config = new Option<FileInfo>("--config")
        {
            Description = "The file with the replica's settings. cluster init writes one for each replica.",
            HelpName = "file",
            Required = true,
        };
        var command = new Command("replica", "Runs one replica until Ctrl-C or SIGTERM.")
        {
            config,
        };
        command.SetAction((parsed, cancellation) => commands.RunReplicaAsync(
            parsed.GetRequiredValue(config),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error,
            cancellation));
        return command;
    }

    private static Option<DirectoryInfo> Out(string description) => new("--out")
    {
        Description = description,
        HelpName = "directory",
        Required = true,
    };

    private static Option<int> Replicas() => new("--replicas")
    {
        Description = "The number of replicas.",
        HelpName = "n",
        DefaultValueFactory = _ => ReplicaGroup.Least,
        CustomParser = result => Number(result, ReplicaGroup.Least, Most),
    };

    private static Option<int> Port(string name, string description, int port) => new(name)
    {
        Description = description,
        HelpName = "port",
        DefaultValueFactory = _ => port,
        CustomParser = result => Number(result, 1, IPEndPoint.MaxPort - Most),
    };

    /// <summary>Reads a number within bounds.</summary>
    public static int Number(ArgumentResult result, int least, int most)
    {
        var asked = result.Tokens[0].Value;
        if (int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most)
            return number;
        var option = (result.Parent as OptionResult)?.Option.Name;
        result.AddError(string.Create(
            CultureInfo.InvariantCulture, $"{option} {asked}: expected a number from {least} to {most}."));
        return default;
    }
}
