using System.CommandLine;
using System.CommandLine.Parsing;
using CretoAkka.Experiments;
using CretoAkka.Experiments.Processes;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the <c>experiment</c> command and the hidden command for its worker processes.</summary>
internal static class ExperimentCommands
{
    private static IEnumerable<string> Names => ExperimentNames.All.Select(pair => pair.Name);

    public static IEnumerable<Command> Of(IExperimentCommands commands) => [Experiment(commands), Work(commands)];

    private static Command Experiment(IExperimentCommands commands)
    {
        var name = new Argument<ExperimentKind>("name")
        {
            HelpName = "name",
            Description = $"One of {string.Join(", ", Names)}.",
            CustomParser = ParseName,
        };
        var quick = new Option<bool>("--quick")
        {
            Description = "Shortens the faults from 20 or 30 s to 10 s, and measures fewer long links.",
        };
        var directory = new Option<DirectoryInfo?>("--out")
        {
            Description = "The directory for the results: a table as CSV, and a plot.",
            HelpName = "directory",
        };
        var seed = new Option<int>("--seed")
        {
            Description = "The seed for the random parts of a fault.",
            HelpName = "number",
            DefaultValueFactory = _ => 1,
        };
        var command = new Command("experiment", "Measures a fault with and without the library.")
        {
            name, quick, directory, seed,
        };
        command.SetAction((parsed, cancellation) => commands.RunAsync(
            new ExperimentOptions(
                parsed.GetValue(name), parsed.GetValue(quick), parsed.GetValue(directory), parsed.GetValue(seed)),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error,
            cancellation));
        return command;
    }

    private static Command Work(IExperimentCommands commands)
    {
        var spec = new Argument<string>("spec");
        var command = new Command(WorkerProcess.Command, "Runs one process of an experiment.") { spec };
        command.Hidden = true;
        command.SetAction(parsed => commands.WorkAsync(
            parsed.GetRequiredValue(spec),
            parsed.InvocationConfiguration.Output,
            parsed.InvocationConfiguration.Error));
        return command;
    }

    private static ExperimentKind ParseName(ArgumentResult result)
    {
        var asked = result.Tokens[0].Value;
        foreach (var (name, kind) in ExperimentNames.All)
        {
            if (name == asked)
                return kind;
        }
        result.AddError($"experiment {asked}: expected {string.Join(" or ", Names)}.");
        return default;
    }
}
