using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using CretoAkka.Node.Simulations;
using CretoAkka.Pbft.Groups;
using CretoAkka.Simulation.Returns;
using CretoAkka.Simulation.Runs;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the <c>simulate</c> command and its subcommands.</summary>
internal static class SimulateCommands
{
    private const int Most = 31;

    public static Command Of(ISimulateCommands commands)
    {
        var seeds = new Option<(ulong First, ulong Last)>("--seeds")
        {
            Description = "The seeds of the runs: a number, or a range such as 1..1000. [default: 1..100]",
            HelpName = "first..last",
            DefaultValueFactory = _ => (1, 100),
            CustomParser = ParseSeeds,
        };
        var replicas = new Option<int>("--replicas")
        {
            Description = "The number of replicas.",
            HelpName = "n",
            DefaultValueFactory = _ => ReplicaGroup.Least,
            CustomParser = ParseReplicas,
        };
        var mode = new Option<RunMode>("--mode")
        {
            Description = "safety: faults come and go; liveness: f replicas stay broken, and the others must go on. "
                + "[default: safety]",
            HelpName = "safety|liveness",
            DefaultValueFactory = _ => RunMode.Safety,
            CustomParser = ParseMode,
        };
        var replay = new Option<ulong?>("--replay")
        {
            Description = "Prints every event of the run with this seed, and a hash of them at the end.",
            HelpName = "seed",
        };
        var scenario = new Option<FileInfo?>("--scenario")
        {
            Description = "Runs the schedule in this file, which has one event on each line.",
            HelpName = "file",
        };
        var command = new Command(
            "simulate", "Runs replicas in virtual time with random faults, and checks every step.")
        {
            seeds, replicas, mode, replay, scenario,
        };
        command.SetAction((parsed, cancellation) => Task.FromResult(commands.Run(
            new SimulateOptions(
                parsed.GetValue(seeds).First, parsed.GetValue(seeds).Last, parsed.GetValue(replicas),
                parsed.GetValue(mode), parsed.GetValue(replay), parsed.GetValue(scenario)),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error,
            cancellation)));
        command.Add(Return());
        command.Add(DetectionCommand.Create());
        return command;
    }

    private static Command Return()
    {
        var command = new Command(
            "return", "Measures how many probes a peer that comes back receives, among 4, 16 and 64 nodes.");
        command.SetAction(parsed => ReturnTable.Write(parsed.InvocationConfiguration.Output));
        return command;
    }

    private static (ulong First, ulong Last) ParseSeeds(ArgumentResult result)
    {
        var asked = result.Tokens[0].Value;
        var ends = asked.Split("..");
        if (ends.Length <= 2 && TryNumber(ends[0], out var first) && TryNumber(ends[^1], out var last) && first <= last)
            return (first, last);
        result.AddError($"--seeds {asked}: expected a number or a range such as 1..1000.");
        return default;
    }

    private static bool TryNumber(string text, out ulong number) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number < int.MaxValue;

    private static int ParseReplicas(ArgumentResult result)
    {
        var asked = result.Tokens[0].Value;
        if (TryNumber(asked, out var replicas) && replicas is >= ReplicaGroup.Least and <= Most)
            return (int)replicas;
        result.AddError($"--replicas {asked}: expected a number from {ReplicaGroup.Least} to {Most}.");
        return default;
    }

    private static RunMode ParseMode(ArgumentResult result)
    {
        var asked = result.Tokens[0].Value;
        if (asked is not ("safety" or "liveness"))
            result.AddError($"--mode {asked}: expected safety or liveness.");
        return asked == "liveness" ? RunMode.Liveness : RunMode.Safety;
    }
}
