using System.CommandLine;
using CretoAkka.Experiments.Detection;
using CretoAkka.Experiments.Reports;

namespace CretoAkka.Node.Commands;

/// <summary>The command <c>simulate detection</c>.</summary>
internal static class DetectionCommand
{
    public static Command Create()
    {
        var quick = new Option<bool>("--quick") { Description = "Shortens the traces to a fifth." };
        var directory = new Option<DirectoryInfo?>("--out")
        {
            Description = "Writes the table as CSV, and the plot as SVG, to this directory.",
            HelpName = "dir",
        };
        var command = new Command(
            "detection", "Compares the circuits with Akka's failure detectors, on modelled traces in virtual time.")
        {
            quick, directory,
        };
        command.SetAction((parsed, cancellation) => Task.FromResult(
            Run(parsed.GetValue(quick), parsed.GetValue(directory), parsed.InvocationConfiguration, cancellation)));
        return command;
    }

    private static int Run(
        bool isQuick, DirectoryInfo? directory, InvocationConfiguration console, CancellationToken cancellation)
    {
        try
        {
            var result = DetectionReport.Run(isQuick, console.Error, cancellation);
            console.Output.Write(TableText.Of(result.Table));
            if (directory is not null)
                ExperimentFiles.Write(directory, "detection", result);
            return result.Table.Faults().Any() ? 1 : 0;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            console.Error.WriteLine(e is IOException ? $"--out {directory}: {e.Message}" : "Interrupted.");
            return 1;
        }
    }
}
