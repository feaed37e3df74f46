using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using System.Net;
using CretoAkka.Configuration;
using CretoAkka.Experiments;
using CretoAkka.Node.Demo;
using CretoAkka.Node.Operators;
using CretoAkka.Node.Simulations;
using CretoAkka.Replicas.Output;
using CretoAkka.Replicas.Processes;
using CretoAkka.Replicas.Sections;

namespace CretoAkka.Node.Commands;

/// <summary>Defines the tool's commands and options. The handlers are passed to the constructor.</summary>
internal sealed class NodeCommands
{
    private readonly Option<bool> _verbose = new("--verbose")
    {
        Description = "Prints the details of an error, for a bug report.",
        Recursive = true,
    };

    private readonly Option<TimeSpan> _duration = new("--duration")
    {
        Description = "How long to run: a number with ms, s, m or h, or infinite. [default: 60s]",
        HelpName = "duration",
        CustomParser = ParseDuration,
    };

    private readonly Option<bool> _plain = new("--plain")
    {
        Description = "Prints lines instead of a live table. Redirected output always has lines.",
    };

    private readonly Option<TourKind> _tour = new("--tour")
    {
        Description = "Faults on node-4: none, or default (hang, recover, kill, restart, lie, cut a link). "
            + "Then the primary hangs. [default: default]",
        HelpName = "none|default",
        DefaultValueFactory = _ => TourKind.Default,
        CustomParser = TourText.Parse,
    };

    private readonly Option<FileInfo?> _config = new("--config")
    {
        Description = "A HOCON file, or a profile such as lan, that overrides settings of the demo.",
        HelpName = "file",
    };

    private readonly Option<string?> _input = new("--input")
    {
        Description = "A file with operations to run instead of faults, one on each line: PUT key value, or GET key. "
            + "Use - for standard input.",
        HelpName = "file",
    };

    private readonly Option<int?> _httpPort = new("--http-port")
    {
        Description = "The first of four HTTP ports on 127.0.0.1. [default: the first four free ports from 5080 on]",
        HelpName = "port",
        CustomParser = ParsePort,
    };

    private readonly Option<bool> _control = new("--control")
    {
        Description = "Prints a link to a live page that can force circuits, and with --tour none also hang, kill and "
            + "restart nodes. Anybody who has the link can do so.",
    };

    public NodeCommands(
        Func<DemoOptions, CancellationToken, Task<int>> demo,
        IConfigCommands config,
        IExperimentCommands experiments,
        ISimulateCommands simulations,
        IProcessCommands processes)
    {
        Root = new RootCommand(
            "Runs four replicas in one process, and injects faults into the fourth while the others go on.")
        {
            _duration, _plain, _tour, _config, _input, _httpPort, _control, _verbose,
        };
        Root.Validators.Add(result => TourText.RefuseWithInput(result, _input, _tour));
        Root.SetAction((parsed, cancellation) => demo(Options(parsed), cancellation));
        var named = new Command("demo", "Runs the same demo as creto without a command.")
        {
            _duration, _plain, _tour, _config, _input, _httpPort, _control,
        };
        named.Validators.Add(result => TourText.RefuseWithInput(result, _input, _tour));
        named.SetAction((parsed, cancellation) => demo(Options(parsed), cancellation));
        Root.Add(named);
        Root.Add(Config(config));
        foreach (var command in ExperimentCommands.Of(experiments))
            Root.Add(command);
        Root.Add(SimulateCommands.Of(simulations));
        foreach (var command in ProcessCommands.Of(processes).Concat(OperatorCommands.All))
            Root.Add(command);
        var help = Root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExamples((HelpAction)help.Action!);
    }

    /// <summary>The root command: the demo.</summary>
    public RootCommand Root { get; }

    /// <summary>
    /// Parses the arguments and runs the command. Invalid arguments produce a one-line error and <see
    /// cref="ExitStatus.Misuse"/>.
    /// </summary>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, TextWriter output, TextWriter error)
    {
        // A peer's name may begin with @, which would otherwise name a file with more arguments.
        var parsed = Root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        if (parsed.Errors.Count > 0 && parsed.Action is not HelpWithExamples)
        {
            await error.WriteLineAsync($"error: {parsed.Errors[0].Message}");
            return ExitStatus.Misuse;
        }
        // Ctrl-C only cancels the token, so that the demo can still print its summary and set the exit status.
        var invocation = new InvocationConfiguration
        {
            ProcessTerminationTimeout = null,
            EnableDefaultExceptionHandler = false,
            Output = output,
            Error = error,
        };
        using var interruption = Interruption.Watch();
        return await CommandFailure.CatchAsync(
            () => parsed.InvokeAsync(invocation, interruption.Token), parsed.GetValue(_verbose), error);
    }

    private DemoOptions Options(ParseResult parsed) => new()
    {
        Duration = Duration(parsed),
        Plain = parsed.GetValue(_plain),
        Tour = parsed.GetValue(_input) is null ? parsed.GetValue(_tour) : TourKind.None,
        Config = parsed.GetValue(_config),
        Input = parsed.GetValue(_input),
        HttpPort = parsed.GetValue(_httpPort),
        Control = parsed.GetValue(_control),
    };

    private TimeSpan? Duration(ParseResult parsed)
    {
        if (parsed.GetResult(_duration) is null)
            return parsed.GetValue(_input) is null ? DemoOptions.DefaultDuration : null;
        var asked = parsed.GetValue(_duration);
        return asked == Timeout.InfiniteTimeSpan ? null : asked;
    }

    private static Command Config(IConfigCommands commands)
    {
        var file = new Argument<FileInfo>("file")
        {
            Description = "A HOCON file, appsettings.json, or a profile such as wan.",
        };
        var check = new Command("check", "Reports all mistakes in a file of settings.")
        {
            file,
        };
        check.SetAction(parsed => commands.Check(parsed.GetRequiredValue(file), Output(parsed), Error(parsed)));

        var optional = new Argument<FileInfo?>("file")
        {
            Description = "A HOCON file, appsettings.json, or a profile. Without it, the defaults are printed.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var show = new Command("show", "Prints the settings in force, and where each value comes from.") { optional };
        show.SetAction(parsed => commands.Show(parsed.GetValue(optional), Output(parsed), Error(parsed)));
        return new Command("config", "Checks or prints settings.") { check, show };
    }

    private static TextWriter Output(ParseResult parsed) => parsed.InvocationConfiguration.Output;

    private static TextWriter Error(ParseResult parsed) => parsed.InvocationConfiguration.Error;

    private static TimeSpan ParseDuration(ArgumentResult result)
    {
        if (!DurationText.TryParse(result.Tokens[0].Value, out var duration))
            result.AddError(
                $"--duration {result.Tokens[0].Value}: expected a duration such as 60s or 5m, or infinite.");
        return duration ?? Timeout.InfiniteTimeSpan;
    }

    private static int? ParsePort(ArgumentResult result)
    {
        const int last = IPEndPoint.MaxPort - Cluster.Size + 1;
        if (int.TryParse(result.Tokens[0].Value, System.Globalization.CultureInfo.InvariantCulture, out var port)
            && port is > 0 and <= last)
            return port;
        result.AddError(
            $"--http-port {result.Tokens[0].Value}: expected a port from 1 to 65532, because the demo takes four.");
        return null;
    }
}

/// <summary>Reads <c>--tour</c>.</summary>
internal static class TourText
{
    private const string None = "none";
    private const string Default = "default";

    public static TourKind Parse(ArgumentResult result)
    {
        if (result.Tokens[0].Value is not (None or Default))
            result.AddError($"--tour {result.Tokens[0].Value}: expected {None} or {Default}.");
        return result.Tokens[0].Value == None ? TourKind.None : TourKind.Default;
    }

    /// <summary>Rejects an explicit request for a tour together with <c>--input</c>, which disables the tour.</summary>
    public static void RefuseWithInput(CommandResult result, Option<string?> input, Option<TourKind> tour)
    {
        if (result.GetResult(input) is not null && result.GetResult(tour)?.Tokens is [{ Value: Default }])
            result.AddError($"--tour {Default}: expected {None}, because --input replaces the tour of faults.");
    }
}

/// <summary>Reports the failure of a command in one sentence.</summary>
internal static class CommandFailure
{
    /// <summary>Runs a command, and converts an exception to an error message and an exit status.</summary>
    /// <param name="command">The command.</param>
    /// <param name="verbose">Whether to print the stack trace too.</param>
    /// <param name="error">Receives the error message.</param>
    public static async Task<int> CatchAsync(Func<Task<int>> command, bool verbose, TextWriter error)
    {
        try
        {
            return await command();
        }
        catch (OperationCanceledException)
        {
            await error.WriteLineAsync("error: interrupted.");
            return ExitStatus.Failed;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            await error.WriteLineAsync(verbose ? e.ToString() : $"error: {SentenceOf(e)}");
            return e is CretoConfigurationException ? ExitStatus.Misuse : ExitStatus.Failed;
        }
    }

    // Include the type of an unexpected exception, because its message alone may not explain much.
    private static string SentenceOf(Exception e)
    {
        var said = e.Message.ReplaceLineEndings(" ");
        return e is OperatorException or CretoConfigurationException or IOException
            ? said
            : $"{e.GetType().Name}: {said} (--verbose prints the details)";
    }
}
